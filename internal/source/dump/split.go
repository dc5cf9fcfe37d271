package dump

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/kscope/kscope/internal/value/walk"
)

// mostText limits the JSON of a record, which can have its bytes twice. Brokers refuse requests of 100 MiB.
const mostText = 256 << 20

// between has what can separate records: white space, the punctuation of a list, the separator of jq --seq, and a byte
// order mark, also that of each file after cat.
const between = " \t\r\n,[]\x1e\ufeff"

// splitter returns the objects in a text.
type splitter struct {
	in          *bufio.Reader
	rest        []byte // of the last line
	line, first int    // that was read last, and at which the last object begins
	buf, object []byte
}

// invalid is an error after which the following lines can be read.
type invalid struct{ error }

func (e invalid) Unwrap() error { return e.error }

// next returns a valid object without white space, which the next call overwrites. The error is io.EOF at the end.
func (s *splitter) next() ([]byte, error) {
	for s.rest = bytes.TrimLeft(s.rest, between); len(s.rest) == 0; s.rest = bytes.TrimLeft(s.rest, between) {
		if err := s.readLine(); err != nil {
			return nil, err
		}
	}
	if s.first = s.line; s.rest[0] != '{' {
		s.rest = nil
		return nil, invalid{errors.New("expected a record in JSON, found other text")}
	}
	text := bytes.TrimRight(s.rest, "\r\n")
	if ok, isSpaced := walk.Valid(text); ok && !isSpaced { // as kscope prints it
		s.rest = nil
		return text, nil
	}
	if err := s.gather(); err != nil {
		return nil, err
	}
	if ok, _ := walk.Valid(s.object); !ok {
		return nil, invalid{errors.New("the record is not valid JSON in UTF-8")}
	}
	return walk.AppendCompact(nil, s.object), nil
}

// gather copies the text up to the bracket that closes its first one.
func (s *splitter) gather() error {
	truncated := invalid{errors.New("the record is truncated")}
	s.object = s.object[:0]
	for depth := 0; len(s.object) < mostText; {
		n, inString := closing(s.rest, &depth)
		if s.object, s.rest = append(s.object, s.rest[:n]...), s.rest[n:]; depth == 0 {
			return nil
		}
		if inString {
			return truncated
		}
		if err := s.readLine(); err == io.EOF || err == nil && s.beginsRecord() {
			return truncated
		} else if err != nil {
			return err
		}
	}
	return fmt.Errorf("the record has more than %d MiB", mostText>>20)
}

// beginsRecord reports whether a line begins another record, although the object before it has not ended.
func (s *splitter) beginsRecord() bool {
	before := bytes.TrimSpace(s.object)
	mayBeInner := bytes.ContainsAny(before[len(before)-1:], "[,:") && !bytes.HasPrefix(s.rest, []byte(`{"time":`))
	return s.rest[0] == '{' && !mayBeInner
}

// closing returns the length of a line up to the bracket at which a depth becomes 0, or else all of it.
func closing(line []byte, depth *int) (n int, inString bool) {
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '{':
			*depth++
		case c == '}':
			if *depth--; *depth == 0 {
				return i + 1, false
			}
		}
	}
	return len(line), inString
}

// readLine sets rest to the next line, which is not empty because it has its line feed.
func (s *splitter) readLine() error {
	s.line, s.buf, s.rest = s.line+1, s.buf[:0], nil
	for len(s.buf) < mostText {
		part, err := s.in.ReadSlice('\n')
		if s.buf = append(s.buf, part...); err == bufio.ErrBufferFull {
			continue
		}
		if s.rest = s.buf; err == io.EOF && len(s.buf) > 0 {
			return nil
		}
		return err
	}
	return fmt.Errorf("the line has more than %d MiB", mostText>>20)
}

package input

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
)

var (
	// straceCall matches the process, the name and the file descriptor of a call.
	straceCall    = lazy.Compile(`^(?:\[pid +)?(\d+\]? )?[ \d:.]*(read|readv|recv|recvfrom|recvmsg|write|writev|send|sendto|sendmsg|close)\((\d+)`)
	straceResumed = lazy.Compile(`^(?:\[pid +)?(\d+\]? )?[ \d:.]*<\.\.\. \w+ resumed>`)
	straceString  = lazy.Compile(`(iov_base=)?"((?:[^"\\]|\\.)*)"(\.\.\.)?`)
	straceResult  = lazy.Compile(`\) += (\d+)[^"]*$`)
)

// straceLog reads the calls that have transferred bytes. Other threads can interrupt their lines.
func straceLog(text []byte) (chunks []chunk, _ error) {
	if !has(text, `"\0`) && !has(text, `"\x00`) || !has(text, " = ") {
		return nil, nil
	}
	unfinished := map[string][]byte{}
	closed := map[string]int{} // descriptors are used again
	var shortened []string
	for line := range bytes.Lines(text) {
		if m := straceResumed().FindSubmatch(line); m != nil {
			line = slices.Concat(unfinished[string(m[1])], line[len(m[0]):])
			delete(unfinished, string(m[1]))
		}
		m := straceCall().FindSubmatch(line)
		if m == nil {
			continue
		}
		if begun, ok := bytes.CutSuffix(bytes.TrimSpace(line), []byte("<unfinished ...>")); ok {
			unfinished[string(m[1])] = begun
			continue
		}
		name, fd := string(m[2]), string(m[3])
		if name == "close" {
			closed[fd]++
			continue
		}
		c := chunk{conn: fd + " " + strconv.Itoa(closed[fd]), from: strconv.FormatBool(name[0] == 'r')}
		complete := false
		c.data, complete = transferred(line)
		if !complete {
			shortened = append(shortened, c.conn)
		}
		chunks = append(chunks, c)
	}
	slices.Sort(shortened)
	for _, c := range chunks {
		if _, ok := slices.BinarySearch(shortened, c.conn); ok && frameLen(c.data) > 0 && len(chunks) > 1 {
			return nil, errors.New("strace has shortened the strings; run it with -s 1000000")
		}
	}
	if len(shortened) == len(chunks) {
		return nil, nil // a single line is read as a truncated message
	}
	return chunks, nil
}

// transferred returns the bytes of a call, and whether the line has all of them.
func transferred(line []byte) (data []byte, complete bool) {
	result := straceResult().FindSubmatch(line)
	if result == nil || has(line, "MSG_PEEK") {
		return nil, true
	}
	n, _ := strconv.Atoi(string(result[1]))
	vector := has(line, "iov_base=")
	for _, m := range straceString().FindAllSubmatch(line, -1) {
		if !vector || m[1] != nil {
			data = append(data, unescape(m[2])...)
		}
		if !vector || m[3] != nil {
			break
		}
	}
	return data[:min(n, len(data))], len(data) >= n
}

// unescape decodes a string of C as strace and od print it: \x has two digits.
func unescape(s []byte) (data []byte) {
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c != '\\' || i+1 == len(s) {
			data = append(data, c)
			continue
		}
		i++
		switch named := strings.IndexByte("abtnvfr", s[i]); {
		case named >= 0:
			c = '\a' + byte(named)
		case s[i] == 'x' && hexRun(s[i+1:min(i+3, len(s))]) == 2:
			c, i = byte(nibble(s[i+1])<<4|nibble(s[i+2])), i+2
		case s[i]&^7 == '0':
			c = s[i] & 7
			for end := min(i+3, len(s)); i+1 < end && s[i+1]&^7 == '0'; i++ {
				c = c<<3 | s[i+1]&7
			}
		default:
			c = s[i]
		}
		data = append(data, c)
	}
	return data
}

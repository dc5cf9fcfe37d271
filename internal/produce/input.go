package produce

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/file/textfile"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/walk"
	"github.com/kscope/kscope/jsonform"
)

// Record is a record of the input. Its partition is negative if any will do.
type Record struct {
	content.Record
	Line int // where it begins, from 1
	// IsOutdated is set if a later line has the newest record of its key in a compacted topic. Such a record is not written.
	IsOutdated bool

	origin       *origin          // nil for a line of text
	wanted       *wantedKey       // nil unless it is a tombstone whose key has to be found
	keyJSON      []byte           // from which the key was made, or nil
	encodings    [2]*value.Editor // of the key and the value; nil if one is not encoded
	isCorrupt    [2]bool          // they do not fit their schemas
	isCopy       [2]bool          // they have their original bytes
	isUnchanged  [2]bool          // they are copies, and the line shows no edit of those bytes
	copied       [2]*value.Result // the ids and types of copies, if they were decoded
	hasStoredKey bool             // with the bytes from the topic
	isEdited     bool             // the value
}

// LineError is an error in the input.
type LineError struct {
	Line int
	Err  error
}

// Error implements error.
func (e *LineError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

// Format is a form of the input.
type Format string

// The formats.
const (
	Unstated Format = "" // like Lines, but the JSON of a record and pieces of JSON are errors
	Lines    Format = "lines"
	JSON     Format = "json"
)

// InputOptions configure an Input.
type InputOptions struct {
	Format    Format
	Separator string         // between the key and the value of a line, or "" for no keys
	Headers   []value.Header // to add to each record

	Target  *Target
	Decoder *content.Decoder
	Schemas Schemas
	// Verbatim takes text and bytes as they are, also if an edit cannot be excluded or the topic has another format.
	// Schemas must be empty.
	Verbatim bool
	// Tombstones takes each null value without bytes as a tombstone.
	Tombstones bool
	// ExactNumbers takes long numbers in JSON as they are, also if they look rounded.
	ExactNumbers bool
	// Overwrites takes a record for its own compacted topic, also if its key has a newer one.
	Overwrites bool

	Note func(text string)
}

// Input reads the records for a topic from a text.
type Input struct {
	InputOptions
	lines        lineReader
	line, first  int            // that was read last, and at which its record begins
	plain        *value.Decoder // without schemas
	keys, values part
	kinship      *kinship // nil until it is known
	index        keyIndex
	tails        tails
	ahead        lookahead
	hasHashed    bool
	cutsKeys     bool           // all the newest keys of the topic are text with the separator
	fields       []*field       // of the present line, for checkNumbers
	exactPlaces  map[place]bool // at which the input has had a long integer that is not rounded
	noted        map[string]bool
}

// NewInput returns an Input that reads from r.
func NewInput(r io.Reader, o InputOptions) *Input {
	in := &Input{InputOptions: o, lines: lineReader{r: textfile.NewDecoder(r)}, noted: map[string]bool{}, exactPlaces: map[place]bool{}}
	if in.plain = value.NewDecoder(value.Options{}); in.Schemas.Decoder == nil {
		in.Schemas.Decoder = in.plain
	}
	o.Target.prepare()
	in.index = keyIndex{homes: map[string][]home{}, versions: map[version]*value.Editor{}, unknownIDs: map[value.ID]bool{}, room: indexBytes}
	in.keys, in.values = newPart(true, o.Target), newPart(false, o.Target)
	lacksSeparator := func(r content.Record) bool { return !bytes.Contains(r.Key, []byte(o.Separator)) }
	in.cutsKeys = !o.Verbatim && in.keys.arePlainText && len(in.keys.newest) > 0 && !slices.ContainsFunc(in.keys.newest, lacksSeparator)
	return in
}

// Next sets r to the next record. The error is io.EOF or a *LineError. A record that the topic would refuse is
// an error too, because the broker would refuse its whole batch.
func (in *Input) Next(r *Record) error {
	e := in.nextEntry()
	*r, in.first = Record{Line: e.number}, e.number
	if r.Topic = in.Target.Topic; e.err == nil {
		e.err = in.parse(r, e)
	} else if e.err == io.EOF {
		return io.EOF
	}
	if e.err != nil {
		return &LineError{r.Line, e.err}
	}
	return nil
}

func (in *Input) parse(r *Record, e entry) (err error) {
	if in.fields = in.fields[:0]; in.Format == JSON {
		err = in.parseJSON(r, e.object)
	} else {
		err = in.parseLine(r, e.text)
	}
	if r.Headers = append(r.Headers, in.Headers...); err != nil {
		return err
	}
	if err := in.checkNumbers(in.fields); err != nil {
		return err
	}
	if string(r.Key) == "null" && !r.isCopy[0] || string(r.Value) == "null" && !r.isCopy[1] {
		in.noteOnce("the key or the value is the text null, as jq also prints it for a missing field or a tombstone")
	}
	if err := in.place(r); err != nil {
		return err
	}
	if in.Format == JSON {
		if err := in.checkOutdated(r, e.object); err != nil || r.IsOutdated {
			return err
		}
	}
	if err := cmp.Or(in.Target.check(r), in.checkFormat(&in.keys, r), in.checkFormat(&in.values, r)); err != nil {
		return err
	}
	if err := cmp.Or(in.checkRules(&in.keys, r), in.checkRules(&in.values, r)); err != nil {
		return err
	}
	if in.Format == JSON && in.Target.mayCompact && r.Key != nil {
		return in.addKey(r)
	}
	return nil
}

// nextLine returns the next line that is not empty.
func (in *Input) nextLine() ([]byte, error) {
	for {
		in.line++
		switch text, err := in.lines.next(); {
		case err != nil:
			return nil, err
		case in.Format == JSON && len(bytes.TrimSpace(text)) == 0:
		case len(text) == 0, in.Separator != "" && len(bytes.TrimSpace(text)) == 0:
			in.first = in.line
			in.noteOnce("empty lines are skipped")
		default:
			return text, nil
		}
	}
}

// noteOnce passes on a note for the first line that it applies to.
func (in *Input) noteOnce(format string, args ...any) {
	if !in.noted[format] {
		in.noted[format] = true
		in.Note(fmt.Sprintf("line %d: ", in.first) + fmt.Sprintf(format, args...))
	}
}

func (in *Input) parseLine(r *Record, text []byte) (err error) {
	switch {
	case bytes.IndexByte(text, 0) >= 0:
		return errors.New("expected text, found a zero byte; binary values need --input json with valueBase64")
	case in.Format == Unstated && in.first == 1 && tableHeading().Match(text):
		return errors.New("found the table of kscope records; its -o json and --input json copy records, and --input lines writes this text")
	case in.Format == Unstated && isRecordJSON(text):
		return errors.New("found the JSON of a record; --input json writes that record, and --input lines this text")
	}
	if in.Format == Unstated && len(bytes.TrimSpace(text)) == 0 { // it looks empty in an editor
		in.noteOnce("a line of only spaces is a record too")
	}
	if in.Format == Unstated && bytes.IndexByte(text, '\r') >= 0 {
		in.noteOnce("a carriage return alone ends no line, and stays in the record")
	}
	key := []byte(nil)
	if in.Separator != "" {
		var ok bool
		if key, text, ok = bytes.Cut(text, []byte(in.Separator)); !ok {
			return fmt.Errorf("expected %q between the key and the value", in.Separator)
		}
		if in.cutsKeys && bytes.Contains(text, []byte(in.Separator)) {
			return fmt.Errorf("the keys of the topic have %q too, so the line has several meanings; choose another --key-separator", in.Separator)
		}
		if r.Key, err = in.fromText(&in.keys, r, key); err != nil {
			return err
		}
		if r.encodings[0] != nil && isJSON(key) {
			r.keyJSON = key
		}
	}
	r.Value, err = in.fromText(&in.values, r, text)
	return err
}

// fromText returns the bytes for the key or value of a line.
func (in *Input) fromText(p *part, r *Record, text []byte) ([]byte, error) {
	if in.Format == Unstated && isBrokenJSON(text) {
		return nil, fmt.Errorf("the %s begins like JSON, but is incomplete or invalid; jq -c joins JSON on several lines, "+
			"and --input lines writes the text", p.name)
	}
	if bytes.Contains(text, []byte(jsonform.Hidden)) {
		return nil, errHidden(p.name)
	}
	if mayHaveLong(text) {
		in.addText(p, text)
	}
	e, err := in.encoder(p)
	if e == nil || err != nil {
		return text, err
	}
	data, err := in.encode(p, r, e, text, value.Names{})
	if isText := !slices.Contains([]byte("{["), firstByte(text)); err != nil && isText && !isUndecided(err) { // such as for the schema "string"
		if quoted, failure := in.encode(p, r, e, quote(text), value.Names{}); failure == nil {
			data, err = quoted, checkText(p, text, quoted)
		}
	}
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(in.checkUnnamed(p, e, text), in.checkFile(p, e)); err != nil {
		return nil, err
	}
	return data, in.checkNulls(&field{name: p.name, json: text}, e, data)
}

// checkText returns an error if a text was encoded as a string of JSON that its schema takes for base64.
func checkText(p *part, text, data []byte) error {
	if decoded, err := base64.StdEncoding.DecodeString(string(text)); err != nil || len(decoded) == 0 || !bytes.HasSuffix(data, decoded) {
		return nil
	}
	return fmt.Errorf("the schema has bytes, so the %s can be these or their base64; write them in base64, with quotes", p.name)
}

// addText passes a part of a line to checkNumbers, unless it is a value that is no JSON, such as a line of a log.
func (in *Input) addText(p *part, text []byte) {
	if isValid, _ := walk.Valid(text); !isValid {
		if !p.isKey || !utf8.Valid(text) {
			return
		}
		text = quote(text)
	}
	in.fields = append(in.fields, &field{name: p.name, shown: text, json: text})
}

// firstByte returns the first byte that is no white space, or 0.
func firstByte(text []byte) byte {
	for _, c := range text {
		if c != ' ' && c != '\t' && c != '\r' && c != '\n' {
			return c
		}
	}
	return 0
}

var tableHeading = lazy.Compile(`^TIME +(TOPIC +)?PART(ITION)? +OFFSET +KEY `)

var beginsWithName = lazy.Compile(`^[\s\[]*\{\s*"`)

// isBrokenJSON reports whether a text is a piece of JSON, unlike "[INFO] started" or "{name}".
func isBrokenJSON(text []byte) bool {
	if c := firstByte(text); c != '{' && c != '[' || isJSON(text) {
		return false
	}
	isCut := errors.Is(json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage)), io.ErrUnexpectedEOF)
	return isCut || beginsWithName().Match(text)
}

package produce

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/lazy"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
)

// object is a record or a header.
type object map[string]json.RawMessage

// text returns a member that is a string, or else "".
func (o object) text(name string) (text string) {
	_ = json.Unmarshal(o[name], &text)
	return text
}

// knownMember matches the members of kscope records -o json.
var knownMember = lazy.Compile(`^((key|value)(Base64|Raw|Hidden|Format|Type|SchemaId|Error|Branches|Fields)?|headers|checksum|tombstone|` +
	`time|topic|partition|offset|producer|timestamp|exchanges|cluster|remark|duplicateAt|damage|trail|notes)$`)

// check returns an error for an object that would lose a part because of a misspelled or missing member.
func (o object) check() error {
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if !knownMember().MatchString(name) {
			return fmt.Errorf("expected the fields key, value and headers, found %q", prose.Cut(name, excerptWidth))
		}
	}
	if o["value"] == nil && o.encoded("value") == "" && !o.isTombstone() {
		return errors.New(`expected the field value or valueBase64; a tombstone is "value":null`)
	}
	return nil
}

func (o object) isTombstone() bool { return string(o["tombstone"]) == "true" }

// isSelection reports whether an object seems to be a part of a line of kscope records. One with only a key and a value does not.
func (o object) isSelection() bool {
	hasAny := slices.ContainsFunc([]string{"headers", "time", "topic", "partition", "offset", "timestamp"}, func(name string) bool { return o[name] != nil })
	return hasAny && o["exchanges"] == nil // all releases print that, and a copy has no use for it
}

// number returns a member that is an integer with some bits, or -1.
func (o object) number(name string, bits int) int64 {
	if n, err := strconv.ParseInt(string(o[name]), 10, bits); err == nil {
		return n
	}
	return -1
}

// excerptWidth limits the characters of the input in an error.
const excerptWidth = 30

// continuation is an io.Reader of the lines of one object, which jq spreads over several.
type continuation struct {
	in   *Input
	rest []byte
}

// Read implements io.Reader.
func (c *continuation) Read(p []byte) (int, error) {
	if len(c.rest) == 0 {
		text, err := c.in.nextLine()
		if err != nil {
			return 0, err
		}
		c.rest = append(text, '\n')
	}
	n := copy(p, c.rest)
	c.rest = c.rest[n:]
	return n, nil
}

// readObject reads the object that begins with a line.
func (in *Input) readObject(first []byte) (o object, err error) {
	if first = bytes.TrimSpace(first); first[0] != '{' {
		return nil, fmt.Errorf(`expected an object such as {"key":"a","value":"b"}, found %q`, prose.Cut(string(first), excerptWidth))
	}
	lines := &continuation{in, append(first, '\n')}
	d := json.NewDecoder(io.LimitReader(lines, mostText))
	if err := d.Decode(&o); err != nil {
		return nil, fmt.Errorf("invalid JSON: %w", err)
	}
	rest, _ := io.ReadAll(d.Buffered()) // it is in memory
	if rest = bytes.TrimSpace(append(rest, lines.rest...)); len(rest) > 0 {
		return nil, fmt.Errorf("expected the end of the line after the object, found %q", prose.Cut(string(rest), excerptWidth))
	}
	for _, member := range o {
		if !utf8.Valid(member) { // package json would replace the bytes
			return nil, errors.New("the text is not UTF-8")
		}
	}
	if text := string(o["tombstone"]); text != "" && text != "true" && text != "false" && text != "null" {
		return nil, fmt.Errorf("tombstone: expected true or false, found %s", prose.Cut(text, excerptWidth))
	}
	return o, o.check()
}

func (in *Input) parseJSON(r *Record, first []byte) error {
	o, err := in.readObject(first)
	if err != nil {
		return err
	}
	if remark := o.text("remark"); remark != "" {
		in.noteOnce("records with the remark %q become ordinary records", remark)
	}
	r.origin = &origin{
		topic: o.text("topic"), partition: int32(o.number("partition", 32)), offset: o.number("offset", 64), timestamp: o.number("timestamp", 64),
	}
	if r.Headers, err = in.headers(o["headers"], o["checksum"] != nil); err != nil {
		return err
	}
	keySum, valueSum := content.ParseChecksums(o.text("checksum"))
	if r.Key, r.origin.hasNewKey, err = in.member(&in.keys, r, o, keySum); err != nil || o.isTombstone() {
		return err
	}
	r.Value, r.isEdited, err = in.member(&in.values, r, o, valueSum)
	return err
}

// member returns the key or the value of an object.
func (in *Input) member(p *part, r *Record, o object, sum content.Checksum) (data []byte, isEdited bool, err error) {
	f, err := o.field(p.name, sum)
	if err != nil {
		return nil, false, err
	}
	if !p.isKey && r.origin.hasNewKey {
		f.newKey = o["key"]
	}
	data, err = in.bytesOf(p, r, f)
	return data, f.isEdited, err
}

// headers returns those of a line. If that is from kscope records, a null value has the member valueBase64.
func (in *Input) headers(text json.RawMessage, isPrinted bool) (all []value.Header, err error) {
	var list []object
	if text != nil && json.Unmarshal(text, &list) != nil {
		return nil, errors.New(`headers: expected a list such as [{"key":"a","value":"b"}]`)
	}
	for i, o := range list {
		h, err := in.header(o)
		if err == nil && isPrinted && h.Value == nil && o["valueBase64"] == nil {
			err = errors.New(`value is null, as a binary one is too without valueBase64; keep that, or add "valueBase64":null`)
		}
		if err != nil {
			return nil, fmt.Errorf("headers[%d]: %w", i, err)
		}
		all = append(all, h)
	}
	return all, nil
}

func (in *Input) header(o object) (h value.Header, err error) {
	if err := o.check(); err != nil {
		return h, err
	}
	if o["tombstone"] != nil {
		return h, errors.New(`a header has no field tombstone; write "value":null`)
	}
	name, err := in.headerPart(o, "key", content.HeaderName)
	if err != nil {
		return h, err
	}
	if h.Name = string(name); name == nil {
		return h, errors.New("expected the name of the header in the field key")
	}
	h.Value, err = in.headerPart(o, "value", func(b []byte) content.Field {
		return in.Decoder.Header(value.Header{Name: h.Name, Value: b})
	})
	return h, err
}

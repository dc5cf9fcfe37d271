package produce

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/value/walk"
)

// object is a record or a header.
type object map[string]json.RawMessage

// names returns those of the members, sorted.
func (o object) names() []string { return slices.Sorted(maps.Keys(o)) }

// text returns a member that is a string, or else "".
func (o object) text(name string) (text string) {
	_ = json.Unmarshal(o[name], &text)
	return text
}

// encoded returns the name of the member with the bytes of a key or value, or "".
func (o object) encoded(name string) string {
	for _, member := range []string{name + "Base64", name + "Raw"} {
		if !isNull(o[member]) {
			return member
		}
	}
	return ""
}

// line is an object with the sums of its members as they were printed, which a header lacks.
type line struct {
	object
	sums        content.MemberSums
	isReordered bool // a tool has changed the order of the members of the record
}

// isEdited reports whether a member of content.Placing or content.Naming is known to be new or changed.
func (l *line) isEdited(name string) bool {
	return l.sums != "" && !isNull(l.object[name]) && !l.sums.Has(name, l.object[name])
}

// knownMember matches the members of kscope records -o json.
var knownMember = lazy.Compile(`^((key|value)(Base64|Raw|Hidden|Format|Type|SchemaId|Error|Branches|Fields)?|headers|checksum|tombstone|` +
	`time|topic|partition|offset|producer|timestamp|exchanges|cluster|remark|duplicateAt|damage|trail|notes)$`)

var errNoValue = errors.New(`expected the field value or valueBase64; a tombstone is "tombstone":true`)

// check returns an error for an object that would lose a part because of a misspelled or missing member.
func (o object) check() error {
	for _, name := range o.names() {
		if !knownMember().MatchString(name) {
			return fmt.Errorf("expected the fields key, value and headers, found %q", prose.Cut(name, excerptWidth))
		}
	}
	if o["value"] == nil && o.encoded("value") == "" && !o.isTombstone() {
		return errNoValue
	}
	return nil
}

func (o object) isTombstone() bool { return string(o["tombstone"]) == "true" }

// isRecordJSON reports whether a line of text can be meant for the format JSON: it has a value, a key or headers, and no member
// that the JSON of a record lacks.
func isRecordJSON(text []byte) bool {
	has := func(name string) bool { return bytes.Contains(text, []byte(name)) }
	if firstByte(text) != '{' || !has(`"value`) && !has(`"tombstone"`) || !has(`"key`) && !has(`"headers"`) && !has(`"checksum"`) || !isJSON(text) {
		return false
	}
	o, err := parseObject(walk.Skim(text, 0))
	return err == nil && (o["key"] != nil || o.encoded("key") != "" || o["headers"] != nil || o["checksum"] != nil)
}

// isWhole reports whether an object has the members that all releases of kscope records print.
func (o object) isWhole() bool {
	return !slices.ContainsFunc(append(content.Placing(), "key", "value", "headers", "exchanges"), func(name string) bool { return o[name] == nil })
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
func (in *Input) readObject(first []byte) (*line, error) {
	if first = bytes.TrimSpace(first); first[0] != '{' {
		return nil, fmt.Errorf(`expected an object such as {"key":"a","value":"b"}, found %q`, prose.Cut(string(first), excerptWidth))
	}
	lines := &continuation{in, append(first, '\n')}
	d := json.NewDecoder(io.LimitReader(lines, mostText))
	var text json.RawMessage
	if err := d.Decode(&text); err != nil {
		return nil, fmt.Errorf("invalid JSON: %w", err)
	}
	rest, _ := io.ReadAll(d.Buffered()) // it is in memory
	if rest = bytes.TrimSpace(append(rest, lines.rest...)); len(rest) > 0 {
		return nil, fmt.Errorf("expected the end of the line after the object, found %q", prose.Cut(string(rest), excerptWidth))
	}
	if !utf8.Valid(text) { // package json would replace the bytes
		return nil, errors.New("the text is not UTF-8")
	}
	n := walk.Skim(text, 0)
	o, err := parseObject(n)
	if err != nil {
		return nil, err
	}
	if text := string(o["tombstone"]); text != "" && text != "true" && text != "false" && text != "null" {
		return nil, fmt.Errorf("tombstone: expected true or false, found %s", prose.Cut(text, excerptWidth))
	}
	return &line{object: o, isReordered: o.isReordered(n)}, nil
}

// parseObject returns the members of a record or a header.
func parseObject(n walk.Node) (object, error) {
	if n.Kind() != "object" {
		return nil, fmt.Errorf(`expected an object such as {"key":"a","value":"b"}, found %s`, prose.Cut(string(n.Text), excerptWidth))
	}
	o := object{}
	for _, member := range n.Items() {
		if o[member.Name] != nil {
			return nil, fmt.Errorf("the field %q occurs twice", prose.Cut(member.Name, excerptWidth))
		}
		o[member.Name] = member.Text
	}
	return o, o.check()
}

func (in *Input) parseJSON(r *Record, l *line) (err error) {
	o := l.object
	if remark := o.text("remark"); remark == "aborted" || remark == "open" {
		return fmt.Errorf("the transaction of the record is %s, but a copy would count as committed; "+
			"kscope records --read-committed leaves it out, or remove the field remark to write it", remark)
	} else if remark != "" {
		in.noteOnce("records with the remark %q become ordinary records", remark)
	}
	keySum, valueSum, sums := content.ParseChecksums(o.text("checksum"))
	l.sums = sums
	if r.origin, err = in.origin(l); err != nil {
		return err
	}
	if r.Headers, err = in.headers(l); err != nil {
		return err
	}
	key, err := in.resolved(&in.keys, r, l, keySum)
	if err != nil {
		return err
	}
	if key.shown == nil && key.isCopy && key.sum != "" && !key.hasNewBytes && !in.Verbatim {
		return fmt.Errorf("key was removed, but %s has its bytes; remove that too for no key, or add --verbatim to write them", key.member)
	}
	r.Key, r.origin.hasNewKey = key.original, key.isEdited || key.isRenamed()
	r.origin.hidesNewKey = key.sum == "" || key.isOnlyBytes() && sums == ""
	if err := in.parseValue(r, l, valueSum); err != nil {
		return err
	}
	switch {
	case key.isNull():
		r.Key = nil
		return in.checkNullKey(key)
	case r.Value == nil && in.Target.mayCompact:
		in.want(r, key, valueSum == content.WasNull || in.Tombstones && o.isWhole())
		if errors.Is(r.wanted.err, errNullField) { // the topic can have the key that lacks the field
			return r.wanted.err
		}
		return nil
	}
	if r.Key, err = in.bytesOf(&in.keys, r, key); err != nil {
		return err
	}
	if !key.isCopy {
		r.keyJSON = key.json
		r.origin.hasNewKey = r.origin.hasNewKey || key.original != nil && !bytes.Equal(r.Key, key.original) // it was converted
	}
	return in.checkSpelling(r, key)
}

func (in *Input) parseValue(r *Record, l *line, sum content.Checksum) error {
	p := &in.values
	f, err := in.resolved(p, r, l, sum)
	switch {
	case l.isTombstone() && f != nil && (f.isEdited && !isNull(f.shown) || f.hasNewBytes || f.isRenamed()):
		return errors.New(`value was edited, but the line has "tombstone":true`)
	case l.isTombstone() && sum == "" && !l.isWhole() && (!isNull(l.object["value"]) || l.encoded("value") != ""):
		return errors.New(`the line has both a value and "tombstone":true; remove the fields that begin with value to delete the key, ` +
			"or tombstone to write the value")
	case l.isTombstone():
		if f != nil {
			f.json = nil // it is not stored
		}
		return nil
	case err != nil:
		return err
	case f.isNull():
		return in.checkNullValue(f)
	case sum == content.WasNull:
		return errors.New("the record was a tombstone, so a value would bring its key back; " +
			"edit only the other lines, as with if .value then EDIT else . end in jq, or remove checksum to write the value")
	}
	r.isEdited = f.isEdited || f.isRenamed()
	if r.Value, err = in.bytesOf(p, r, f); err != nil {
		return err
	}
	return in.checkRewrite(r, f)
}

// resolved returns the key or the value of a line. It can return both a field and an error.
func (in *Input) resolved(p *part, r *Record, l *line, sum content.Checksum) (*field, error) {
	f, err := l.field(p.name, sum)
	if err != nil {
		return nil, err
	}
	in.fields = append(in.fields, f)
	decode := in.decoderIn(in.originalTopic(p, r), p, r)
	if err := cmp.Or(f.checkNullNames(decode), in.resolve(f, decode)); err != nil {
		return f, err
	}
	if f.isEdited && f.sum == "" && f.member != "" { // either can be the new one
		return f, f.errDiffers()
	}
	isRepair := f.hasNewBytes && in.Schemas.Source != nil // checkCopy decodes it
	r.isCorrupt[p.index()] = f.isCopy && !isNull(l.object[p.name+"Error"]) && !isRepair
	return f, f.checkFields(func(original []byte) content.Field {
		if p.isKey {
			return content.Field{Result: in.plain.Key("", original, r.Headers)}
		}
		return content.Field{Result: in.plain.Value("", original, r.Headers)}
	})
}

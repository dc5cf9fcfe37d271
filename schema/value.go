package schema

import (
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strconv"
)

// maxDepth bounds the nesting of the JSON; Kafka's deepest schema has 14 levels.
const maxDepth = 100

// value is a JSON value with its offset in the file, for errors.
type value struct {
	off     int
	end     int    // offset after an object or array
	kind    string // object, array, string, number, boolean, null
	text    string // of a scalar
	members map[string]*value
	elems   []*value
	read    bool // the parser has asked for this member
}

// fault is an error at an offset, which Parse converts to an *Error.
type fault struct {
	off int
	msg string
}

func (f *fault) Error() string { return f.msg }

func faultf(off int, format string, args ...any) error {
	return &fault{off, fmt.Sprintf(format, args...)}
}

// reader builds values from the tokens of JSON.
type reader struct {
	dec  *jsontext.Decoder
	data []byte
}

// start returns the offset of the next token.
func (r *reader) start() int {
	off := int(r.dec.InputOffset())
	for off < len(r.data) {
		switch r.data[off] {
		case ' ', '\t', '\r', '\n', ',', ':':
			off++
		default:
			return off
		}
	}
	return off
}

func (r *reader) token() (jsontext.Token, int, error) {
	off := r.start()
	tok, err := r.dec.ReadToken()
	syntax, isSyntax := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return tok, 0, faultf(len(r.data), "unexpected end of JSON")
	case isSyntax:
		return tok, 0, faultf(int(syntax.ByteOffset), "not JSON: %s", syntax.Err)
	case err != nil:
		return tok, 0, faultf(off, "not JSON: %s", err)
	}
	return tok, off, nil
}

func (r *reader) value(depth int) (*value, error) {
	tok, off, err := r.token()
	if err != nil {
		return nil, err
	}
	if depth > maxDepth {
		return nil, faultf(off, "nested deeper than %d levels", maxDepth)
	}
	switch tok.Kind() {
	case '{', '[':
		return r.compound(tok.Kind(), off, depth)
	case '"':
		return &value{off: off, kind: "string", text: tok.String()}, nil
	case '0':
		return &value{off: off, kind: "number", text: tok.String()}, nil
	case 't', 'f':
		return &value{off: off, kind: "boolean", text: tok.String()}, nil
	}
	return &value{off: off, kind: "null", text: "null"}, nil
}

func (r *reader) compound(open jsontext.Kind, off, depth int) (*value, error) {
	v := &value{off: off, kind: "array"}
	if open == '{' {
		v.kind, v.members = "object", map[string]*value{}
	}
	for r.dec.PeekKind() != '}' && r.dec.PeekKind() != ']' {
		key := ""
		if v.members != nil {
			tok, _, err := r.token()
			if err != nil {
				return nil, err
			}
			key = tok.String() // the decoder accepts only a string here
		}
		elem, err := r.value(depth + 1)
		if err != nil {
			return nil, err
		}
		if v.members != nil {
			v.members[key] = elem
		} else {
			v.elems = append(v.elems, elem)
		}
	}
	_, _, err := r.token()
	v.end = int(r.dec.InputOffset())
	return v, err
}

// get returns the member with the given name, or nil.
func (v *value) get(name string) *value {
	m := v.members[name]
	if m != nil {
		m.read = true
	}
	return m
}

// unread appends the names of the members that the parser has not asked for.
func (v *value) unread(names []string) []string {
	for name, m := range v.members {
		if m.read {
			names = m.unread(names)
		} else {
			names = append(names, name)
		}
	}
	for _, e := range v.elems {
		names = e.unread(names)
	}
	return names
}

// need returns the member with the given name, which must exist and have the given
// kind.
func (v *value) need(name, kind string) (*value, error) {
	m := v.get(name)
	if m == nil {
		return nil, faultf(v.off, "%q is missing", name)
	}
	return m, m.is(name, kind)
}

func (v *value) is(name, kind string) error {
	if v.kind != kind {
		return faultf(v.off, "%q must be of JSON type %s, found %s", name, kind, v.kind)
	}
	return nil
}

// scalar returns the text of a member, which can be a string, a number or a
// boolean, because Kafka's files contain both "true" and true, "-1" and -1. The
// text is "" if the member is missing or null.
func (v *value) scalar(name string) (text string, off int, err error) {
	m := v.get(name)
	if m == nil {
		return "", v.off, nil
	}
	if m.kind == "object" || m.kind == "array" {
		return "", m.off, faultf(m.off, "%q must be a scalar, found %s", name, m.kind)
	}
	if m.kind == "null" {
		return "", m.off, nil
	}
	return m.text, m.off, nil
}

func (v *value) versions(name string, absent Versions) (Versions, error) {
	text, off, err := v.scalar(name)
	if err != nil || v.get(name) == nil {
		return absent, err
	}
	r, err := ParseVersions(text)
	if err != nil {
		return None, faultf(off, "%q: %s", name, err)
	}
	return r, nil
}

func (v *value) flag(name string) (bool, error) {
	text, off, err := v.scalar(name)
	if err != nil || text == "" {
		return false, err
	}
	b, err := strconv.ParseBool(text)
	if err != nil {
		return false, faultf(off, "%q must be true or false, found %q", name, text)
	}
	return b, nil
}

func (v *value) number(name string, absent int) (int, error) {
	text, off, err := v.scalar(name)
	if err != nil || v.get(name) == nil {
		return absent, err
	}
	n, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		return 0, faultf(off, "%q must be a number that is not negative, found %q", name, text)
	}
	return int(n), nil
}

func (v *value) list(name string) ([]*value, error) {
	m := v.get(name)
	if m == nil || m.kind == "null" {
		return nil, nil
	}
	return m.elems, m.is(name, "array")
}

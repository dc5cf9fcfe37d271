package connect

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/text/timetext"
	"github.com/kscope/kscope/internal/value/walk"
)

// Finder looks for a text in the decimals and times of envelopes, without converting their other fields. Consecutive records
// mostly have the same schema, which it then only compares. It is not safe for concurrent use.
type Finder struct {
	Schemas *Schemas
	Text    string // in lower case

	head     []byte // the last envelope up to its payload
	typed    []typedField
	isNested bool // an array or a map has decimals or times
	buf      []byte
}

// typedField is a field that AppendMeant converts.
type typedField struct {
	label  []byte // its name in quotes
	schema *Schema
}

// MayHave reports whether a conversion of AppendMeant can add the text to a key or value. The bytes need not be valid JSON, but
// must have no escapes.
func (f *Finder) MayHave(data []byte) bool {
	if f.head == nil || !bytes.HasPrefix(data, f.head) {
		if !f.begin(data) {
			return bytes.Contains(data, []byte(`"payload"`))
		}
	}
	payload := data[len(f.head):]
	for i := range f.typed {
		field := &f.typed[i]
		for _, rest, ok := bytes.Cut(payload, field.label); ok; _, rest, ok = bytes.Cut(rest, field.label) {
			if f.isIn(bytes.TrimLeft(rest, " :"), field.schema) {
				return true
			}
		}
	}
	return f.isNested
}

// begin takes the schema of an envelope, and reports whether the bytes begin with one.
func (f *Finder) begin(data []byte) bool {
	const start, middle = `{"schema":`, `,"payload":`
	end := bytes.Index(data, []byte(middle))
	if end < len(start) || !bytes.HasPrefix(data, []byte(start)) {
		return false
	}
	if ok, _ := walk.Valid(data[len(start):end]); !ok {
		return false
	}
	f.head = append(f.head[:0], data[:end+len(middle)]...)
	f.typed, f.isNested = f.typed[:0], false
	f.collect(f.Schemas.Parse(data[len(start):end]), "")
	return true
}

// collect adds the typed fields in a part of the schema. Its name is "" unless it is a field of a struct.
func (f *Finder) collect(s *Schema, name string) {
	if s == nil {
		return
	}
	_, isCounted := countedTypes[s.Name]
	if !isCounted && s.Name != variableScale && s.Parameters.Scale == "" {
		for _, field := range s.Fields {
			if field != nil {
				f.collect(field, field.Field)
			}
		}
		f.collect(s.Items, "")
		f.collect(s.Values, "")
		return
	}
	next := typedField{[]byte(`"` + name + `"`), s}
	isSame := func(t typedField) bool {
		return bytes.Equal(t.label, next.label) && t.schema.Name == s.Name && t.schema.Type == s.Type && t.schema.Parameters == s.Parameters
	}
	if name == "" {
		f.isNested = true
	} else if !slices.ContainsFunc(f.typed, isSame) { // the old and the new row have the same fields
		f.typed = append(f.typed, next)
	}
}

// isIn reports whether the value at the beginning of some bytes has the text when it is converted.
func (f *Finder) isIn(rest []byte, s *Schema) bool {
	end := bytes.IndexAny(rest, ",} ")
	if s.Name == variableScale {
		end = bytes.IndexByte(rest, '}') + 1
	}
	if end <= 0 || rest[0] == 'n' || f.isStoredAsShown(rest[:end], s) {
		return false
	}
	if ok, _ := walk.Valid(rest[:end]); !ok {
		return true
	}
	f.buf = AppendMeant(f.buf[:0], rest[:end], s)
	for i, c := range f.buf {
		if c-'A' < 26 {
			f.buf[i] = c + 'a' - 'A'
		}
	}
	return bytes.Contains(f.buf, []byte(f.Text))
}

// isStoredAsShown reports whether a value is an ordinary date or timestamp, and the text has more digits than a year. These can
// only be in the fraction of a second, which the stored number has too.
func (f *Finder) isStoredAsShown(number []byte, s *Schema) bool {
	if len(f.Text) <= len("2006") || number[0] == '-' || strings.Trim(f.Text, "0123456789") != "" || f.Text[0] == '0' {
		return false
	}
	typ := countedTypes[s.Name]
	switch {
	case typ.layout == "", typ.layout == clockLayout:
		return false
	case typ.unit == timetext.Day:
		return len(number) <= len("999999")
	case typ.unit == time.Millisecond:
		return len(number) <= len("99999999999999")
	}
	return len(number) <= len("99999999999999999")
}

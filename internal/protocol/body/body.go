package body

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// TagsKey is the key of the tagged fields that the schema does not define.
const TagsKey = "_taggedFields"

// Opaque is a tape.Nester that leaves records and other bytes as they are.
type Opaque struct{}

// Nest does nothing.
func (Opaque) Nest(tape.Builder, string) {}

// Read returns the body on a tape that holds a unit of the message. Records are base64
// if the tape was read with Opaque.
func Read(s *message.Spec, t *tape.Tape, u message.Unit) (map[string]any, error) {
	if t.Err != nil {
		return nil, t.Err
	}
	return Parse(s.AppendJSON(nil, t, u, jsonform.Options{OpaqueRecords: true}))
}

// Parse returns the values of a JSON object.
func Parse(text []byte) (fields map[string]any, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	return fields, d.Decode(&fields)
}

// Append appends one unit of a message. An int16 may be given as the name of an
// error code.
func Append(dst []byte, c *catalog.Catalog, s *message.Spec, fields map[string]any, u message.Unit, h message.Header) ([]byte, error) {
	partitions, hasPartitions := fields[partitionsKey].(*Partitions)
	if hasPartitions {
		fields = maps.Clone(fields)
		delete(fields, partitionsKey)
	}
	text, err := JSON(c, s.Body, fields)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s, err)
	}
	src := jsonform.NewSource(text)
	if hasPartitions {
		src = partitions.over(src, s.Body)
		dst = slices.Grow(dst, partitions.size())
	}
	dst, err = s.Append(dst, src, u, h)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s, err)
	}
	return dst, nil
}

// JSON returns the JSON form of a body for the version of l. It fails only for
// values that JSON does not have.
func JSON(c *catalog.Catalog, l *layout.Layout, fields map[string]any) ([]byte, error) {
	w := writer{catalog: c, layout: l}
	w.object(0, fields)
	return w.text, w.err
}

type writer struct {
	catalog *catalog.Catalog
	layout  *layout.Layout
	text    []byte
	err     error
}

// object writes the fields that the struct at op parent has.
func (w *writer) object(parent int, fields map[string]any) {
	start := len(w.text)
	for op := range w.layout.Fields(parent) {
		info, nullable := &w.layout.Info[op], w.layout.Ops[op].Nullable
		v, ok := fields[info.Key]
		if v == nil && !(nullable && (ok || info.Name == "ErrorMessage")) {
			continue
		}
		w.text = append(w.text, info.Member...) // begins with a comma
		w.value(op, v)
	}
	if tags := fields[TagsKey]; tags != nil && w.layout.Schema.FlexibleAt(w.layout.Version) {
		w.text = append(w.text, `,"`+TagsKey+`":`...)
		w.plain(tags)
	}
	w.closeObject(start)
}

// closeObject puts braces around the members from a position on.
func (w *writer) closeObject(start int) {
	if len(w.text) == start {
		w.text = append(w.text, ',')
	}
	w.text[start] = '{'
	w.text = append(w.text, '}')
}

func (w *writer) value(op int, v any) {
	kind := w.layout.Ops[op].Kind
	switch v := v.(type) {
	case map[string]any:
		if kind.IsStruct() {
			w.object(op, v)
			return
		}
	case []any:
		if kind.IsArray() {
			w.array(op, v)
			return
		}
	case []byte: // package json would make nil a null
		w.text = append(base64.StdEncoding.AppendEncode(append(w.text, '"'), v), '"')
		return
	case string:
		if kind != layout.Int16 {
			break
		}
		if e, ok := w.catalog.ErrorByName(v); ok {
			w.plain(e.Code)
			return
		}
	}
	w.plain(v)
}

func (w *writer) array(op int, elements []any) {
	w.text = append(w.text, '[')
	for i, v := range elements {
		if i > 0 {
			w.text = append(w.text, ',')
		}
		w.value(op+1, v)
	}
	w.text = append(w.text, ']')
}

// plain writes a value whatever its type. Mismatches with the schema are found when
// the text is encoded.
func (w *writer) plain(v any) {
	switch v := v.(type) { // most values are integers, for which package json takes several times as long
	case int:
		w.integer(int64(v))
	case int16:
		w.integer(int64(v))
	case int32:
		w.integer(int64(v))
	case int64:
		w.integer(v)
	default:
		text, err := json.Marshal(v)
		if err != nil {
			w.err = err
		}
		w.text = append(w.text, text...)
	}
}

func (w *writer) integer(n int64) { w.text = strconv.AppendInt(w.text, n, 10) }

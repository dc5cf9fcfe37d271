package schema

import (
	"fmt"
	"slices"
	"strings"
)

// encodingOf returns a text that is equal for the fields whose values have the same form on the wire in their
// versions. It has the widths of integers, and the prefixes of lengths with the elements that these count.
func encodingOf(m *Message, f *Field, v int16) string {
	length := func(plain, element string) string {
		if flexibleAt(m, f, v) {
			return "uvarint[" + element + "]"
		}
		return plain + "[" + element + "]"
	}
	element := f.Type.Elem // float64 and uuid have encodings of their own
	switch f.Type.Elem {
	case "bool", "int8":
		element = "1"
	case "int16", "uint16":
		element = "2"
	case "int32", "uint32":
		element = "4"
	case "int64":
		element = "8"
	case "string":
		element = length("2", "1")
	case "bytes", "records":
		element = length("4", "1")
	}
	if f.Type.IsStruct() {
		element = structEncoding(m, m.FieldsOf(f), v)
	}
	switch {
	case f.Type.Array:
		return length("4", element)
	case f.Type.IsStruct() && f.Nullable.Has(v):
		return "present[" + element + "]"
	}
	return element
}

// structEncoding is like encodingOf for the fields of a struct. A struct has no bytes of its own, except for
// the tagged fields of flexible versions.
func structEncoding(m *Message, fields []*Field, v int16) string {
	var parts, tagged []string
	for _, f := range fieldsAt(fields, v) {
		if f.Tagged.Has(v) {
			tagged = append(tagged, fmt.Sprint(f.Tag, "=", encodingOf(m, f, v)))
		} else {
			parts = append(parts, encodingOf(m, f, v))
		}
	}
	if m.Flexible.Has(v) {
		slices.Sort(tagged)
		parts = append(parts, "tags["+strings.Join(tagged, " ")+"]")
	}
	return strings.Join(parts, " ")
}

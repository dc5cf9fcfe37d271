package avro

import (
	"encoding/binary"
	"slices"

	"github.com/kscope/kscope/internal/value/walk"
)

// AppendSpecified is like Append for the JSON encoding of Avro's specification, in which an object names the branch of a
// union, and bytes are characters up to U+00FF. It fails without such an object, because only that shows the encoding.
func (s *Schema) AppendSpecified(dst []byte, n *walk.Node) (_ []byte, ok bool) {
	e := &encoder{isSpecified: true}
	dst, err := e.value(&s.root, dst, n)
	return dst, err == nil && e.hasWrapper
}

// specified appends a value of a union, or one with bytes.
func (e *encoder) specified(s *slot, dst []byte, n *walk.Node) ([]byte, error) {
	if s.kind != union {
		return s.appendCharacters(dst, n)
	}
	name, inner := "null", n
	if n.Kind() == "object" && len(n.Inner) == 1 {
		name, inner, e.hasWrapper = n.Inner[0].Name, &n.Inner[0], true
	}
	i := slices.IndexFunc(*s.inner, func(b slot) bool { return b.tag == name })
	isCalled := func(b slot) bool { return b.isCalled(name) }
	if first := slices.IndexFunc(*s.inner, isCalled); i < 0 && first >= 0 && !slices.ContainsFunc((*s.inner)[first+1:], isCalled) {
		i = first
	}
	if i < 0 {
		return nil, n.Expected("a branch of the union")
	}
	return e.value(&(*s.inner)[i], binary.AppendVarint(dst, int64(i)), inner)
}

// hasBytes reports whether a type is bytes or fixed, with any logical type.
func (s *slot) hasBytes() bool {
	return s.kind == binaryData || s.kind == sized && s.hasName() || s.size == toEnd
}

func (s *slot) appendCharacters(dst []byte, n *walk.Node) ([]byte, error) {
	text, ok := n.Str()
	var data []byte
	for _, c := range text {
		data, ok = append(data, byte(c)), ok && c <= 0xff
	}
	switch {
	case ok && s.kind == binaryData:
		return append(dst, withLength(data)...), nil
	case ok && (len(data) == s.size || s.size == toEnd):
		return append(dst, data...), nil
	}
	return nil, n.Expected("bytes")
}

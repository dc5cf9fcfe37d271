package view

import (
	"strconv"

	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// word returns the name of a value, or "". Names come from the document, and
// relations between values from their layouts.
func (v *values) word(it *item) string {
	k := it.op.Kind
	if it.isPiece {
		return ""
	}
	if word := v.offsetWord(it); word != "" {
		return word
	}
	switch {
	case it.ref.IsPart() && !it.info.Element:
		return ""
	case it.info.Relation.Kind != layout.Unrelated:
		return v.related(it)
	case it.info.Measure.Polynomial() != 0:
		return v.checksum(it, it.info.Measure.Polynomial())
	case v.names == nil:
		return ""
	case k == layout.UUID:
		id, _ := v.t.Bytes(it.ref)
		l, op := v.t.Layout(it.ref)
		return v.names.UUID(l, op, id)
	case isInteger(k):
		return v.called(it.ref, v.t.Int(it.ref))
	}
	return ""
}

// isInteger reports whether values of a kind are integers, which can have names.
func isInteger(k layout.Kind) bool {
	return k >= layout.Int8 && k <= layout.Int64 || k >= layout.Uvarint && k <= layout.Varlong
}

// called returns the name that a number has as the value of r.
func (v *values) called(r tape.Ref, n int64) string {
	if v.names == nil {
		return ""
	}
	l, op := v.t.Layout(r)
	return v.names.Number(l, op, n)
}

// checksum compares a checksum with the bytes after it in its struct. It returns
// "" if the struct is truncated.
func (v *values) checksum(it *item, poly uint32) string {
	if it.outer == nil || v.isCut(it.outer) {
		return ""
	}
	if uint32(v.t.Int(it.ref)) == v.t.Checksum(it.space, it.end, it.outer.end, poly) {
		return "right"
	}
	return "wrong"
}

// isCut reports whether a struct does not end where its own length field says.
func (v *values) isCut(it *item) bool {
	for c := range v.t.Children(it.ref) {
		if v.t.Info(c).Measure == layout.Extent {
			_, end := v.t.Span(c)
			return end+int(v.t.Int(c)) != it.end
		}
	}
	return false
}

// related returns the name of a value that depends on another one, such as a
// timestamp delta.
func (v *values) related(it *item) string {
	rel := &it.info.Relation
	to, ok := v.around(it, rel.To)
	if !ok {
		return ""
	}
	n := v.t.Int(to)
	switch rel.Kind {
	case layout.TypedBy:
		return v.called(it.ref, n)
	case layout.Delta:
		n += v.t.Int(it.ref)
	case layout.Countdown:
		last, ok := v.last(it)
		if !ok {
			return ""
		}
		n += v.t.Int(it.ref) - v.t.Int(last)
	}
	if word := v.called(to, n); word != "" {
		return word
	}
	return rel.As + " " + strconv.FormatInt(n, 10)
}

// around finds an integer field by name in the innermost struct around an item
// that has it. The field is never the item itself.
func (v *values) around(it *item, name string) (r tape.Ref, ok bool) {
	for o := it.outer; o != nil; o = o.outer {
		if !o.op.Kind.IsStruct() {
			continue
		}
		l, op := v.t.Layout(o.ref)
		if _, has := l.Find(op, name); !has {
			continue
		}
		if r, ok := v.field(o.ref, name); ok && r != it.ref {
			return r, true
		}
	}
	return r, false
}

// field finds an integer field by name in a struct.
func (v *values) field(in tape.Ref, name string) (r tape.Ref, ok bool) {
	for c := range v.t.Children(in) {
		if !c.IsPart() && v.t.Info(c).Name == name {
			return c, isInteger(v.t.Op(c).Kind)
		}
	}
	return r, false
}

// last finds the field with an item's name in the last element of the array that
// contains the item's struct.
func (v *values) last(it *item) (r tape.Ref, ok bool) {
	if it.outer == nil || it.outer.outer == nil || !it.outer.info.Element {
		return r, false
	}
	if in := it.outer.outer.ref; v.tail.in != in || !v.tail.known {
		v.tail.in, v.tail.known = in, true
		for c := range v.t.Children(in) {
			if v.t.Info(c).Element {
				v.tail.last = c
			}
		}
	}
	return v.field(v.tail.last, it.info.Name)
}

// tail caches the last element of an array, because finding it again for each
// element would take quadratic time.
type tail struct {
	in, last tape.Ref
	known    bool
}

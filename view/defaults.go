package view

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/layout"
)

// isDefault reports whether a field can be left out, because it has its default or
// describes only the encoding.
func (s *shortPrinter) isDefault(it *item) bool {
	t, k, d := s.values.t, it.op.Kind, it.info.Default
	switch {
	case it.info.Measure == layout.Extent:
		return true
	case it.info.Measure.Polynomial() != 0:
		return s.values.word(it) != "wrong"
	case k == layout.Raw, s.defaults, it.tagged && it.info.Field == nil, s.isEmptyTag(it):
		return false
	case k.IsString() && t.IsNull(it.ref):
		return true
	case t.IsNull(it.ref) || d.Null:
		return t.IsNull(it.ref) == d.Null
	case k.IsStruct():
		return false
	case k.IsArray():
		n, _ := t.Count(it.ref)
		return n == 0
	case k.IsBytes():
		b, _ := t.Bytes(it.ref)
		return string(b) == d.Text
	case k == layout.UUID:
		b, _ := t.Bytes(it.ref)
		return string(b) == d.Text || d.Text == "" && !slices.ContainsFunc(b, func(c byte) bool { return c != 0 })
	case k == layout.Float64:
		return t.Float(it.ref) == d.Float
	}
	n, f := t.Int(it.ref), it.info.Field
	if f == nil && n == -1 && t.Layer(it.ref) == layout.Batch { // none or unknown
		return true
	}
	return n == d.Int && !s.zeroMatters(it)
}

// decisions are the fields whose value false is the point of their message.
var decisions = []string{"Committed", "TransactionResult", "VoteGranted"}

// zeroMatters reports whether the default of a number is a value like any other: the first id or
// offset, a named choice such as abort, or a decision.
func (s *shortPrinter) zeroMatters(it *item) bool {
	switch f, k := it.info.Field, it.op.Kind; {
	case f != nil && f.HasDefault || s.values.t.Layer(it.ref) == layout.Batch:
		return false
	case k == layout.Int8 || k == layout.Int16:
		return s.values.word(it) != "" && !strings.HasSuffix(strings.ToLower(it.info.Name), "errorcode")
	case f == nil:
		return false
	case k == layout.Int64 && (strings.HasSuffix(strings.ToLower(f.Name), "offset") || f.Name == "HighWatermark"):
		return true
	default:
		return f.EntityType != "" || k == layout.Bool && slices.Contains(decisions, f.Name)
	}
}

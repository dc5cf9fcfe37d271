package view

import (
	"strconv"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/layout"
)

// bitNames is implemented by Names that can label the bits of an integer, as [message.Names] can.
type bitNames interface {
	Bits(l *layout.Layout, op int, value int64) []catalog.BitGroup
}

// bits returns the labels of an item's bits for the attribute data-bits, or "". Each group of bits
// is MASK|LABEL|TEXT with the mask in hex, and semicolons separate the groups.
func (v *values) bits(it *item) string {
	names, ok := v.names.(bitNames)
	if !ok || it.ref.IsPart() || it.isPiece || !it.op.Kind.Fixed() || !isInteger(it.op.Kind) || v.t.IsHidden(it.ref) {
		return ""
	}
	l, op := v.t.Layout(it.ref)
	ofType := ^uint64(0) >> (64 - 8*it.op.Kind.Width())
	var groups []string
	for _, g := range names.Bits(l, op, v.t.Int(it.ref)) {
		if mask := uint64(g.Mask) & ofType; mask != 0 {
			groups = append(groups, strconv.FormatUint(mask, 16)+"|"+g.Label+"|"+g.Text)
		}
	}
	return strings.Join(groups, ";")
}

package view

import "github.com/kscope/kscope/layout"

// covered returns the end of the bytes that a size, a length, a count or a checksum is about.
// They begin after the item, in its byte space. It returns false for other items, and if no bytes follow.
func (v *values) covered(it *item) (end int, ok bool) {
	switch {
	case it.outer == nil:
		return 0, false
	case it.isPiece && it.info.Measure == layout.Extent:
		end = it.end + int(v.pieceInt(it))
	case it.info.Measure == layout.Extent:
		// The value decides, so that a wrong size marks the wrong bytes.
		end = min(it.end+int(v.t.Int(it.ref)), len(v.t.SpaceData(it.space)))
	case it.info.Measure.Polynomial() != 0, v.measures(it):
		end = it.outer.end
	}
	return end, end > it.end
}

// measures reports whether an item is the length, count or size of its container.
func (v *values) measures(it *item) bool {
	if !it.ref.IsPart() || it.info.Element {
		return false
	}
	switch v.container(it).Kind {
	case layout.NullableStruct, layout.TaggedStruct:
		return false // a marker of null
	case layout.Tagged:
		return it.off > it.outer.off // the size follows the tag
	}
	return true
}

package input

import "slices"

// span is the part of a text from which bytes were read. It is empty if its end is unknown.
type span struct{ at, end int }

func (p piece) span() span { return span{p.at, max(p.at, p.end)} }

// disjoint returns the readings that do not overlap an earlier one in the text. Several notations can match the same literal or a
// part of it, and its bytes must be used only once.
func disjoint[T any](all []T, spanOf func(T) span) (kept []T) {
	for _, x := range all {
		a := spanOf(x)
		overlaps := func(earlier T) bool {
			b := spanOf(earlier)
			return max(a.at, b.at) < min(a.end, b.end)
		}
		if !slices.ContainsFunc(kept, overlaps) {
			kept = append(kept, x)
		}
	}
	return kept
}

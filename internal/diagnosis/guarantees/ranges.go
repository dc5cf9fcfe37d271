package guarantees

import (
	"slices"
	"sort"

	"github.com/kscope/kscope/internal/base/lists"
)

// Range is the offsets from From up to To, which is excluded.
type Range struct{ From, To int64 }

// Len returns the number of offsets.
func (r Range) Len() int64 { return max(r.To-r.From, 0) }

func (r Range) within(o Range) Range { return Range{max(r.From, o.From), min(r.To, o.To)} }

// beyond is above all offsets. Offsets in messages are limited to it, so that sums cannot overflow.
const beyond = 1 << 56

func isOffset(n int64) bool { return 0 <= n && n < beyond }

// Ranges is a set of offsets. Its elements are in ascending order, and do not touch each other.
type Ranges []Range

// Len returns the number of offsets.
func (s Ranges) Len() int64 { return lists.Total(s, Range.Len) }

// End returns the offset after the last one, or 0.
func (s Ranges) End() int64 {
	if len(s) == 0 {
		return 0
	}
	return s[len(s)-1].To
}

// Has reports whether an offset is in the set.
func (s Ranges) Has(offset int64) bool { return len(s.Within(Range{offset, offset + 1})) > 0 }

// add adds a range, and returns the number of offsets that are new.
func (s *Ranges) add(r Range) (added int64) {
	all := *s
	if r.Len() == 0 {
		return 0
	}
	if n := len(all); n > 0 && all[n-1].To == r.From { // as nearly always
		all[n-1].To = r.To
		return r.Len()
	}
	i := sort.Search(len(all), func(i int) bool { return all[i].To >= r.From })
	j := sort.Search(len(all), func(j int) bool { return all[j].From > r.To })
	if i < j {
		r = Range{min(r.From, all[i].From), max(r.To, all[j-1].To)}
	}
	added = r.Len() - all[i:j].Len()
	*s = slices.Replace(all, i, j, r)
	return added
}

// Within returns the offsets that are in a range.
func (s Ranges) Within(limit Range) (part Ranges) {
	first := sort.Search(len(s), func(i int) bool { return s[i].To > limit.From })
	for _, r := range s[first:] {
		if r.within(limit).Len() == 0 {
			break
		}
		part = append(part, r.within(limit))
	}
	return part
}

// both returns the offsets that are also in another set.
func (s Ranges) both(other Ranges) Ranges {
	return lists.Flat(other, func(r Range) []Range { return s.Within(r) })
}

// without returns the offsets that are not in another set.
func (s Ranges) without(other Ranges) (rest Ranges) {
	for _, r := range s {
		for _, hole := range other.Within(r) {
			rest.add(Range{r.From, hole.From})
			r.From = hole.To
		}
		rest.add(r)
	}
	return rest
}

// maxRanges is the number of ranges in the sets that only grow. Each transaction adds one.
const maxRanges = 128

// extend is like add, and forgets the first ranges of a set that is full.
func (s *Ranges) extend(r Range) (added int64) {
	added = s.add(r)
	if len(*s) > maxRanges {
		*s = slices.Delete(*s, 0, maxRanges/2)
	}
	return added
}

// RangesOf returns the ranges of some offsets.
func RangesOf(offsets []int64) (all Ranges) {
	for _, offset := range offsets {
		all.add(Range{offset, offset + 1})
	}
	return all
}

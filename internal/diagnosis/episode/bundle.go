package episode

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
)

// Set are standstills of one group that share their sentences, in the order of their starts. All are open, or all have ended.
type Set []*Standstill

// Start returns the beginning of the first standstill.
func (set Set) Start() Moment { return set[0].Start() }

// Closing returns the stop whose end is the end of the set: that of a poison pill, or else one that a move has ended, or else the
// last one. The other partitions only go on with it.
func (set Set) Closing() *Episode {
	rank := func(s *Standstill) []bool {
		return []bool{!s.IsHeld(), s.IsPill, s.Last().Ending == OffsetMoved, s.Freed.IsZero()}
	}
	return slices.MaxFunc(set, func(a, b *Standstill) int {
		if c := slices.CompareFunc(rank(a), rank(b), compareBools); c != 0 {
			return c
		}
		return a.Last().End.Compare(b.Last().End)
	}).Last()
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// Stops returns the stops of all standstills.
func (set Set) Stops() []Episode {
	own := lists.Where(set, func(s *Standstill) bool { return !s.isLeftOver })
	return lists.Flat(own, func(s *Standstill) []Episode { return s.Stops })
}

// LeftOver returns the stops that Stops lacks, because a later set has them.
func (set Set) LeftOver() []Episode {
	others := lists.Where(set, func(s *Standstill) bool { return s.isLeftOver })
	return lists.Flat(others, func(s *Standstill) []Episode { return s.Stops })
}

// Pills returns the standstills at a poison pill.
func (set Set) Pills() Set { return lists.Where(set, func(s *Standstill) bool { return s.IsPill }) }

// Bundle puts the standstills of a group into sets. A standstill joins an earlier one that contains it and ends with it. Lead is
// the time by which the last commit of a partition can precede a failure of its consumer.
func Bundle(all []*Standstill, lead time.Duration) (sets []Set) {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b *Standstill) int { return a.Start().Compare(b.Start()) })
	for _, s := range all {
		i := len(sets) - 1
		for i >= 0 && !sets[i].admits(s, max(lead, together)) {
			i--
		}
		if i < 0 {
			sets = append(sets, Set{s})
			continue
		}
		sets[i] = append(sets[i], s)
	}
	return sets
}

// leadOver returns for how long a standstill had lasted when a later one began. An outage in that time does not count. If a move has
// led to the later one, it counts from the arrival of its record, provided that was at about the same time.
func (s *Standstill) leadOver(later *Standstill) time.Duration {
	lead := gap(s.Start(), later.Start())
	if e := later.First(); e.FollowsMove && lead <= 2*Restart {
		lead = min(lead, gap(s.Start(), e.arrival))
	}
	return lead - max(s.First().excused-later.First().excused, 0)
}

// admits reports whether each sentence about a set is also true of a standstill that begins no earlier.
func (set Set) admits(s *Standstill, lead time.Duration) bool {
	first := set[0]
	pill := lists.Find(set, func(o *Standstill) bool { return o.IsPill })
	switch {
	case s.IsOpen() != first.IsOpen():
		return false
	case s.IsPill && pill == nil && first.leadOver(s) > lead:
		return false // the record has arrived too late to explain the others
	case s.IsOpen():
		return s.First().Topic == first.First().Topic
	case s.First().Topic != first.First().Topic && !(s.IsDeserted() && first.IsDeserted()):
		return false
	case s.Start().Compare(first.end()) >= 0:
		return false
	case s.IsPill && pill != nil:
		return s.Last().Ending == pill.Last().Ending && gap(s.end(), pill.end()) <= together
	case s.IsPill, pill != nil:
		return gap(s.end(), first.end()) <= together
	}
	// Members return one after the other.
	return gap(s.end(), first.end()) <= max(together, first.Length()/4)
}

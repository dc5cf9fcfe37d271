package episode

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
)

// Standstill is the time for which a group has not read in a partition. It has one stop, or several if the offset was moved while
// the group had no members.
type Standstill struct {
	Stops []Episode
	// IsPill reports that the group has failed at a record of the first stop.
	IsPill bool
	// Freed is the time from which the partition has only waited for its turn, or zero.
	Freed time.Time

	// The fields below are for the two parts into which Cut divides a standstill.
	from, to   Moment
	isLeftOver bool // the later part has the stops
}

// First returns the stop with which the standstill begins.
func (s *Standstill) First() *Episode { return &s.Stops[0] }

// Last returns the stop with which the standstill ends.
func (s *Standstill) Last() *Episode { return &s.Stops[len(s.Stops)-1] }

// Start returns the beginning of the standstill.
func (s *Standstill) Start() Moment { return Later(s.from, s.First().Start) }

// End returns the end of the standstill, or zero while it is open.
func (s *Standstill) End() Moment { return cmp.Or(s.to, s.Last().End) }

// IsOpen reports whether the standstill has no end yet.
func (s *Standstill) IsOpen() bool { return s.End().IsZero() }

// Length returns the time of a standstill that has ended.
func (s *Standstill) Length() time.Duration { return s.End().Sub(s.Start()) }

// IsHeldBy reports whether a standstill has begun with another one, and has outlasted the move that has ended the other one. A
// consumer that fails in one partition usually stops in all, and it has to leave its group for the move.
func (s *Standstill) IsHeldBy(other *Standstill) bool {
	if s.IsPill || other.IsOpen() || other.Last().Ending != OffsetMoved || s.IsHeld() {
		return false
	}
	move := other.End()
	hasBegunBy := other.Start().Sub(s.Start()) <= together && s.Start().Compare(move) < 0
	return hasBegunBy && (s.IsOpen() || s.End().Sub(move) > precision)
}

// Restart is the time that members take to leave before a move, and to commit again after it.
const Restart = 2 * together

// IsRestartFor reports whether a standstill is only the time for which the members were stopped to move an offset at a moment.
func (s *Standstill) IsRestartFor(move Moment) bool {
	if s.IsOpen() || s.IsPill {
		return false
	}
	before, after := move.Sub(s.Start()), s.End().Sub(move)
	return -together < before && before < Restart && 0 <= after && after < Restart
}

// FollowsRepair reports whether a standstill begins with a move, in its own partition or in another one.
func (s *Standstill) FollowsRepair() bool { return s.First().FollowsMove || !s.from.IsZero() }

// IsHeld reports whether a standstill is the earlier part of one that Cut has divided.
func (s *Standstill) IsHeld() bool { return !s.to.IsZero() }

// Cut divides a standstill at a move in another partition. The later part is nil if it was only the restart.
func (s *Standstill) Cut(at Moment) (before, after *Standstill) {
	before, after = new(*s), new(*s)
	before.to, after.from = at, NotAfter(at.Time())
	if !after.IsOpen() && after.Length() < Restart {
		return before, nil
	}
	// A move in an outage can have changed the offset of this partition too.
	last := slices.IndexFunc(s.Stops, func(e Episode) bool { return e.IsOpen() || e.End.Sub(at) > precision })
	after.Stops = s.Stops[last:]
	before.Stops = s.Stops[:last+1]
	if before.Last().Start.Sub(at) > -precision {
		before.Stops = s.Stops[:max(last, 1)]
	}
	before.isLeftOver = len(before.Stops) > last
	return before, after
}

// IsDeserted reports whether the group had no members for most of a standstill that has ended. Members that have crashed are
// listed until their sessions end, and new ones take a while to commit, so a third of the time is enough.
func (s *Standstill) IsDeserted() bool {
	absent := lists.Total(s.Stops, func(e Episode) time.Duration { return e.Absent })
	return !s.IsPill && 3*absent > s.Length() && !s.IsHeld()
}

// IsWithin reports whether a standstill that has ended has begun no earlier than another one, which has outlasted it.
func (s *Standstill) IsWithin(other *Standstill) bool {
	return other.Start().Sub(s.Start()) <= together && (other.IsOpen() || other.End().Sub(s.End()) > together)
}

// Outlasts reports whether a standstill has gone on for longer after a move than a restart takes.
func (s *Standstill) Outlasts(move Moment) bool { return s.IsOpen() || s.End().Sub(move) >= Restart }

// Holds reports whether another standstill has begun no earlier than this one, and has ended with it or is open like it.
func (s *Standstill) Holds(other *Standstill) bool {
	return s.Start().Sub(other.Start()) <= together && s.IsOpen() == other.IsOpen() && (s.IsOpen() || gap(s.End(), other.End()) <= together)
}

// RelapsesInto reports whether the next stop of the partition has begun at once after the standstill.
func (s *Standstill) RelapsesInto(next *Episode) bool { return gap(s.End(), next.Start) <= together }

// IsContinuedBy reports whether the next stop of the partition belongs to the standstill. A move does not end an absence of the
// members, but it does end a stop at which they have failed.
func (s *Standstill) IsContinuedBy(next *Episode) bool {
	last := s.Last()
	if last.Ending != OffsetMoved || !next.FollowsMove || gap(last.End, next.Start) > together {
		return false
	}
	return last.EndsInOutage() && (s.IsDeserted() || len(s.Stops) > 1)
}

// end returns the moment from which the group could read the partition again. It is zero while the standstill is open.
func (s *Standstill) end() Moment {
	if !s.Freed.IsZero() && !s.IsOpen() && !s.IsHeld() && !s.IsPill {
		return At(s.Freed)
	}
	return s.End()
}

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

// admits reports whether each sentence about a set is also true of a standstill that begins no earlier.
func (set Set) admits(s *Standstill, lead time.Duration) bool {
	first := set[0]
	pill := lists.Find(set, func(o *Standstill) bool { return o.IsPill })
	switch {
	case s.IsOpen() != first.IsOpen():
		return false
	case s.IsPill && pill == nil && gap(first.Start(), s.Start()) > lead:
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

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
	// Pause is the part of its time that counts. It leaves out an open stop.
	Pause time.Duration
	// IsRestart reports that the repair of another partition explains it.
	IsRestart bool

	// The fields below are for the two parts into which cut divides a standstill.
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

// precedes reports whether a standstill has certainly begun before another one. Polls and histories date the stops of one failure with
// different precision.
func (s *Standstill) precedes(other *Standstill) bool {
	return time.Duration(other.Start().earliest-s.Start().likely) > together
}

// isHeldBy reports whether a standstill has begun with another one, and has outlasted the move that has ended the other one. A
// consumer that fails in one partition usually stops in all, and it has to leave its group for the move.
func (s *Standstill) isHeldBy(other *Standstill) bool {
	if s.IsPill || s.IsHeld() {
		return false
	}
	move := other.End()
	hasBegunBy := !s.precedes(other) && s.Start().Compare(move) < 0
	return hasBegunBy && (s.IsOpen() || s.End().Sub(move) > precision)
}

// Restart is the time that members take to leave before a move, and to commit again after it.
const Restart = 2 * together

// isRestartFor reports whether a standstill is only the time for which the members were stopped to move an offset at a moment.
func (s *Standstill) isRestartFor(move Moment) bool {
	if s.IsOpen() || s.IsPill {
		return false
	}
	before, after := move.Sub(s.Start()), s.End().Sub(move)
	return -together < before && before < Restart && 0 <= after && after < Restart
}

// IsRestartAfterMove reports whether a standstill is only the time that the members took to return after a move of its own offset.
func (s *Standstill) IsRestartAfterMove() bool {
	return s.First().FollowsMove && s.isRestartFor(s.Start())
}

// FollowsRepair reports whether a standstill begins with a move, in its own partition or in another one.
func (s *Standstill) FollowsRepair() bool { return s.First().FollowsMove || !s.from.IsZero() }

// IsHeld reports whether a standstill is the earlier part of one that cut has divided.
func (s *Standstill) IsHeld() bool { return !s.to.IsZero() }

// CutAtRepairs divides the standstills of a flow that outlast the repair of another partition, so that no two incidents tell the same
// time. repaired are those that a move has ended, and that deserve attention. Each standstill keeps its earlier part, and add gets
// the later one together with it.
func CutAtRepairs(all, repaired []*Standstill, add func(earlier, later *Standstill)) {
	slices.SortStableFunc(repaired, func(a, b *Standstill) int { return a.End().Compare(b.End()) })
	isRepaired := lists.Set(repaired)
	for i, stop := range repaired {
		if i > 0 && stop.End() == repaired[i-1].End() {
			continue // one move has repaired several partitions
		}
		for _, v := range all {
			v.IsRestart = v.IsRestart || !isRepaired[v] && v.isRestartFor(stop.End())
			staysWith := func(pill *Standstill) bool { return pill.IsPill && pill.outlasts(stop.End()) && pill.holds(v) }
			if v.IsRestart || !v.isHeldBy(stop) || slices.ContainsFunc(all, staysWith) {
				continue
			}
			before, after := v.cut(stop.End())
			if after != nil {
				all = append(all, after)
				add(v, after)
			}
			*v = *before
		}
	}
}

// cut divides a standstill at a move in another partition. The later part is nil if it was only the restart.
func (s *Standstill) cut(at Moment) (before, after *Standstill) {
	before, after = new(*s), new(*s)
	before.to, after.from = at, NotAfter(at.Time())
	after.Pause = max(s.Pause-before.Length(), 0)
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
	absent := lists.Total(s.Stops, func(e Episode) time.Duration { return e.vacant })
	return !s.IsPill && 3*absent > s.Length() && !s.IsHeld()
}

// IsWithin reports whether a standstill that has ended has begun no earlier than another one, which has outlasted it.
func (s *Standstill) IsWithin(other *Standstill) bool {
	return !s.precedes(other) && (other.IsOpen() || other.End().Sub(s.End()) > together)
}

// Contains reports whether another standstill that has ended has begun no earlier than this one, and has ended no later.
func (s *Standstill) Contains(other *Standstill) bool {
	return !other.precedes(s) && (s.IsOpen() || !s.endsBefore(other))
}

// outlasts reports whether a standstill has gone on for longer after a move than a restart takes.
func (s *Standstill) outlasts(move Moment) bool { return s.IsOpen() || s.End().Sub(move) >= Restart }

// holds reports whether another standstill has begun no earlier than this one, and has lasted up to its end.
func (s *Standstill) holds(other *Standstill) bool {
	return !other.precedes(s) && (other.IsOpen() || !s.IsOpen() && !other.endsBefore(s))
}

// endsBefore reports whether a standstill has certainly ended before another one that has ended.
func (s *Standstill) endsBefore(other *Standstill) bool {
	return time.Duration(other.End().earliest-s.End().latest) > together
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

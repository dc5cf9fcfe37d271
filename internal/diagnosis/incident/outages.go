package incident

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// This file lets the offset of a group set the time of its stops, whatever its members do before, between and after them.

// standstill records when the offsets of a finding stood still and when they resumed.
type standstill struct {
	stood        time.Time // when the offsets were last seen to stand still; zero if they were not
	standsNow    bool      // the round that is being added has seen the offsets stand still
	isAwaited    bool      // the next round can have the commit
	resumed      time.Time // the commit after the standstill, or zero
	hasRecovered bool      // a round after that commit has had only a notice
}

func (s *standstill) update(f *finding.Finding) {
	if f.Flow.IsStanding {
		*s = standstill{stood: f.Last, standsNow: true, isAwaited: true}
		return
	}
	s.hasRecovered = s.hasRecovered || !s.stood.IsZero() && f.Severity == finding.Notice
}

// followOffsets ends a stop of the history at the commit that has followed it, whatever backlog is left. That commit can
// be one that only the present has seen.
func (e *episode) followOffsets(r *Round) {
	if !e.isReplayed || !e.Flow.IsStanding || !e.repairedAt.IsZero() {
		return
	}
	// Any later round could take the end of the next outage for the end of this outage.
	if e.isAwaited && !e.standsNow {
		at := resumedAt(r.Pass, e.Finding)
		if at.After(e.stood) {
			e.resumed = at
		}
		e.isAwaited = e.resumed.IsZero() && e.isOpen
	}
	e.standsNow = false
	if !e.resumed.IsZero() {
		e.Last = e.resumed
		e.hasEnded = true
	}
}

// wasMereDoubt reports whether a replay has dropped a notice about a pause that still goes on. The pause is usual then,
// and the round is not its end.
func (e *episode) wasMereDoubt(r *Round) bool {
	isDoubt := e.isOpen && e.Flow.IsStanding && e.Severity == finding.Notice && e.resumed.IsZero()
	if !isDoubt || !r.IsReplay || r.Pass == nil {
		return false
	}
	hasMoved := func(u *model.Cursor) bool { return u.Flow.LastMove().After(e.stood) }
	isStill := func(s *signs.Standing) bool { return s.Lag > 0 && !slices.ContainsFunc(s.Cursors, hasMoved) }
	return slices.ContainsFunc(flowsOf(r.Pass, e.Finding), isStill)
}

// endWithStop ends the rejoining that has led to a stop in a watch, once the group has committed after its last turn. Its
// rule waits for another turn, and would make the next outage a part of this incident.
func (e *episode) endWithStop(all []*episode, r *Round) {
	if e.isReplayed || !e.isRejoining() || e.Parent != nil {
		return
	}
	effects := lists.Where(all, func(o *episode) bool { return o.Parent == e.Finding && o.Severity > finding.Notice })
	e.hadStop = e.hadStop || e.isBesideStop(effects)
	if e.hadStop && len(effects) == 0 && resumedAt(r.Pass, e.Finding).After(e.Last) {
		e.triage = e.triage.OverAt(e.Last)
		e.IsOver = true
		e.hasEnded = true
	}
}

// resumedAt returns when the group of a finding has last committed after a standstill, or zero. The pass may be nil.
func resumedAt(q *check.Pass, f *finding.Finding) (last time.Time) {
	if q == nil {
		return last
	}
	for _, s := range flowsOf(q, f) {
		for _, u := range s.Cursors {
			last = model.Later(last, u.Flow.Resumed())
		}
	}
	return last
}

// stillStands reports whether the group of a finding has not moved since. The pass may be nil.
func stillStands(q *check.Pass, f *finding.Finding) bool {
	stands := func(s *signs.Standing) bool { return s.IsStanding() && !s.Since.After(f.Last) }
	return q != nil && slices.ContainsFunc(flowsOf(q, f), stands)
}

// isOutage reports whether a finding is a serious stop that the judge has dated.
func (e *episode) isOutage() bool { return isStop(e.Finding) && e.Flow.IsState }

func (e *episode) isRejoining() bool { return slices.Contains(rejoinings, e.Rule) }

// isBesideStop reports whether a finding is the rejoining of a group that has a stop among the findings of an incident.
func (e *episode) isBesideStop(in []*episode) bool {
	isItsStop := func(o *episode) bool { return o.isOutage() && o.Subject.Group == e.Subject.Group }
	return e.isRejoining() && slices.ContainsFunc(in, isItsStop)
}

// separateOutages removes the links between the stops of a history and the rejoining that is more than a part of a stop.
// Link then adds the rejoining to the stop in which it lies, if there is one.
func separateOutages(all []*episode) {
	stops := lists.Where(all, func(e *episode) bool { return e.isOutage() && e.isReplayed })
	for _, loop := range lists.Where(all, (*episode).isRejoining) {
		effects := lists.Where(stops, func(stop *episode) bool { return stop.Parent == loop.Finding })
		for _, stop := range effects {
			isOther := func(o *episode) bool { return o.Last.Before(stop.First) || o.First.After(stop.Last) }
			isOutlasted := stop.isOver() && loop.Last.Sub(stop.Last) > recoveryTime
			// A record at the offset explains the rejoining, and not the other way round.
			if stop.NamesCause || isOutlasted || slices.ContainsFunc(effects, isOther) {
				stop.Parent = nil
			}
		}
		cause := lists.Find(stops, func(stop *episode) bool { return loop.Parent == stop.Finding })
		if cause != nil && !loop.accompanies(cause) {
			loop.Parent = nil
		}
	}
}

package consumerlag

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// Judge returns the state of a flow. It changes neither argument.
func Judge(f *Flow, p *Present, tolerance Tolerance) Standing {
	j := newJudge(f, p, tolerance)
	s := j.state()
	if s.State == KeepsUp && p.IsPartial {
		s.State, s.Lacks = NotKnown, LacksOffsets
	} else if s.State == KeepsUp && p.IsUndated {
		s.State, s.Lacks = NotKnown, LacksAges
	}
	s.AtLeast = s.AtLeast || j.mayOweOlder()
	if j.lacksCommit(&s) {
		return j.withoutCommit()
	}
	if tolerance.Basis == ByUser && !s.IsGone() {
		s.IsOverdue = max(s.Wait, j.habits.pauses.usual) > tolerance.Wait // the usual pause counts, or the result would depend on the moment
	}

	return s
}

// judge has the evidence about a flow. Only its constructor changes it: a question about a state returns a copy of the
// figures with that state, and whether it applies.
type judge struct {
	*Flow
	*Present
	Standing // the figures of the present, without a state
	habits   Habits
	starts   []episode.Moment // of the stop of each head
	isAtPill bool             // any head is, which shows a cause of the reader's own
	patience time.Duration    // the pause that is a stop if nothing shows the rhythm
}

func newJudge(f *Flow, p *Present, tolerance Tolerance) *judge {
	j := &judge{Flow: f, Present: p, habits: f.Habits(), patience: patienceOf(tolerance)}
	j.Tolerance = tolerance
	if !p.GoesOn {
		j.Tolerance = tolerance.within(span{min(f.first, p.Start.UnixNano()), p.Now.UnixNano()}.length())
	}

	if p.Hindsight != nil {
		// A single long pause is no habit in hindsight either. The rest of the history can show that it was not the first of a job.
		once := min(j.habits.pauses.once, p.Hindsight.pauses.once)
		if p.Hindsight.pauses.isTwice {
			once = 0
		}
		j.habits = *p.Hindsight
		j.habits.pauses.once = once
	}
	if j.differsFromPause(j.habits.pauses.once) {
		j.habits.pauses.once = 0
	}
	j.Usual, j.HasHabit = j.habits.pauses.usual, j.habits.pauses.isKnown
	j.Limit = j.limit(j.habits.pauses, p.IsVisit)
	j.isAtPill = slices.ContainsFunc(p.Heads, func(h Head) bool { return h.IsAtPill })
	j.measure()
	for i, h := range p.Heads {
		// Each start is a try, and a poison pill is no habit, so no rhythm excuses these pauses.
		if h.IsHalted || p.Now.Add(-j.Pauses[i]).Before(h.Retried) || h.IsAtPill && j.HasHabit && j.Usual < j.Tolerance.Wait {
			j.Limit = min(j.Limit, j.Tolerance.Wait)
		}
	}
	j.Peak = f.peakOf(p)
	return j
}

// state asks the questions in their order.
func (j *judge) state() Standing {
	if s, ok := j.gone(); ok {
		return s
	}
	if s, ok := j.stopped(); ok {
		return s
	}
	if s, ok := j.refused(); ok {
		return s
	}
	isHeldUp := slices.ContainsFunc(j.Heads, func(h Head) bool { return h.IsHeldUp })
	if isHeldUp {
		if s, ok := j.earlierDecline((*Track).risingBacklog); ok {
			return s
		}
	}
	if j.IsOld {
		return j.lacking(LacksOffsets)
	}
	if isHeldUp {
		return j.lacking(LacksCluster)
	}
	if j.Lag == 0 {
		return j.in(KeepsUp, time.Time{})
	}
	s, hasTrend := j.trend()
	if earlier, ok := j.earlierDecline((*Track).rewoundBacklog); ok && s.State != CatchesUp && j.Wait > Strict {
		return earlier
	}
	if s.State == NotKnown {
		if earlier, ok := j.earlierDecline((*Track).interruptedBacklog); ok {
			return earlier
		}
	}
	if hasTrend {
		return s
	}
	if s, ok := j.unusualPause(); ok {
		return s
	}
	return j.withoutTrend()
}

// in returns a copy of the judge's Standing with a state and its onset.
func (j *judge) in(state State, since time.Time) Standing {
	s := j.Standing
	s.State, s.Since = state, episode.Time{Time: since}
	return s
}

// lacking returns the figures of a flow whose state is not known.
func (j *judge) lacking(lack Lack) Standing {
	s := j.Standing
	s.State = NotKnown
	s.Lacks = lack
	return s
}

// mayOweOlder reports whether a partition without an offset can have records that have waited longer than is known. A reader
// that works off records from before its own beginning will read the older records too.
func (j *judge) mayOweOlder() bool {
	readsOlder := j.HasReader && j.Now.Add(-j.Wait).Before(j.First().Add(-Default))
	return slices.ContainsFunc(j.Heads, func(h Head) bool { return h.MayOweOlder || readsOlder && h.Oldest > j.Wait+Strict })
}

// lacksCommit reports whether only a commit could show what the reader does with a partition that has no commit.
func (j *judge) lacksCommit(s *Standing) bool {
	switch {
	case s.IsGone(), s.Lacks == LacksCluster, j.IsNamed && s.State == Stopped:
		return false
	case j.NeverCommits:
		return j.hasOlder() || j.Lag > 0
	case j.HasReader, j.HasMoved():
		return false // a reader that is at work has had the time to read the older records
	}
	return s.State == KeepsUp && j.hasOlder()
}

// withoutCommit returns the figures of a flow that lacks a commit, which is what its habits and its onset would be from.
func (j *judge) withoutCommit() Standing {
	s := j.lacking(LacksCommit)
	s.Since, s.Usual, s.HasHabit = episode.Time{}, 0, false
	s.AtLeast = s.AtLeast || j.hasOlder()
	return s
}

// patienceOf returns the pause that is a stop while the rhythm of a flow is unknown.
func patienceOf(t Tolerance) time.Duration {
	if t.Basis == ByUser {
		return t.Wait
	}
	return Patience * t.Wait
}

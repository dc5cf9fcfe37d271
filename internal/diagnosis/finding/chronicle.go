package finding

import (
	"cmp"
	"slices"
	"time"
)

// Chronicle collects the findings of all rounds of a replay. Unlike a Tracker, it keeps those that have ended, each in
// its worst form. The zero value has none.
type Chronicle struct {
	all    []*episode
	latest map[part]*episode
	rounds int
}

// episode is a finding from its first to its last evidence.
type episode struct {
	Finding
	cause *episode  // the first finding of its incident, or nil
	round int       // the last one that had it
	state State     // in that round
	other time.Time // since when rounds have explained it by another rule; zero if the last one has not
}

// Add adds the findings of a round.
func (c *Chronicle) Add(all []Finding) {
	if c.rounds++; c.latest == nil {
		c.latest = map[part]*episode{}
	}
	var head *episode
	for i := range all {
		f := &all[i]
		e := c.episodeOf(f)
		e.round, e.state = c.rounds, f.Triage.State
		isTaken := e.update(f)
		if f.EffectOf == "" {
			head = e
		} else if isTaken && head.root() != e.root() {
			e.cause, e.EffectOf = head, f.EffectOf
		}
	}
}

// episodeOf returns the episode that a finding continues, or a new one.
func (c *Chronicle) episodeOf(f *Finding) (e *episode) {
	for _, p := range partsOf(f) {
		old := c.latest[p]
		if old == nil || old.round == c.rounds {
			continue
		}
		isSample := f.First.Equal(f.Last) && f.Offsets == nil // of a state, whose beginning the rule does not report
		if !f.First.After(old.Last) || isSample && old.round == c.rounds-1 {
			e = old
		}
	}
	if e == nil {
		e = &episode{Finding: *f}
		e.EffectOf, c.all = "", append(c.all, e)
	}
	for _, p := range partsOf(f) {
		c.latest[p] = e
	}
	return e
}

// update extends an episode to a later form of its finding, and reports whether it has taken its text.
func (e *episode) update(f *Finding) (isTaken bool) {
	old := e.Finding
	isAsLarge := f.Extent.Partitions >= e.Extent.Partitions && f.Records >= e.Records
	if a, b := f.Extent.Backlog, e.Extent.Backlog; a != nil && b != nil && f.Kind == Harm {
		isAsLarge = isAsLarge && 2*a.Lag >= b.Lag
	}
	if f.Rule == e.Rule {
		e.other = time.Time{}
	} else { // the explanation stays that has held for longer
		e.other = cmp.Or(e.other, f.Last)
		isAsLarge = f.Last.Sub(e.other) > e.other.Sub(e.First)
	}
	if isTaken = f.Severity > e.Severity || f.Severity == e.Severity && isAsLarge; isTaken {
		e.Finding = *f
		e.EffectOf = old.EffectOf
	}
	e.First = old.First // the model blurs old times
	e.Last = slices.MaxFunc([]time.Time{old.Last, f.Last}, time.Time.Compare)
	return isTaken
}

func (e *episode) root() *episode {
	for e.cause != nil {
		e = e.cause
	}
	return e
}

// Incidents returns each cause with its effects. The state of a finding is Over unless the last round has another one.
func (c *Chronicle) Incidents() (all [][]Finding) {
	index := map[*episode]int{}
	for _, e := range c.all {
		if e.Triage.State != Usual {
			e.Triage.State = Over
		}
		if e.round == c.rounds && e.state != Usual {
			e.Triage.State = e.state
		}
		if e.cause == nil {
			index[e], all = len(all), append(all, []Finding{e.Finding})
		}
	}
	for _, e := range c.all {
		if i := index[e.root()]; e.cause != nil {
			all[i] = append(all[i], e.Finding)
		}
	}
	return all
}

// IsLike reports whether two findings have the same rule or are states of flows, and are at least in part about the same.
func (f *Finding) IsLike(other *Finding) bool {
	return f.family() == other.family() && slices.ContainsFunc(partsOf(f), func(p part) bool { return slices.Contains(partsOf(other), p) })
}

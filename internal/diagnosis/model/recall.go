package model

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/traffic"
)

// recalledTime is the age up to which past events are a part of the present.
const recalledTime = 15 * time.Minute

// Recall gives a group what a replay of its history up to now has shown.
func (c *Cluster) Recall(replay *Cluster, past *traffic.GroupHistory) {
	g, old := c.Group(past.Name), replay.Group(past.Name)
	if g == nil {
		return
	}
	if g.Status.Empty.IsOngoing() && old.Status.Empty.IsOngoing() {
		at := past.LastTurnover() // the replay has no times from before a gap
		isUsed := func(u *traffic.CommitHistory) bool { return u.Last-at > shutdownRace.Milliseconds() }
		if !slices.ContainsFunc(past.Cursors, isUsed) {
			g.Status.Emptied = time.UnixMilli(at)
		}
	}
	g.Status.Former = formerWork(old, past)
	g.Status.Former.until = replay.Now
	recallTimeouts(g, old)
	c.recallMembers(g, old)
	c.recallFinishes(g, past)
	tracks := map[*consumerlag.Track]*consumerlag.Track{}
	for _, o := range replay.cursors.Values() {
		u := c.cursors.Peek(cursorKey{group: g, partition: c.partitions.Peek(o.Partition.Place)})
		if u != nil && o.Committed.Known() {
			c.recallCursor(u, o)
			tracks[u.Track] = o.Track
		}
	}
	for key, past := range replay.flows {
		key.group = g
		if f := c.flows[key]; f != nil {
			f.recall(past, tracks)
		}
	}
}

// FormerWork is what a group has read according to its history.
type FormerWork struct {
	changed  time.Time // the members, for the last time
	joins    []time.Time
	topics   []string
	assigned map[string][]Place // to the id of each member, by the last complete rebalance
	stored   map[Place]int64    // the time of the last commit, in milliseconds
	tenures  []traffic.Tenure

	until time.Time // the end of the history
}

func formerWork(old *Group, past *traffic.GroupHistory) *FormerWork {
	w := &FormerWork{assigned: map[string][]Place{}, stored: map[Place]int64{}, tenures: past.Tenures()}
	if n := len(past.Changes); n > 0 {
		w.changed = time.UnixMilli(past.Changes[n-1].At)
	}
	known := map[string]bool{}
	for i, change := range past.Changes {
		for _, m := range change.Members {
			if i > 0 && !known[m.ID] && m.Host != "" {
				w.joins = append(w.joins, time.UnixMilli(change.At))
			}
			known[m.ID] = true
		}
	}
	for id, m := range old.members {
		w.assigned[id] = m.Assigned.V
	}
	for _, u := range past.Cursors {
		w.stored[places.Of(u.Topic, u.Partition)] = u.Last
		w.topics = lists.AppendNew(w.topics, u.Topic)
	}
	return w
}

// IsRecalledAt reports whether the history of a group reaches up to a time.
func (g *Group) IsRecalledAt(at time.Time) bool {
	return g.Status.Former != nil && !g.Status.Former.until.Before(at)
}

// LastChange returns when the members of a group last changed, if its history has that.
func (g *Group) LastChange() (at time.Time, ok bool) {
	if g.Status.Former == nil {
		return at, false
	}
	return g.Status.Former.changed, !g.Status.Former.changed.IsZero()
}

// Joins returns the times at which members have joined a group, in no order. Its history goes back further than its members.
func (g *Group) Joins() (all []time.Time) {
	if g.Status.Former != nil {
		all = slices.Clone(g.Status.Former.joins)
	}
	for _, m := range slices.Concat(g.Former, g.Members()) {
		if m.Joined.Known() {
			all = append(all, m.Joined.At)
		}
	}
	return all
}

// HasCommitted reports whether the history of a group has offsets for a topic.
func (g *Group) HasCommitted(topic string) bool {
	return g.Status.Former != nil && slices.Contains(g.Status.Former.topics, topic)
}

// LastCommit returns the time of the last commit for a partition in the history of a group, or zero if that has none.
func (g *Group) LastCommit(p Place) time.Time {
	if w := g.Status.Former; w != nil && w.stored[p] > 0 {
		return time.UnixMilli(w.stored[p])
	}
	return time.Time{}
}

// Tenures returns where a group has begun or ended, according to its history.
func (g *Group) Tenures() []traffic.Tenure {
	if g.Status.Former == nil {
		return nil
	}
	return g.Status.Former.tenures
}

// LastAssigned returns the partitions of a member, which a classic coordinator does not describe during a rebalance.
func (g *Group) LastAssigned(m *Member) []Place {
	if m.Assigned.Known() || g.Status.Former == nil {
		return m.Assigned.V
	}
	return g.Status.Former.assigned[m.ID]
}

func (c *Cluster) recallCursor(u, old *Cursor) {
	if old.Committed.V == u.Committed.V && old.Moved.Before(u.Moved) {
		u.Moved = old.Moved
	}
	c.recallSamples(u, old)
	old.retainLeaps(c.Now.Add(-recalledTime))
	if len(old.Leaps) > 0 {
		isRecalled := func(x Leap) bool {
			return slices.ContainsFunc(old.Leaps, func(o Leap) bool { return o.Kind == x.Kind && o.To == x.To })
		}
		j := own(c, &u.Jumps)
		j.Leaps = append(old.Leaps, slices.DeleteFunc(j.Leaps, isRecalled)...)
	}
}

// recallTimeouts gives the members of a group their timeouts, which no description has.
func recallTimeouts(g, old *Group) {
	for _, m := range slices.Concat(g.Former, g.Members()) {
		if o := old.members[m.ID]; o != nil {
			m.Poll, m.Session = o.Poll, o.Session
		}
	}
}

// recallMembers replaces the former members and the rebalances of a group, if its history has at least as many.
func (c *Cluster) recallMembers(g, old *Group) {
	old.retainTurnover(c.Now.Add(-recalledTime))
	if len(old.Former) < max(len(g.Former), 1) {
		return
	}
	// Classic coordinators write a change when its rebalance ends, so the rounds can be ahead.
	gone := slices.DeleteFunc(g.Former, func(m *Member) bool { return old.members[m.ID] == nil })
	g.Former = slices.DeleteFunc(old.Former, func(m *Member) bool { return g.members[m.ID] != nil })
	g.Former, g.Rebalances, g.Status.lineages = append(g.Former, gone...), old.Rebalances, old.Status.lineages
	g.retainTurnover(time.Time{})
	for _, m := range append(gone, g.Members()...) {
		if o := old.members[m.ID]; o != nil {
			m.Joined, m.Lineage, m.isHeir, m.hasHeir = o.Joined, o.Lineage, o.isHeir, false
			continue
		}
		g.Status.lineages++
		m.Lineage, m.Joined = g.Status.lineages, cmp.Or(m.Joined, m.Heard)
		g.findPredecessor(m)
	}
}

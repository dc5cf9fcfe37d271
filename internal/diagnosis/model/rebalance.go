package model

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/base/bounded"
)

// ChangeKind is what a member did.
type ChangeKind int

// The kinds of changes.
const (
	Joined   ChangeKind = iota + 1
	Left                // it said so
	Expired             // the coordinator removed it while its process ran
	Vanished            // it stopped without saying so
	Replaced            // by another member with its instance id
	Rejoined            // it asked for a rebalance
	Unlisted            // the coordinator no longer reports it, for any reason
)

// Change is a reason for a rebalance.
type Change struct {
	Kind   ChangeKind
	Member *Member
	Reason string // that the member gave
}

// Rebalance is a new generation or epoch of a group.
type Rebalance struct {
	Seen
	Generation int64 // 0 if unknown
	Changes    bounded.History[Change]
	// Pause is from the first member that joined to the last that got its partitions.
	Pause      Period
	Moved      bounded.History[Move]
	MovedCount int
	// First and Last are the members that joined first and last, at these times.
	First, Last Value[*Member]
	// IsEmpty reports that the description after it lists no members.
	IsEmpty bool
}

// Move is a partition that another member has got.
type Move struct {
	Place
	From, To *Member
}

// rebalance begins a rebalance if an exchange shows one. It returns the rebalance of a
// generation, with the pending changes, or nil if the traffic began with that generation.
func (g *Group) rebalance(x *exchange, generation int64) *Rebalance {
	if x.Rebalance {
		r := &Rebalance{Seen: x.Seen, Generation: generation, Pause: Period{x.Seen.At, x.Seen.At}}
		g.prolong(r, x.Event.At)
		bounded.Append(&g.Rebalances, g.budget, kindRebalances, r)
		g.RebalanceCount++
		g.FirstRebalance = cmp.Or(g.FirstRebalance, x.Seen)
	}
	r := g.latest(generation)
	if r != nil {
		for _, change := range g.pending {
			bounded.Append(&r.Changes, g.budget, kindChanges, change)
		}
	}
	g.pending = nil
	return r
}

// change adds a reason for the next rebalance.
func (g *Group) change(c Change) { bounded.Append(&g.pending, g.budget, kindChanges, c) }

// prolong extends the pause of a rebalance, which may be nil, to a time.
func (g *Group) prolong(r *Rebalance, at time.Time) {
	if r == nil {
		return
	}
	before := r.Pause.Length(at)
	widen(&r.Pause.From, &r.Pause.To, at)
	g.Paused += r.Pause.Length(at) - before
}

// joins adds the request of a member to a rebalance, which may be nil.
func (r *Rebalance) joins(m *Member, s Seen) {
	if r == nil {
		return
	}
	if !r.First.Known() || s.At.Before(r.First.At) {
		r.First = Value[*Member]{m, s}
	}
	if !s.At.Before(r.Last.At) {
		r.Last = Value[*Member]{m, s}
	}
}

// latest returns the last rebalance if it has a generation, or else nil.
func (g *Group) latest(generation int64) *Rebalance {
	if r := g.Rebalances.Last(); r != nil && r.Generation == generation {
		return r
	}
	return nil
}

// assign sets the partitions of a member in a rebalance, which may be nil.
func (c *Cluster) assign(g *Group, m *Member, places []Place, s Seen, r *Rebalance) {
	m.Assigned = Value[[]Place]{places, s}
	if len(places)+len(m.Tasks.Standby) > 0 {
		m.empty = time.Time{}
	} else if m.empty.IsZero() {
		m.empty = s.At
	}
	g.prolong(r, s.At)
	c.budget.Charge(len(places) * bounded.SizeOf[Place]())
	if g.Protocol == ShareProtocol { // its members share partitions, and have no offsets
		return
	}
	for _, place := range places {
		u := c.cursor(cursorKey{group: g, partition: c.partition(place.Topic, place.Index)})
		if r != nil && u.Owner != nil && !m.continues(u.Owner) {
			r.MovedCount++
			bounded.Append(&r.Moved, c.budget, kindMoves, Move{place, u.Owner, m})
		}
		u.Owner = m
	}
}

// continues reports whether a member is another one, or the same program after it has joined again.
func (m *Member) continues(other *Member) bool {
	isSameProgram := m.Client != nil && m.Client == other.Client && !m.Twin
	return m == other || isSameProgram && other.Left.Known()
}

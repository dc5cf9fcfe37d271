package model

import (
	"time"

	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/diagnosis/flow"
)

// Handover is the move of a partition from one member to another.
type Handover struct {
	From *Member
	At   time.Time // when the next member was first seen with the partition
}

// Until returns the latest time at which the former member can have had the partition.
func (h *Handover) Until() time.Time {
	if h.From.Left.Known() {
		return Earlier(h.At, h.From.Left.At)
	}
	return h.At
}

// handOver makes a described member the owner of a cursor.
func (c *Cluster) handOver(u *Cursor, m *Member, at time.Time) {
	former := u.lastOwner
	u.Owner = m
	u.lastOwner = m
	if former == nil || former == m {
		return
	}
	if h := u.Handover; h != nil && !u.Moved.After(h.At) && at.Sub(h.At) < flow.Strict {
		return // the partition has only passed through the former member, which had no time to commit
	}
	u.Handover = &Handover{From: former, At: at}
	c.budget.Charge(bounded.SizeOf[Handover]())
}

// Takeover is the first commit of a new member in a partition.
type Takeover struct {
	Topic             string
	Joined, Committed time.Time
	Before            time.Time // the commit before it; zero if that is unknown
}

// noteTakeover keeps a commit in a history if it is the first one since the owner of its cursor has joined.
func (u *Cursor) noteTakeover(at time.Time) {
	m, s := u.Owner, &u.Group.Status
	if m != nil && m.Joined.Known() && !u.Commits.Last.After(m.Joined.At) {
		s.takeovers = append(s.takeovers, Takeover{u.Partition.Topic, m.Joined.At, at, u.Commits.Last})
	}
}

// TakeoversAt returns the takeovers of a group that can have been at a time. Rounds only show the last commit of each cursor, so
// some cursors stand in for them unless the history reaches that far.
func (g *Group) TakeoversAt(at time.Time, cursors []*Cursor) (all []Takeover) {
	if w := g.Status.Former; w != nil && !at.After(w.until) {
		return w.takeovers
	}
	for _, u := range cursors {
		if m := u.Owner; m != nil && m.Joined.Known() && !u.Commits.Last.Before(m.Joined.At) {
			all = append(all, Takeover{Topic: u.Partition.Topic, Joined: m.Joined.At, Committed: u.Commits.Last})
		}
	}
	return all
}

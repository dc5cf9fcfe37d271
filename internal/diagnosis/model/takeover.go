package model

import "time"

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

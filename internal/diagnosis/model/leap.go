package model

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/diagnosis/flow"
)

// Leap is a change of a committed offset in an Asked cluster that reading does not explain.
type Leap struct {
	Seen
	From, To int64
	IsSet    bool // by a tool, while the group had no members; only a history shows that
	Kind     LeapKind
	Since    time.Time // when the state began that has led to it; zero for Recommitted
	// IsPolled reports that From and To are from two rounds, so that the commits between them are unknown.
	IsPolled bool
	// InHandover reports that a rebalance has just ended, so that two owners can have committed.
	InHandover bool
	// IsLate reports that To was a recent offset, and that the next commit has undone it. Only a history shows that.
	IsLate bool
	// Stood is for how long members had stayed at From although a record waited there. Only a history shows that.
	Stood time.Duration
	// Vacated is when the last member had left, if IsSet holds. The leaps with the same time are one move of a group.
	Vacated time.Time
	// WasAway reports that the group had no members for most of the time before an Outrun or Recreated.
	WasAway bool
	// Absence is the longest time without members before an Outrun, if that has exceeded the Retention of its topic.
	Absence, Retention time.Duration
	// Spared is the number of offsets that a tool has passed, but that the group has read at another time or still has ahead.
	// If IsBound holds, there can be more.
	Spared  int64
	IsBound bool
}

// Skipped returns the number of offsets that a leap has kept from its group, or the most that it can have.
func (x Leap) Skipped() int64 { return max(x.To-x.From-x.Spared, 0) }

// LeapKind is what has moved a group.
type LeapKind uint8

// The kinds, with the meaning of From and To. All but the first one remember a state that has healed.
const (
	Recommitted LeapKind = iota // two commits
	Overtaken                   // the end of the log, and a commit beyond it that the log has reached since
	Purged                      // a commit, and the start of the log that has passed it during an absence of the group
	Erased                      // a commit that was deleted, and the end of the log at that time
	Outrun                      // a commit, and the end of the offsets after it that seem to have been deleted before the next one
	Recreated                   // both are the last commit in a topic that was deleted
)

// followBounds notes an offset that a round has found outside of its log. It becomes a Leap when it is inside again,
// unless it has gone back, or a Reset shows the same.
func (c *Cluster) followBounds(u *Cursor, began time.Time) {
	p, s := u.Partition, u.Committed.Seen
	offset, ok := u.Offset()
	if !ok || s.IsOld(began) || u.Group.Protocol == ShareProtocol {
		return
	}
	x := u.outside
	switch {
	case u.Excess() > 0:
		if x == nil || x.To != offset {
			own(c, &u.Jumps).outside = &Leap{Kind: Overtaken, From: p.End.V, To: offset, Since: s.At}
		}
	case p.Start.V > offset+flow.Markers:
		if u.wasAway() && p.topic.Settings.Text("cleanup.policy") != "compact" {
			own(c, &u.Jumps).outside = &Leap{Kind: Purged, From: offset, To: p.Start.V, Since: s.At}
		}
	case x != nil:
		x.Seen, u.outside = s, nil
		if offset >= x.To && u.Reset.Last.Before(x.Since) && p.Replaced.Last.Before(x.Since) {
			c.AddLeap(u, *x)
		}
	}
}

// wasAway reports whether the group has been without members since its last commit. A consumer that keeps running can
// have fetched records before their deletion.
func (u *Cursor) wasAway() bool {
	empty := u.Group.Status.Empty
	if empty.IsOngoing() {
		return !u.Group.OnlyStores() && !empty.From.Before(u.Commits.Last)
	}
	return empty.To.After(u.Commits.Last)
}

// AddLeap adds a leap to a cursor.
func (c *Cluster) AddLeap(u *Cursor, x Leap) {
	bounded.Append(&own(c, &u.Jumps).Leaps, c.budget, kindChanges, x)
}

// leap adds a change of an offset if it is a Leap. It is also a Reset if the offset was outside of the log.
func (c *Cluster) leap(u *Cursor, x Leap, wasOutside bool) {
	if wasOutside && !x.IsSet {
		r := &own(c, &u.Jumps).Reset
		r.Add(x.Seen, 1)
		r.From, r.To, r.Checked = x.From, Value[int64]{x.To, x.Seen}, true
	}
	const handoverTime = 10 * time.Second
	if r := u.Group.Rebalances.Last(); r != nil && !x.IsSet {
		x.InHandover = x.At.Sub(r.Pause.To) <= handoverTime
	}
	if x.IsSet && x.Skipped() > 0 || x.To < x.From {
		c.AddLeap(u, x)
	}
}

// polledLeap is leap for the new offset in a round.
func (c *Cluster) polledLeap(u *Cursor, offset int64, s Seen) {
	before, ok := u.Offset()
	u.Group.Status.Emptied = time.Time{} // a member can have come and gone between two rounds
	if !ok || offset < 0 || u.Group.Protocol == ShareProtocol {
		return
	}
	wasBeyond := u.Excess() > 0 && offset < before
	// A consumer that keeps running can have fetched the records before their deletion.
	wasDeleted := u.Lost() > 0 && offset >= u.Partition.Start.V && !u.Group.Status.Empty.To.Before(u.Moved)
	c.leap(u, Leap{Seen: s, From: before, To: offset, IsPolled: true}, wasBeyond || wasDeleted)
}

// retainLeaps removes the leaps from before a time.
func (u *Cursor) retainLeaps(since time.Time) {
	if len(u.Leaps) > 0 {
		u.Leaps = slices.DeleteFunc(u.Leaps, func(x Leap) bool { return x.At.Before(since) })
	}
}

// OutsideSince returns the time of the round that has found the offset outside of its log, or the zero time.
func (u *Cursor) OutsideSince() time.Time {
	if u.outside == nil {
		return time.Time{}
	}
	return u.outside.Since
}

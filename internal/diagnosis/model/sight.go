package model

import (
	"time"

	"github.com/kscope/kscope/internal/traffic"
)

// sight stops the clocks of what the rounds of an Asked cluster cannot see. While a coordinator or a leader is away,
// groups cannot make progress either, so that time says nothing about them.
type sight struct {
	began, ended time.Time // of the last round
	// stood has the cursors that it has missed, with the time for which each had been seen to stand still.
	stood map[*Cursor]time.Duration
	// rebalanced has the same for groups that were not stable.
	rebalanced map[*Group]time.Duration
}

// IsOld reports whether something is known, but only from the time before a round.
func (s Seen) IsOld(began time.Time) bool { return s.Known() && s.At.Before(began) }

// followSight notes what a round has missed, and keeps its clocks stopped up to the round that has it again.
func (c *Cluster) followSight(r *traffic.Round) {
	last := c.sight
	c.sight = sight{r.Began, r.Ended, map[*Cursor]time.Duration{}, map[*Group]time.Duration{}}
	for _, g := range c.groups.Values() {
		s := &g.Status
		if length, ok := last.rebalanced[g]; ok && s.Rebalancing.IsOngoing() {
			s.Rebalancing.From = s.At.Add(-length)
		}
		if s.IsOld(r.Began) && s.Rebalancing.IsOngoing() {
			c.sight.rebalanced[g] = s.Rebalancing.Length(s.At)
		}
		if s.IsOld(r.Began) || g.Polled.IsOld(r.Began) {
			if !g.Missed.To.Equal(last.began) {
				g.Missed.From = last.ended
			}
			g.Missed.To = r.Began
		}
	}
	for _, u := range c.cursors.List() {
		length, wasMissed := last.stood[u]
		isMissed := u.Group.IsReturning(r.Began) || u.Partition.End.IsOld(r.Began)
		if !isMissed && !wasMissed {
			continue
		}
		if !wasMissed || u.Commits.Last.After(last.ended) {
			length = u.stoodAt(last.ended)
		}
		u.Moved = Later(u.Moved, u.Group.Polled.At.Add(-length))
		if u.Track != nil {
			u.Track.Excuse(last.ended, r.Ended)
		}
		if isMissed {
			c.sight.stood[u], u.missed = length, r.Ended.UnixNano()
		}
	}
}

// IsReturning reports whether a group is missed at a time, or can still suffer from that. Members that have given up
// their sessions join again, and the coordinator waits for their old ones, which are no longer than the outage was.
func (g *Group) IsReturning(t time.Time) bool {
	const longestSession = time.Minute // the default is 45 s
	return t.Sub(g.Missed.To) <= min(g.Missed.Length(t), longestSession)
}

// stoodAt returns for how long a cursor had not moved at a time although records waited.
func (u *Cursor) stoodAt(t time.Time) time.Duration {
	age, _ := u.Partition.Age(u.Committed.V, t)
	return max(min(age, t.Sub(u.Moved)), 0)
}

// OldSince returns the time of the lag if it is from before a round, and otherwise the zero time.
func (u *Cursor) OldSince(round time.Time) (at time.Time) {
	for _, s := range []Seen{u.Group.Polled, u.Partition.End.Seen} {
		if s.IsOld(round) {
			at, round = s.At, s.At
		}
	}
	return at
}

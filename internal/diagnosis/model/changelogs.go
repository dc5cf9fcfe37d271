package model

import (
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
)

// MayBeChangelogOf reports whether a topic can have the state of a group. Frameworks subscribe to such a topic to restore their
// state, and never commit it.
func (t *Topic) MayBeChangelogOf(g *Group) bool {
	return t.Settings.Lists("cleanup.policy", "compact") && strings.Contains(t.Name, g.Name)
}

// IsChangelog reports whether a cursor without an offset is in a changelog of its group, so that it has no lag.
func (u *Cursor) IsChangelog() bool {
	_, hasOffset := u.Offset()
	return !hasOffset && !u.FromStart && u.Group != nil && u.Partition.topic.MayBeChangelogOf(u.Group)
}

// lastInputs returns the last time at which each group has advanced in a topic, or has got a record that it can be working on.
func (c *Cluster) lastInputs() map[*Group]time.Time {
	all := map[*Group]time.Time{}
	for _, u := range c.Cursors() {
		if _, hasOffset := u.Offset(); !hasOffset {
			continue
		}
		last := u.Moved
		if lag, _ := u.Lag(); lag > consumerlag.Markers {
			last = Later(last, c.Now.Add(-u.Wait(c.Now).Duration))
		}
		all[u.Group] = Later(all[u.Group], last)
	}
	return all
}

// growsAfter reports whether a topic has got a record long after the last input of a group. It is then no changelog of that
// group, which only writes its state while its other topics advance.
func (c *Cluster) growsAfter(t *Topic, input time.Time) bool {
	var written time.Time
	if t.Newest != nil {
		written = t.Newest.V.Pace.Last
	}
	for i := range t.Partitions.V {
		p := c.partitions.Peek(places.Of(t.Name, int32(i)))
		if p == nil {
			continue
		}
		if age, hasArrived := p.Age(p.End.V-1, c.Now); hasArrived {
			written = Later(written, c.Now.Add(-age))
		}
	}
	return written.Sub(input) > consumerlag.Default
}

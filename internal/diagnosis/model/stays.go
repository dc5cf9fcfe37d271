package model

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/traffic"
)

// This file has the facts about a cursor that its episodes need besides its offsets.

// Stays implements episode.Members.
func (u *Cursor) Stays(from, to time.Time) (all []episode.Stay, ok bool) {
	g := u.Group
	if g == nil || g.OnlyStores() || !g.Status.Seen.Known() && len(g.members)+len(g.Former) == 0 {
		return nil, false
	}
	for _, m := range slices.Concat(g.Former, g.Members()) {
		s := episode.Stay{Name: m.Name(), Joined: u.momentOf(m.Joined), Left: u.momentOf(m.Left.Seen), Held: u.heldBy(m, from, to)}
		s.Owns = m == cmp.Or(u.Owner, u.lastOwner) || g.Protocol == ShareProtocol // any member of a share group can get any record
		all = append(all, s)
	}
	return all, true
}

// momentOf returns the time of a change of the members. A poll only shows that it has happened.
func (u *Cursor) momentOf(s Seen) episode.Moment {
	g := u.Group
	switch {
	case !s.Known():
		return episode.Moment{}
	case !g.OnlyDescribed(), g.IsRecalledAt(s.At):
		return episode.At(s.At)
	}
	return episode.NotAfter(s.At)
}

// heldBy returns for how much of a period a member has had the partition, as far as its last handover shows that.
func (u *Cursor) heldBy(m *Member, from, to time.Time) time.Duration {
	h := u.Handover
	from, to = Later(from, m.Joined.At), Earlier(to, m.Left.At)
	switch {
	case m == cmp.Or(u.Owner, u.lastOwner) && h != nil:
		from = Later(from, h.At)
	case h != nil && m == h.From:
		to = Earlier(to, h.At)
	case m != cmp.Or(u.Owner, u.lastOwner):
		return 0
	}
	return max(to.Sub(from), 0)
}

// mostSamples is the number of samples that a cursor keeps from its polls. A watch only needs that of the stop which has just ended.
const mostSamples = 4

// SampleAt returns the records around an offset at which the group has stood, or nil.
func (u *Cursor) SampleAt(offset int64) *traffic.Sample {
	b := u.Backlog()
	if b == nil || b.Offset != offset {
		return u.keptSample(offset)
	}
	if b.Sample != nil {
		return b.Sample
	}
	// An earlier sample holds for as long as the log has its record, unless a share group can have finished that.
	if s := u.keptSample(offset); s != nil && s.Offset >= max(b.First, u.Partition.Start.V) && s.Offset < u.Partition.End.V && !u.IsBound() {
		return s
	}
	return u.Partition.sampleOfOnly(offset)
}

func (u *Cursor) keptSample(offset int64) *traffic.Sample {
	all := u.samples
	if log := u.Partition.Recorded; log != nil {
		all = log.Stops
	}
	if i := slices.IndexFunc(all, func(s traffic.Stop) bool { return s.Offset == offset }); i >= 0 {
		return &all[i].Sample
	}
	return nil
}

// keepSample keeps the sample of an earlier backlog if this round lacks it. So a stop still has its cause after its end, and while
// its records cannot be read again.
func (c *Cluster) keepSample(u *Cursor, b *traffic.Backlog) {
	if b.Offset == u.Committed.V && u.backlog.isKnown() && u.backlog.Sample != nil {
		return
	}
	j := own(c, &u.Jumps)
	others := slices.DeleteFunc(j.samples, func(s traffic.Stop) bool { return s.Offset == b.Offset })
	j.samples = append(others[max(len(others)+1-mostSamples, 0):], traffic.Stop{Offset: b.Offset, Sample: *b.Sample})
}

// recallSamples adds the samples of the stops in a history.
func (c *Cluster) recallSamples(u, old *Cursor) {
	if log := old.Partition.Recorded; log != nil && len(log.Stops) > 0 {
		j := own(c, &u.Jumps)
		j.samples = slices.Concat(log.Stops, j.samples[max(len(j.samples)-mostSamples, 0):])
	}
}

// HasFlow reports whether the cluster follows the offsets of a group in a topic.
func (c *Cluster) HasFlow(group, topic string) bool {
	g := c.Group(group)
	return g != nil && c.flows[flowKey{group: g, topic: topic}] != nil
}

package model

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/traffic"
)

// Uncommitted returns cursors for the partitions that the groups of an Asked cluster should read, but have no offset for:
// the partitions of the topics that members subscribe to or have partitions of, and of the topics with other offsets. Their
// lag counts from the start of the log, but their tracks begin at the first record that the group was meant to read. Share
// groups have no such cursors, because brokers give them offsets. Cursors that are new since the last round have no track.
func (c *Cluster) Uncommitted() []*Cursor {
	all := c.findUncommitted()
	for _, u := range all {
		if old := c.uncommitted[u.key()]; old != nil {
			u.Flow, u.Track, u.origin, u.WasOwned = old.Flow, old.Track, old.origin, old.WasOwned
		}
		u.WasOwned = u.WasOwned || u.Owner != nil
	}
	return all
}

func (u *Cursor) key() cursorKey { return cursorKey{group: u.Group, partition: u.Partition} }

// FollowUncommitted adds a round to the tracks of the cursors from Uncommitted, after the round's history has dated the
// groups.
func (c *Cluster) FollowUncommitted(r *traffic.Round) {
	all, former, began := c.Uncommitted(), c.uncommitted, c.beginnings()
	c.uncommitted = map[cursorKey]*Cursor{}
	for _, u := range all {
		c.uncommitted[u.key()] = u
		delete(former, u.key())
		if u.Partition.End.Known() && u.Partition.Start.Known() && !u.Group.Polled.IsOld(r.Began) {
			c.followOrigin(u, began[u.Group])
		}
	}
	for _, old := range former {
		old.leaveFlow()
	}
	maps.DeleteFunc(c.withdrawn, func(key cursorKey, _ int64) bool { return c.uncommitted[key] == nil })
}

// noteWithdrawal keeps the offset that a cursor is about to lose, because its group has read the records before that offset.
func (c *Cluster) noteWithdrawal(u *Cursor) {
	offset, ok := u.Offset()
	if !ok {
		return
	}
	if c.withdrawn == nil {
		c.withdrawn = map[cursorKey]int64{}
	}
	c.withdrawn[u.key()] = offset
}

// beginnings returns the time from which the commits of each group are known.
func (c *Cluster) beginnings() map[*Group]time.Time {
	all := map[*Group]time.Time{}
	for key, f := range c.flows {
		if key.group == nil || f.IsEmpty() {
			continue
		}
		all[key.group] = Earlier(all[key.group], f.First())
	}
	return all
}

// followOrigin adds a point to the track of a cursor without an offset. Its group has had no offset since a time, which can
// be zero.
func (c *Cluster) followOrigin(u *Cursor, began time.Time) {
	g, p := u.Group, u.Partition
	now := Later(g.Polled.At, p.End.At)
	if changed, ok := g.LastChange(); ok && (began.IsZero() || changed.Before(began)) {
		began = changed
	}
	point := u.point(now, false)
	isNewer := !began.IsZero() && point.Written.After(began)
	if !isNewer && !point.Written.IsZero() && u.keepsGrowing(now) {
		isNewer = true
		if u.Flow.Recalled.IsZero() { // the group can be of any age
			began = point.Written
		}
		point.Written, point.IsPresumed = began, true
	}
	isLeftOut := u.Owner == nil && g.Status.State == "Stable"
	last, wasRead := c.withdrawn[u.key()]
	switch steps := p.arrivals.Steps(); {
	case wasRead && last <= p.End.V:
		point, isNewer = consumerlag.Point{At: now, Offset: max(last, p.Start.V)}, false
	case isNewer, isLeftOut, len(steps) == 0:
		point.Offset = p.Start.V
	case u.Track != nil:
		point = consumerlag.Point{At: now, Offset: u.origin}
	default: // a consumer with auto.offset.reset=latest has skipped the older records on purpose
		point = consumerlag.Point{At: now, Offset: max(steps[0].End, p.EndAt(g.Status.First), p.Start.V)}
	}
	if u.Track == nil || point.Offset < u.origin {
		c.join(u, flowKey{group: g, topic: p.Topic}, p)
		u.origin = point.Offset
		if isNewer {
			point.Since = began
		}
	}
	u.Track.Reader, point.Offset = nil, u.origin // retention is no progress
	if u.Owner != nil {
		u.Track.Reader = u.Owner
	}
	if u.origin < p.Start.V {
		point.Unread = u.origin
	}
	point.IsOrigin = !wasRead
	u.Track.Add(point)
}

// keepsGrowing reports whether the log of a cursor without a commit has grown from the first round on, and for so long that
// its group would have committed. Then the log has presumably grown all the time.
func (u *Cursor) keepsGrowing(now time.Time) bool {
	steps := u.Partition.arrivals.Steps()
	if u.Flow == nil || len(steps) < 2 || u.Partition.End.V-steps[0].End <= consumerlag.Markers {
		return false
	}
	first, second := time.Unix(0, steps[0].Last), time.Unix(0, steps[1].First)
	return second.Sub(first) < consumerlag.Strict && now.Sub(second) >= u.Flow.Habits().Overdue()
}

// IsLeftToOther reports whether no member has the partition of a cursor without a commit, and another group reads it as one
// of only some partitions of the topic.
func (c *Cluster) IsLeftToOther(u *Cursor) bool {
	t := c.topics.Peek(u.Partition.Topic)
	readsOnlySome := func(o *Cursor) bool {
		if _, hasOffset := o.Offset(); !hasOffset {
			return false
		}
		for i := range t.Partitions.V {
			left := c.uncommitted[cursorKey{group: o.Group, partition: c.partitions.Peek(places.Of(t.Name, int32(i)))}]
			if left != nil && left.Owner == nil {
				return true
			}
		}
		return false
	}
	return u.Owner == nil && t != nil && slices.ContainsFunc(u.Partition.cursors, readsOnlySome)
}

func (c *Cluster) findUncommitted() (all []*Cursor) {
	if !c.Asked {
		return nil // consumers only ask for the offsets of their own partitions
	}
	readings, offsets := c.readings()
	commits := make(map[*Group]bool, c.groups.Len())
	for r, n := range offsets {
		commits[r.group] = commits[r.group] || n > 0
	}
	inputs := sync.OnceValue(c.lastInputs)
	for _, r := range readings {
		t := c.topics.Peek(r.topic)
		if t == nil || offsets[r] == t.Partitions.V {
			continue
		}
		mayBeChangelog := offsets[r] == 0 && commits[r.group] && t.MayBeChangelogOf(r.group)
		if mayBeChangelog && !c.growsAfter(t, inputs()[r.group]) {
			continue
		}
		for i := range t.Partitions.V {
			p := c.partitions.Peek(places.Of(r.topic, int32(i)))
			if p == nil {
				continue
			}
			if u := c.cursors.Peek(cursorKey{group: r.group, partition: p}); u == nil {
				all = append(all, c.atStart(r.group, p, nil))
			} else if _, ok := u.Offset(); !ok {
				all = append(all, c.atStart(r.group, p, u.Owner))
			}
		}
	}
	for _, u := range all {
		u.NeverCommits = !commits[u.Group]
	}
	return all
}

// reading is a group with a topic that it should read.
type reading struct {
	group *Group
	topic string
}

// readings returns the topics of the groups whose offsets are all known, and the number of offsets in each.
func (c *Cluster) readings() (all []reading, offsets map[reading]int) {
	offsets = make(map[reading]int, c.groups.Len())
	add := func(r reading, n int) {
		g := r.group
		isKnown := g.Polled.Known() && !g.lacksOffsets && g.Protocol != ShareProtocol
		before, seen := offsets[r]
		if isKnown && !seen {
			all = append(all, r)
		}
		offsets[r] = before + n
	}
	for _, same := range CursorsByReading.In(c) {
		count, isRead := 0, false
		for _, u := range same {
			_, hasOffset := u.Offset()
			isRead = isRead || hasOffset || u.Owner != nil
			if hasOffset {
				count++
			}
		}
		if u := same[0]; isRead && u.Group != nil {
			add(reading{u.Group, u.Partition.Topic}, count)
		}
	}
	for _, g := range c.groups.Values() {
		for _, m := range g.members {
			for _, topic := range m.Topics {
				add(reading{g, topic}, 0)
			}
		}
	}
	return all, offsets
}

// atStart returns a cursor at the start of a log.
func (c *Cluster) atStart(g *Group, p *Partition, owner *Member) *Cursor {
	u := &Cursor{Group: g, Partition: p, Owner: owner, Committed: p.Start, FromStart: true}
	u.Requests, u.Jumps = &c.none.requests, &c.none.jumps
	if ends := p.arrivals.Steps(); len(ends) > 0 && p.Start.Known() {
		addPoint(&u.history, sample{ends[0].Last, p.Start.V, ends[0].End})
	}
	u.backlog = c.wholeLogs[p.Place]
	u.backlog.Offset = p.Start.V
	return u
}

// keepWholeLogs keeps the backlogs of a round for groups without an offset.
func (c *Cluster) keepWholeLogs(all *backlogs) {
	c.wholeLogs = map[Place]Backlog{}
	for _, p := range c.partitions.List() {
		if b := all.after(p, traffic.NoOffset); b.isKnown() {
			c.wholeLogs[p.Place] = b
		}
	}
}

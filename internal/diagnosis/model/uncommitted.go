package model

import "github.com/kscope/kscope/internal/traffic"

// Uncommitted returns cursors for the partitions that the groups of an Asked cluster should read, but have no offset
// for: those of the topics that members subscribe to or have partitions of, and of the topics with other offsets. The
// cursors stand at the start of the log, and are not part of the state. Share groups have none, because brokers
// give them offsets.
func (c *Cluster) Uncommitted() (all []*Cursor) {
	if !c.Asked {
		return nil // consumers only ask for the offsets of their own partitions
	}
	readings, offsets := c.readings()
	for _, r := range readings {
		t := c.topics.Peek(r.topic)
		if t == nil || offsets[r] == t.Partitions.V {
			continue
		}
		for i := range t.Partitions.V {
			p := c.partitions.Peek(Place{r.topic, int32(i)})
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
	return all
}

// reading is a group with a topic that it should read.
type reading struct {
	group *Group
	topic string
}

// readings returns the topics of the groups whose offsets are all known, and the number of offsets in each.
func (c *Cluster) readings() (all []reading, offsets map[reading]int) {
	offsets = map[reading]int{}
	add := func(r reading, n int) {
		g := r.group
		isKnown := g.Polled.Known() && !g.lacksOffsets && g.Protocol != ShareProtocol
		before, seen := offsets[r]
		if isKnown && !seen {
			all = append(all, r)
		}
		offsets[r] = before + n
	}
	for _, u := range c.Cursors() {
		if _, ok := u.Offset(); ok {
			add(reading{u.Group, u.Partition.Topic}, 1)
		} else if u.Owner != nil {
			add(reading{u.Group, u.Partition.Topic}, 0)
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
	u := &Cursor{Group: g, Partition: p, Owner: owner, Committed: p.Start, FromStart: true, Jumps: &c.none.jumps}
	if ends := p.arrivals.Steps(); len(ends) > 0 && p.Start.Known() {
		addPoint(&u.history, sample{ends[0].Last, p.Start.V, ends[0].End})
	}
	if b := c.wholeLogs[p.Place]; b != nil {
		u.backlog = new(*b)
		u.backlog.Offset = p.Start.V
	}
	return u
}

// keepWholeLogs keeps the backlogs of a round for groups without an offset.
func (c *Cluster) keepWholeLogs(r *traffic.Round) {
	c.wholeLogs = map[Place]*traffic.Backlog{}
	for _, p := range c.partitions.Values() {
		if b := r.Backlog(p.Topic, p.Index, traffic.NoOffset); b != nil {
			c.wholeLogs[p.Place] = b
		}
	}
}

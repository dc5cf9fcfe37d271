package model

// A poll names each partition several times. In a large cluster, a lookup in the tables of all partitions and cursors misses
// the processor's cache each time, so polls find them by their topic.

// row returns a partition of an Asked cluster from the array of its topic, or nil.
func (c *Cluster) row(topic string, index int32) *Partition {
	if !c.Asked {
		return nil
	}
	t := c.lastTopic
	if t == nil || t.Name != topic {
		t = c.topics.Peek(topic)
		c.lastTopic = t
	}
	if t == nil || index < 0 || int(index) >= len(t.rows) {
		return nil
	}
	if p := t.rows[index]; p != nil && p.Kept() && p.topic == t {
		return p
	}
	return nil
}

// addRow adds a partition to the array of its topic, unless the cluster has not listed that many.
func (c *Cluster) addRow(p *Partition) {
	t := p.topic
	if !c.Asked || p.Index < 0 || int(p.Index) >= t.Partitions.V {
		return
	}
	if len(t.rows) != t.Partitions.V {
		t.rows = make([]*Partition, t.Partitions.V)
	}
	t.rows[p.Index] = p
}

// cursorOf returns the cursor of a group, if the partition has so few that a search is quick. The group may be nil.
func (p *Partition) cursorOf(g *Group) *Cursor {
	const few = 4
	for _, u := range p.cursors[:min(len(p.cursors), few)] {
		if u.Group == g && u.Kept() && u.Partition == p {
			return u
		}
	}
	return nil
}

// peekCursor returns the cursor of a group, or nil. That does not count as a use.
func (c *Cluster) peekCursor(g *Group, place Place) *Cursor {
	if p := c.row(place.Topic, place.Index); p != nil && p.cursorOf(g) != nil {
		return p.cursorOf(g)
	}
	return c.cursors.Peek(cursorKey{group: g, partition: c.partitions.Peek(place)})
}

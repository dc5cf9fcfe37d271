package model

import "github.com/kscope/kscope/internal/diagnosis/consumerlag"

// The partitions of a topic in an Asked cluster are the rows of one array. A poll names each of them several times, and
// finds them by their index, because a lookup in the table of all partitions would miss the processor's cache each time.

// askedTopic returns a topic of an Asked cluster, or nil.
func (c *Cluster) askedTopic(name string) *Topic {
	if !c.Asked {
		return nil
	}
	if t := c.lastTopic; t == nil || t.Name != name || !t.Kept() {
		c.lastTopic = c.topics.Peek(name)
	}
	return c.lastTopic
}

// row returns a partition from the array of its topic, or nil.
func (c *Cluster) row(topic string, index int32) *Partition {
	t := c.askedTopic(topic)
	if t == nil || index < 0 || int(index) >= len(t.rows) {
		return nil
	}
	if p := &t.rows[index]; p.Kept() && p.topic == t {
		return p
	}
	return nil
}

// newPartition returns the memory for a partition. That is its row, unless the topic has grown since it was first listed, or
// the row has been used. Others can still point to the partition that it had.
func (c *Cluster) newPartition(at Place) *Partition {
	t := c.askedTopic(at.Topic)
	if t == nil {
		return &Partition{}
	}
	if len(t.rows) == 0 {
		t.rows = make([]Partition, t.Partitions.V)
	}
	if at.Index < 0 || int(at.Index) >= len(t.rows) || t.rows[at.Index].topic != nil {
		return &Partition{}
	}
	return &t.rows[at.Index]
}

// packCurves moves the curves of the rows to one array without pointers, once. That suits a watch, in which they get a step in each
// poll. Responses add the steps broker by broker, so they would otherwise be scattered.
func (t *Topic) packCurves() {
	if t.isPacked {
		return
	}
	t.isPacked = true
	steps := make([]consumerlag.Step, len(t.rows)*fewPoints)
	for i := range t.rows {
		t.rows[i].arrivals.MoveTo(steps[i*fewPoints:][:0:fewPoints])
	}
}

// TopicOf returns the topic of a partition, or nil if the model has evicted it.
func (c *Cluster) TopicOf(p *Partition) *Topic {
	if p.topic != nil && p.topic.Kept() {
		return p.topic
	}
	return c.Topic(p.Topic)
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

// CursorIn returns the cursor of a group in a partition, or nil. That does not count as a use.
func (c *Cluster) CursorIn(g *Group, p *Partition) *Cursor {
	if u := p.cursorOf(g); u != nil {
		return u
	}
	return c.cursors.Peek(cursorKey{group: g, partition: p})
}

// peekCursor is like CursorIn for the address of a partition.
func (c *Cluster) peekCursor(g *Group, place Place) *Cursor {
	if p := c.Partition(place); p != nil {
		return c.CursorIn(g, p)
	}
	return nil
}

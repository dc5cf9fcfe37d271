package model

import (
	"github.com/kscope/kscope/internal/wire"
	"github.com/kscope/kscope/subject"
	"github.com/kscope/kscope/tape"
)

// idText returns what stands for the name of a topic as long as the traffic has only its id.
func idText(id []byte) string {
	if len(id) == 0 {
		return ""
	}
	return string(wire.AppendUUIDText(nil, id))
}

// reveal moves what is known about a topic id to its name, which Metadata has reported.
func (c *Cluster) reveal(id []byte, name string, partitions int) {
	old := c.topics.Peek(idText(id))
	if old == nil || old.Name == name || old.revealed {
		return
	}
	old.revealed, c.topic(name).Inferred = true, false
	for i := range int32(partitions) {
		if p := c.partitions.Peek(Place{old.Name, i}); p != nil && p.Topic != name {
			c.partitions.Delete(p.Place)
			c.rename(p, name)
		}
	}
}

// rename makes a partition that of a topic with a name. If there is one already, the partition
// whose end is known remains.
func (c *Cluster) rename(p *Partition, name string) {
	place := Place{name, p.Index}
	if named := c.partitions.Peek(place); named != nil && named.End.Known() {
		p.obsolete = true
		return
	} else if named != nil {
		named.obsolete = true
	}
	p.Place, p.topic, p.Written = place, c.topic(name), 0
	c.partitions.Put(place, p)
}

// reads notes a topic that a client fetches, if the traffic has only its id.
func (c *Client) reads(topic string, v tape.Value) {
	if topic == idText(v.Get("TopicId").Bytes()) {
		c.unnamed = remember(c.unnamed, topic)
	}
}

// inferName finds the name of a topic id in a commit. Since Kafka 3.1, consumers fetch by id and
// commit by name, and traffic that begins late has no Metadata with both for minutes. They belong
// together if the client uses one of each, and all of its offsets are in the log.
func (c *Cluster) inferName(x *exchange, commit *subject.Message) {
	client := x.client
	for i := range commit.Topics {
		client.committed = remember(client.committed, x.TopicName(&commit.Topics[i]))
	}
	if len(client.unnamed) != 1 || len(client.committed) != 1 || len(commit.Topics) != 1 || len(commit.Topics[0].Name) == 0 {
		return
	}
	id, name := client.unnamed[0], client.committed[0]
	var found []*Partition
	for i := range commit.Partitions {
		sent := &commit.Partitions[i]
		p, named := c.partitions.Peek(Place{id, sent.Index}), c.partitions.Peek(Place{name, sent.Index})
		switch {
		case p == nil || p.Topic != id || p.topic.revealed || !p.End.Known() || named != nil && named.End.Known():
		case sent.Offset > p.End.V || sent.Offset < p.Start.V:
			return
		default:
			found = append(found, p)
		}
	}
	for _, p := range found {
		c.rename(p, name)
		p.topic.Inferred = true
	}
}

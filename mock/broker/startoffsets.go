package broker

import "github.com/kscope/kscope/tape"

// alterShareGroupOffsets replaces the states of all records with a start offset. After a negative one, the group has none.
func (b *Broker) alterShareGroupOffsets(r *request) object {
	g := b.groupOfType(r.Body.Get("groupId").Text(), shareGroup)
	if code := idleShareGroup(g); code != "" {
		return object{"errorCode": code}
	}
	topics, _ := b.each(r, r.Body.Get("topics").Elements(), commitFields, func(t *topic, p *partition, asked tape.Value, _ object) {
		key := topicPartition{t.name, asked.Get("partitionIndex").Int()}
		start := asked.Get("startOffset").Int()
		if start < 0 {
			delete(g.queues, key)
			return
		}
		g.queues[key] = b.newQueue(min(start, p.next))
	})
	return object{"responses": topics}
}

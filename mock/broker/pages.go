package broker

import (
	"cmp"
	"slices"
)

// maxPage is the default of max.request.partition.size.limit.
const maxPage = 2000

// describeTopicPartitions returns one page of partitions, in the order of the names of their topics.
func (b *Broker) describeTopicPartitions(r *request) object {
	var all []object
	for asked := range r.Body.Get("topics").Elements() {
		if t, code := b.find(asked); t != nil {
			all = append(all, t.describe(r))
		} else {
			all = append(all, r.failureOf(asked).in(unknownTopic(asked, code)))
		}
	}
	if len(all) == 0 {
		for _, t := range b.order {
			all = append(all, t.describe(r))
		}
	}
	name := func(topic object) string { text, _ := topic["name"].(string); return text }
	slices.SortStableFunc(all, func(a, b object) int { return cmp.Compare(name(a), name(b)) })
	cursor, topics := r.Body.Get("cursor"), []any{}
	from, room := cursor.Get("topicName").Text(), max(1, min(int(r.Body.Get("responsePartitionLimit").Int()), maxPage))
	for _, topic := range all {
		partitions, _ := topic["partitions"].([]any)
		first := 0
		switch {
		case name(topic) < from:
			continue
		case name(topic) == from:
			first = min(max(0, int(cursor.Get("partitionIndex").Int())), len(partitions))
		}
		end := min(len(partitions), first+room)
		if room > 0 {
			topic["partitions"], room = partitions[first:end], room-(end-first)
			topics = append(topics, topic)
		}
		if end < len(partitions) {
			return object{"topics": topics, "nextCursor": object{"topicName": name(topic), "partitionIndex": end}}
		}
	}
	return object{"topics": topics}
}

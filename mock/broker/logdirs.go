package broker

const logDir = "/memory"

// describeLogDirs reports the memory as one directory, whose capacity is unknown.
func (b *Broker) describeLogDirs(r *request) object {
	type place struct {
		topic string
		index int64
	}
	asked, wanted := r.Body.Get("topics"), map[place]bool{}
	for t := range asked.Elements() {
		for index := range t.Get("partitions").Elements() {
			wanted[place{t.Get("topic").Text(), index.Int()}] = true
		}
	}
	topics := []any{}
	for _, t := range b.order {
		var partitions []any
		for i, p := range t.partitions {
			if asked.IsNull() || wanted[place{t.name, int64(i)}] {
				partitions = append(partitions, object{"partitionIndex": i, "partitionSize": p.bytes})
			}
		}
		if partitions != nil {
			topics = append(topics, object{"name": t.name, "partitions": partitions})
		}
	}
	return object{"results": []any{object{"logDir": logDir, "topics": topics}}}
}

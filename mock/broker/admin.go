package broker

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kscope/kscope/tape"
)

// failure is the name of an error code with its message. The zero value is success.
type failure struct{ code, message string }

// in adds a failure to a result and returns that.
func (f failure) in(result object) object {
	if f.code != "" {
		result["errorCode"] = f.code
	}
	if f.message != "" {
		result["errorMessage"] = f.message
	}
	return result
}

// eachOnce returns one result for each topic that a request names, and calls handle for those that are not refused.
func eachOnce(r *request, handle func(asked tape.Value, result object) failure) []any {
	results, seen := []any{}, map[string]bool{}
	for asked := range r.Body.Get("topics").Elements() {
		name := asked.Get("name").Text()
		if seen[name] {
			continue
		}
		result, refused := object{"name": name}, r.failureOf(asked)
		if refused.code == "" {
			refused = handle(asked, result)
		}
		results, seen[name] = append(results, refused.in(result)), true
	}
	return results
}

// checkBrokers refuses assignments whose only replica is on another broker. Several replicas are accepted, like
// replication factors above 1.
func checkBrokers(r *request, topic tape.Value) failure {
	for a := range topic.Get("assignments").Elements() {
		if ids := a.Get("brokerIds"); ids.Len() == 1 && ids.Index(0).Int() != int64(r.Node.ID) {
			return failure{"INVALID_REPLICA_ASSIGNMENT", "The assignment has a broker that is not registered."}
		}
	}
	return failure{}
}

func (b *Broker) createTopics(r *request) object {
	defer b.notify()
	return object{"topics": eachOnce(r, func(asked tape.Value, result object) failure {
		n, replicas := int(asked.Get("numPartitions").Int()), asked.Get("replicationFactor").Int()
		if assigned := asked.Get("assignments"); assigned.Len() > 0 {
			n, replicas = assigned.Len(), int64(assigned.Index(0).Get("brokerIds").Len())
		} else if n == -1 {
			n = b.opts.Partitions
		}
		if refused := checkBrokers(r, asked); refused.code != "" {
			return refused
		}
		t, refused := b.create(asked.Get("name").Text(), n)
		if t == nil {
			return refused
		}
		refused = b.configure(r, t.resource(), settings{}, asked.Get("configs"))
		if refused.code != "" {
			b.remove(t)
			return refused
		}
		result["topicId"], result["numPartitions"], result["replicationFactor"] = t.id, n, 1
		result["configs"] = b.describeSettings(r, t.resource(), tape.Value{})
		if replicas > 1 { // accepted, so that applications can run with their usual settings
			caveat(r, "not kept: more than one replica")
		}
		if r.Body.Get("validateOnly").Bool() {
			b.remove(t)
		}
		return failure{}
	})}
}

func (b *Broker) createPartitions(r *request) object {
	return object{"results": eachOnce(r, func(asked tape.Value, _ object) failure {
		t, code := b.find(asked)
		if t == nil {
			return failure{code: code}
		}
		n, assigned := int(asked.Get("count").Int()), asked.Get("assignments").Len()
		switch added := n - len(t.partitions); {
		case added < 1:
			return failure{"INVALID_PARTITIONS", fmt.Sprintf("count is %d, but must be at least %d to add a partition", n, len(t.partitions)+1)}
		case assigned > 0 && assigned != added:
			return failure{"INVALID_REPLICA_ASSIGNMENT", "The number of assignments is not that of the added partitions."}
		case checkBrokers(r, asked).code != "":
			return checkBrokers(r, asked)
		case b.created+added > maxPartitions:
			return tooManyPartitions
		case !r.Body.Get("validateOnly").Bool():
			b.grow(t, n)
		}
		return failure{}
	})}
}

func (b *Broker) deleteTopics(r *request) object {
	results := []any{}
	remove := func(asked tape.Value, t *topic, missing object) {
		if refused := r.failureOf(asked); t == nil || refused.code != "" {
			results = append(results, refused.in(missing))
			return
		}
		b.remove(t)
		b.forgetOffsets(t)
		b.deleted = append(b.deleted[max(0, len(b.deleted)-maxDeleted):], t.name)
		results = append(results, object{"name": t.name, "topicId": t.id})
	}
	for asked := range r.Body.Get("topics").Elements() {
		t, code := b.find(asked)
		remove(asked, t, unknownTopic(asked, code))
	}
	for name := range r.Body.Get("topicNames").Elements() { // before version 6
		remove(name, b.topics[name.Text()], object{"name": name.Text(), "errorCode": "UNKNOWN_TOPIC_OR_PARTITION"})
	}
	b.notify()
	return object{"responses": results}
}

func (b *Broker) remove(t *topic) {
	b.created -= len(t.partitions)
	b.store(t.resource(), nil)
	delete(b.topics, t.name)
	delete(b.metricNames, metricName(t.name))
	b.order = slices.DeleteFunc(b.order, func(other *topic) bool { return other == t })
}

// forgetOffsets deletes the offsets of a deleted topic, so that a new one with its name is
// assigned again and read from the start.
func (b *Broker) forgetOffsets(t *topic) {
	inTopic := func(p topicPartition, _ commit) bool { return p.topic == t.name }
	for _, g := range b.groups {
		maps.DeleteFunc(g.offsets, inTopic)
		g.forgetQueues(t)
		for _, m := range g.members {
			m.outdated = m.outdated || m.subscribes(t.name)
		}
	}
	for _, x := range b.transactions {
		for _, offsets := range x.offsets {
			maps.DeleteFunc(offsets, inTopic)
		}
	}
}

func (b *Broker) deleteRecords(r *request) object {
	defer b.notify()
	fields := shape{"partitions", "partitions", "partitionIndex", "partitionIndex", object{"lowWatermark": -1}}
	topics, _ := b.each(r, r.Body.Get("topics").Elements(), fields, func(t *topic, p *partition, asked tape.Value, result object) {
		offset := asked.Get("offset").Int()
		if offset == latest {
			offset = p.next
		}
		switch {
		case !b.cleans(t, "delete"):
			fail(result, "POLICY_VIOLATION")
		case offset > p.next:
			fail(result, "OFFSET_OUT_OF_RANGE")
		default:
			for len(p.batches) > 0 && p.batches[0].last < offset {
				p.drop()
			}
			p.start = max(p.start, offset)
			result["lowWatermark"] = p.start
		}
	})
	return object{"topics": topics}
}

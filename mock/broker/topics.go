package broker

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/protocol/refusal"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/tape"
)

type topic struct {
	name       string
	id         string // uuid
	partitions []*partition
}

// create creates a topic, or returns why it cannot.
func (b *Broker) create(name string, partitions int) (*topic, failure) {
	switch {
	case !refusal.IsTopicName(name):
		return nil, failure{"INVALID_TOPIC_EXCEPTION", "The name is not valid for a topic."}
	case b.topics[name] != nil:
		return nil, failure{"TOPIC_ALREADY_EXISTS", "Topic '" + name + "' already exists."}
	case b.metricNames[metricName(name)]:
		return nil, failure{"INVALID_TOPIC_EXCEPTION", "Topic '" + name + "' collides with a topic whose name differs only in '.' and '_'."}
	case partitions < 1:
		return nil, failure{"INVALID_PARTITIONS", "A topic needs at least 1 partition."}
	case b.created+partitions > maxPartitions:
		return nil, tooManyPartitions
	}
	t := &topic{name: name, id: newUUID()}
	b.grow(t, partitions)
	b.topics[name] = t
	b.metricNames[metricName(name)] = true
	b.order = append(b.order, t)
	return t, failure{}
}

// tooManyPartitions has the code that Kafka returns at its own limit.
var tooManyPartitions = failure{"POLICY_VIOLATION", "The broker would have too many partitions."}

// metricName returns the name of a topic in Kafka's metrics. Kafka refuses two topics that would share one.
func metricName(topic string) string { return strings.ReplaceAll(topic, ".", "_") }

// grow adds partitions to a topic until it has n.
func (b *Broker) grow(t *topic, n int) {
	for len(t.partitions) < n {
		t.partitions = append(t.partitions, &partition{maxBytes: b.opts.MaxLog})
		b.created++
	}
}

// offsetsTopic exists once a client has looked for the coordinator of a group. Unlike
// Kafka's, it stays empty.
const offsetsTopic = "__consumer_offsets"

// sharesTopic exists once a share group has an offset, and has no records either.
const sharesTopic = "__share_group_state"

func (t *topic) isInternal() bool { return t.name == offsetsTopic || t.name == sharesTopic }

// find returns the topic that a struct identifies by name or id, or the name of an
// error code. An id wins, because Java's client sends an empty name beside it.
func (b *Broker) find(v tape.Value) (*topic, string) {
	if name := topicNameOf(v); name.Exists() && !name.IsNull() && !hasTopicID(v) {
		if t := b.topics[name.Text()]; t != nil {
			return t, ""
		}
		return nil, "UNKNOWN_TOPIC_OR_PARTITION"
	}
	id := v.Get("topicId").Text()
	if i := slices.IndexFunc(b.order, func(t *topic) bool { return t.id == id }); i >= 0 {
		return b.order[i], ""
	}
	return nil, "UNKNOWN_TOPIC_ID"
}

// noTopicID is the text of the uuid that stands for no id.
const noTopicID = "AAAAAAAAAAAAAAAAAAAAAA"

// hasTopicID reports whether a struct identifies a topic by its id.
func hasTopicID(v tape.Value) bool {
	id := v.Get("topicId")
	return id.Exists() && id.Text() != noTopicID
}

// topicNameOf returns the name of a topic, whose field is called topic or topicName in some APIs.
func topicNameOf(v tape.Value) tape.Value {
	for _, field := range []string{"name", "topic", "topicName"} {
		if name := v.Get(field); name.Exists() {
			return name
		}
	}
	return tape.Value{}
}

// partition returns a partition, or nil if it does not exist.
func (t *topic) partition(index int64) *partition {
	if t == nil || index < 0 || index >= int64(len(t.partitions)) {
		return nil
	}
	return t.partitions[index]
}

func (b *Broker) metadata(r *request) object {
	topics := []any{}
	asked := r.Body.Get("topics")
	// An empty list means all topics in version 0. Later null does.
	if asked.IsNull() || r.Version == 0 && asked.Len() == 0 {
		topics = b.describeAll(r)
	}
	byID := slices.ContainsFunc(slices.Collect(asked.Elements()), hasTopicID)
	for topic := range asked.Elements() {
		if byID && !hasTopicID(topic) {
			continue // Kafka ignores all names in a request that has an id
		}
		topics = append(topics, b.topicMetadata(r, topic))
	}
	return object{
		"brokers":   []any{describeNode(r.Node)},
		"clusterId": r.Node.ClusterID, "controllerId": r.Node.ID,
		"topics":                      topics,
		"clusterAuthorizedOperations": r.operations("includeClusterAuthorizedOperations", clusterOperations),
	}
}

// topicMetadata describes a topic, and creates it first if the client allows that.
// Before version 4 it always does.
func (b *Broker) topicMetadata(r *request, asked tape.Value) object {
	t, code := b.find(asked)
	name, create := asked.Get("name"), r.Body.Get("allowAutoTopicCreation")
	switch {
	case t != nil || name.IsNull():
	case hasTopicID(asked):
		return object{"errorCode": code, "name": nil, "topicId": asked.Get("topicId").Text()}
	case r.failureOf(asked).code != "":
		code = r.failureOf(asked).code
	case (!create.Exists() || create.Bool()) && !b.opts.NoCreation:
		var refused failure
		t, refused = b.create(name.Text(), b.opts.Partitions)
		code = refused.code
		// Kafka creates topics after its response. That matters to clients that check a deletion.
		if i := slices.Index(b.deleted, name.Text()); i >= 0 {
			b.deleted = slices.Delete(b.deleted, i, i+1)
			t, code = nil, "UNKNOWN_TOPIC_OR_PARTITION"
		}
	}
	if t == nil {
		return unknownTopic(asked, code)
	}
	return t.describe(r)
}

// unknownTopic is the result for a topic that does not exist.
func unknownTopic(asked tape.Value, code string) object {
	out := names(asked)
	out["errorCode"] = code
	return out
}

func describeNode(n mock.Node) object {
	return object{"nodeId": n.ID, "brokerId": n.ID, "host": n.Host, "port": n.Port}
}

func (b *Broker) describeAll(r *request) []any {
	topics := []any{}
	for _, t := range b.order {
		topics = append(topics, t.describe(r))
	}
	return topics
}

func (t *topic) describe(r *request) object {
	n := r.Node
	operations := r.operations("includeTopicAuthorizedOperations", topicOperations)
	all := []any{}
	for i := range t.partitions {
		all = append(all, object{
			"partitionIndex": i, "leaderId": n.ID, "leaderEpoch": 0,
			"replicaNodes": []any{n.ID}, "isrNodes": []any{n.ID},
			"eligibleLeaderReplicas": []any{}, "lastKnownElr": []any{}, // Java's client fails on null
		})
	}
	return object{"name": t.name, "topicId": t.id, "isInternal": t.isInternal(), "partitions": all, "topicAuthorizedOperations": operations}
}

func (b *Broker) describeCluster(r *request) object {
	return object{
		"clusterId": r.Node.ClusterID, "controllerId": r.Node.ID, "endpointType": cmp.Or(r.Body.Get("endpointType").Int(), 1),
		"brokers":                     []any{describeNode(r.Node)},
		"clusterAuthorizedOperations": r.operations("includeClusterAuthorizedOperations", clusterOperations),
	}
}

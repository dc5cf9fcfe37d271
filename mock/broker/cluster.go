package broker

import (
	"time"

	"github.com/kscope/kscope/tape"
)

// registerCluster sets the handlers of the APIs whose result follows from a cluster of one node.
func (b *Broker) registerCluster() {
	b.handlers["DescribeQuorum"] = now(describeQuorum)
	b.handlers["ElectLeaders"] = now(b.electLeaders)
	b.handlers["ListConfigResources"] = now(b.listConfigResources)
	for _, verb := range []string{"Create", "Renew", "Expire", "Describe"} {
		b.handlers[verb+"DelegationToken"] = now(refuseTokens)
	}
}

// refuseTokens responds as Kafka does on a connection without a login.
func refuseTokens(r *request) object {
	return r.unsupported("DELEGATION_TOKEN_REQUEST_NOT_ALLOWED", "delegation tokens").in(object{})
}

// describeQuorum reports the node as the only voter, with an empty log.
func describeQuorum(r *request) object {
	const metadataTopic = "__cluster_metadata"
	now := time.Now().UnixMilli()
	voter := object{"replicaId": r.Node.ID, "lastFetchTimestamp": now, "lastCaughtUpTimestamp": now}
	topics := []any{}
	for topic := range r.Body.Get("topics").Elements() {
		name := topic.Get("topicName").Text()
		results := []any{}
		for asked := range topic.Get("partitions").Elements() {
			result := object{"leaderId": r.Node.ID, "leaderEpoch": quorumEpoch, "currentVoters": []any{voter}}
			if index := asked.Get("partitionIndex").Int(); name != metadataTopic || index != 0 {
				result = object{"partitionIndex": index, "errorCode": "UNKNOWN_TOPIC_OR_PARTITION"}
			}
			results = append(results, result)
		}
		topics = append(topics, object{"topicName": name, "partitions": results})
	}
	listener := object{"name": listenerName, "host": r.Node.Host, "port": r.Node.Port}
	return object{"topics": topics, "nodes": []any{object{"nodeId": r.Node.ID, "listeners": []any{listener}}}}
}

// electLeaders reports that each partition already has its preferred leader.
func (b *Broker) electLeaders(r *request) object {
	result := func(t *topic, index tape.Value) object {
		if t.partition(index.Int()) == nil {
			return object{"partitionId": index.Int(), "errorCode": "UNKNOWN_TOPIC_OR_PARTITION"}
		}
		return object{"partitionId": index.Int(), "errorCode": "ELECTION_NOT_NEEDED"}
	}
	topics := []any{}
	for asked := range r.Body.Get("topicPartitions").Elements() {
		t, _ := b.find(asked)
		results := []any{}
		for index := range asked.Get("partitions").Elements() {
			results = append(results, result(t, index))
		}
		topics = append(topics, object{"topic": asked.Get("topic").Text(), "partitionResult": results})
	}
	return object{"replicaElectionResults": topics}
}

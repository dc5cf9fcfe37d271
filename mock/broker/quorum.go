package broker

import (
	"context"
	"time"
)

// quorumEpoch is the epoch in which the node leads a quorum of its own.
const quorumEpoch = 1

// isOfQuorum reports whether a request is one whose epoch and cluster a controller checks here.
func (b *Broker) isOfQuorum(api string) bool {
	return b.opts.Controller && (api == "Fetch" || api == "Vote")
}

func (b *Broker) registerQuorum() {
	if b.opts.Controller {
		b.handlers["Fetch"] = b.fetchMetadata
		b.handlers["Vote"] = now(vote)
	}
}

// isFromOtherCluster reports whether a request names a cluster that is not that of the node.
func isFromOtherCluster(r *request) bool {
	id := nullable(r.Body.Get("clusterId"))
	return id != nil && id != r.Node.ClusterID
}

// fetchMetadata serves a metadata log that stays empty.
func (b *Broker) fetchMetadata(ctx context.Context, r *request) (object, error) {
	if isFromOtherCluster(r) {
		return object{"errorCode": "INCONSISTENT_CLUSTER_ID"}, nil
	}
	topic := r.Body.Get("topics").Index(0)
	epoch := topic.Get("partitions").Index(0).Get("currentLeaderEpoch")
	result := object{"currentLeader": object{"leaderId": r.Node.ID, "leaderEpoch": quorumEpoch}}
	switch {
	case !topic.Get("topicId").Exists(): // the version has no place for the error
		return object{}, nil
	case epoch.Int() < quorumEpoch:
		result["errorCode"] = "FENCED_LEADER_EPOCH"
	case epoch.Int() > quorumEpoch:
		result["errorCode"] = "UNKNOWN_LEADER_EPOCH"
	default:
		for until := time.Now().Add(milliseconds(r.Body.Get("maxWaitMs"))); time.Now().Before(until); {
			if err := b.wait(ctx, until); err != nil {
				return nil, err
			}
		}
	}
	return object{"responses": []any{object{"topicId": topic.Get("topicId").Text(), "partitions": []any{result}}}}, nil
}

// vote grants no vote, and names the node as the leader.
func vote(r *request) object {
	if isFromOtherCluster(r) {
		return object{"errorCode": "INCONSISTENT_CLUSTER_ID"}
	}
	topic := r.Body.Get("topics").Index(0)
	result := object{"leaderId": r.Node.ID, "leaderEpoch": quorumEpoch}
	if topic.Get("partitions").Index(0).Get("replicaEpoch").Int() < quorumEpoch {
		result["errorCode"] = "FENCED_LEADER_EPOCH"
	}
	return object{"topics": []any{object{"topicName": topic.Get("topicName").Text(), "partitions": []any{result}}}}
}

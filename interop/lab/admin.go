package lab

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
)

// Admin changes a cluster, also while its nodes are disturbed. It is safe for concurrent use.
type Admin struct {
	*kgo.Client
	ctx  context.Context
	fail func(error)
}

// NewAdmin returns an Admin that passes the errors of its methods to fail. The caller must call Close.
func NewAdmin(ctx context.Context, bootstrap, clientID string, fail func(error)) (*Admin, error) {
	c, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(bootstrap, ",")...), kgo.ClientID(clientID), kgo.RetryTimeout(time.Minute), kgo.RequestRetries(1000))
	return &Admin{c, ctx, fail}, err
}

// Ask sends a request, and repeats it until check accepts the response.
func Ask[R kmsg.Response](a *Admin, request kmsg.Request, check func(R) error) {
	ctx, cancel := context.WithTimeout(a.ctx, 2*time.Minute)
	defer cancel()
	for {
		attempt, cancel := context.WithTimeout(ctx, 10*time.Second) // the broker may be stopped
		response, err := a.Request(attempt, request)
		cancel()
		if err == nil {
			err = check(response.(R))
		}
		if err == nil {
			return
		}
		if pace.Wait(ctx, time.Second*6/10) != nil {
			a.fail(fmt.Errorf("%T: %w", request, err))
			return
		}
	}
}

// NewTopic returns a topic with three replicas of each partition.
func NewTopic(name string, partitions int32, config map[string]string) kmsg.CreateTopicsRequestTopic {
	t := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: partitions, ReplicationFactor: 3}
	for key, value := range config {
		t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: &value})
	}
	return t
}

// PlacedTopic returns a topic with the replicas of each partition, of which the first is its leader.
func PlacedTopic(name string, config map[string]string, partitions ...[]*Node) kmsg.CreateTopicsRequestTopic {
	t := NewTopic(name, -1, config)
	t.ReplicationFactor = -1
	for i, replicas := range partitions {
		p := kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(i)}
		for _, n := range replicas {
			p.Replicas = append(p.Replicas, int32(n.ID))
		}
		t.ReplicaAssignment = append(t.ReplicaAssignment, p)
	}
	return t
}

// Create creates topics, and waits until their leaders serve them.
func (a *Admin) Create(all ...kmsg.CreateTopicsRequestTopic) {
	Ask(a, &kmsg.CreateTopicsRequest{Topics: all, TimeoutMillis: 10_000}, func(r *kmsg.CreateTopicsResponse) (err error) {
		for _, t := range r.Topics {
			if t.ErrorCode != kerr.TopicAlreadyExists.Code {
				err = errors.Join(err, kerr.ErrorForCode(t.ErrorCode))
			}
		}
		return err
	})
	for _, t := range all {
		a.Ends(t.Topic, max(int(t.NumPartitions), len(t.ReplicaAssignment)))
	}
}

// Ends returns the high watermarks of the first partitions of a topic.
func (a *Admin) Ends(topic string, partitions int) []int64 {
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: topic}}
	for i := range int32(partitions) {
		request.Topics[0].Partitions = append(request.Topics[0].Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: i, CurrentLeaderEpoch: -1, Timestamp: -1})
	}
	ends := make([]int64, partitions)
	Ask(a, request, func(r *kmsg.ListOffsetsResponse) (err error) {
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				ends[p.Partition], err = p.Offset, errors.Join(err, kerr.ErrorForCode(p.ErrorCode))
			}
		}
		return err
	})
	return ends
}

// SetOffsets sets the offsets of an empty group in the first partitions of a topic.
func (a *Admin) SetOffsets(group, topic string, offsets ...int64) {
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group, request.Generation = group, -1
	request.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: topic}}
	for i, offset := range offsets {
		request.Topics[0].Partitions = append(request.Topics[0].Partitions, kmsg.OffsetCommitRequestTopicPartition{Partition: int32(i), Offset: offset, LeaderEpoch: -1})
	}
	Ask(a, request, func(r *kmsg.OffsetCommitResponse) error {
		return kerr.ErrorForCode(r.Topics[0].Partitions[0].ErrorCode)
	})
}

// DeleteRecords deletes the records before an offset in the first partition of a topic.
func (a *Admin) DeleteRecords(topic string, before int64) {
	Ask(a, &kmsg.DeleteRecordsRequest{TimeoutMillis: 5000, Topics: []kmsg.DeleteRecordsRequestTopic{
		{Topic: topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: before}}},
	}}, func(r *kmsg.DeleteRecordsResponse) error {
		return kerr.ErrorForCode(r.Topics[0].Partitions[0].ErrorCode)
	})
}

// SetQuota sets a quota, such as producer_byte_rate, for a "user" or a "client-id".
func (a *Admin) SetQuota(kind, name, key string, value float64) {
	Ask(a, &kmsg.AlterClientQuotasRequest{Entries: []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: kind, Name: &name}},
		Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: key, Value: value}},
	}}}, func(r *kmsg.AlterClientQuotasResponse) error { return kerr.ErrorForCode(r.Entries[0].ErrorCode) })
}

// AwaitBrokers waits until the cluster has a number of brokers, which are in sync for all their partitions.
func (a *Admin) AwaitBrokers(n int) {
	Ask(a, kmsg.NewPtrMetadataRequest(), func(r *kmsg.MetadataResponse) error {
		if len(r.Brokers) != n {
			return fmt.Errorf("%d brokers, want %d", len(r.Brokers), n)
		}
		for _, t := range r.Topics {
			if slices.ContainsFunc(t.Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return len(p.Replicas) >= n && len(p.ISR) != n }) {
				return fmt.Errorf("the replicas of %s are not in sync", *t.Topic)
			}
		}
		return nil
	})
}

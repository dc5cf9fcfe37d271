package oldtown

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
)

// tick is the shortest time between two requests of a client. It keeps the town's own load small.
const tick = 500 * time.Millisecond

// stored has the ends of the partitions of the busy topics, as far as the brokers have confirmed them.
type stored map[*topic][]atomic.Int64

func newStored(topics []*topic) stored {
	ends := stored{}
	for _, t := range topics {
		if t.from == dawn {
			ends[t] = make([]atomic.Int64, t.partitions)
			for p := range t.partitions {
				ends[t][p].Store(t.end(p, 0))
			}
		}
	}
	return ends
}

// produce writes the records of the busy topics when they are due, until ctx ends.
func (t *Town) produce(ctx context.Context, ends stored) error {
	c, err := kgo.NewClient(kgo.SeedBrokers(t.Addrs()...), kgo.ClientID("town"),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		return err
	}
	defer c.Close()
	for pace.Wait(ctx, tick) == nil {
		now := max(time.Since(t.present), 0)
		var due []*kgo.Record
		for topic := range ends {
			for p := range topic.partitions {
				due = append(due, t.records(topic, p, ends[topic][p].Load(), topic.end(p, now))...)
			}
		}
		if err := c.ProduceSync(ctx, due...).FirstErr(); err != nil {
			return err
		}
		for topic := range ends {
			for p := range topic.partitions {
				ends[topic][p].Store(topic.end(p, now))
			}
		}
	}
	return nil
}

func (t *Town) records(topic *topic, partition int32, from, to int64) (all []*kgo.Record) {
	for offset := from; offset < to; offset++ {
		all = append(all, &kgo.Record{
			Topic: topic.name, Partition: partition, Timestamp: t.present.Add(topic.written(partition, offset)),
			Key: t.content.key(topic, partition, offset), Value: t.content.value(topic, partition, offset),
		})
	}
	return all
}

// member plays the consumer of a group. It fetches nothing, and commits the positions of the plan.
type member struct {
	*group
	admin *lab.Admin
	ends  []atomic.Int64
}

// play continues the past of the group until ctx ends. The member that the segments name is still the same.
func (m member) play(ctx context.Context, present time.Time) {
	for pace.Wait(ctx, max(m.interval, tick)) == nil {
		now := time.Since(present)
		switch isPresent, hasJoined := m.isPresent(now), m.memberID != ""; {
		case now < 0: // the segments already have this time
		case isPresent && hasJoined:
			m.commit(now) // which also counts as a heartbeat
		case isPresent:
			m.join()
		case hasJoined:
			m.leave()
		}
	}
}

func (m member) commit(at moment) {
	offsets := kmsg.OffsetCommitRequestTopic{Topic: m.topic.name}
	for p := range m.topic.partitions {
		offset := min(m.position(p, at), m.ends[p].Load())
		offsets.Partitions = append(offsets.Partitions, kmsg.OffsetCommitRequestTopicPartition{Partition: p, Offset: offset, LeaderEpoch: -1})
	}
	request := &kmsg.OffsetCommitRequest{Group: m.name, Generation: m.generation, MemberID: m.memberID, Topics: []kmsg.OffsetCommitRequestTopic{offsets}}
	lab.Ask(m.admin, request, func(r *kmsg.OffsetCommitResponse) error {
		return kerr.ErrorForCode(r.Topics[0].Partitions[0].ErrorCode)
	})
}

func (m member) join() {
	join := &kmsg.JoinGroupRequest{
		Group: m.name, SessionTimeoutMillis: sessionMillis, RebalanceTimeoutMillis: sessionMillis, ProtocolType: protocolType,
		Protocols: []kmsg.JoinGroupRequestProtocol{{Name: assignor, Metadata: m.subscription()}},
	}
	lab.Ask(m.admin, join, func(r *kmsg.JoinGroupResponse) error {
		// The first response only has the id, with which the request is repeated.
		join.MemberID, m.memberID, m.generation = r.MemberID, r.MemberID, r.Generation
		return kerr.ErrorForCode(r.ErrorCode)
	})
	lab.Ask(m.admin, &kmsg.SyncGroupRequest{
		Group: m.name, Generation: m.generation, MemberID: m.memberID, ProtocolType: new(protocolType), Protocol: new(assignor),
		GroupAssignment: []kmsg.SyncGroupRequestGroupAssignment{{MemberID: m.memberID, MemberAssignment: m.assignment()}},
	}, func(r *kmsg.SyncGroupResponse) error { return kerr.ErrorForCode(r.ErrorCode) })
}

func (m member) leave() {
	request := &kmsg.LeaveGroupRequest{Group: m.name, Members: []kmsg.LeaveGroupRequestMember{{MemberID: m.memberID}}}
	lab.Ask(m.admin, request, func(r *kmsg.LeaveGroupResponse) error { return kerr.ErrorForCode(r.ErrorCode) })
	m.memberID = ""
}

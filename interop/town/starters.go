package town

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
)

// This file has the programs that start other clients.

const mostWorkers = 3 // of a scaler; its topic has as many partitions

// child returns another client of the service, for another goroutine.
func (in *instance) child(kind Kind, topic, group string) *instance {
	s := *in.Service
	s.Kind, s.Topic, s.Group = kind, topic, group
	in.starts++ // for another address
	return &instance{Service: &s, town: in.town, starts: in.starts, random: rand.New(rand.NewPCG(in.random.Uint64(), 0))}
}

// autoscale runs as many members as the lag of their group requires, as KEDA does.
func (in *instance) autoscale(shift context.Context) error {
	c, err := in.connect()
	if err != nil {
		return err
	}
	defer c.Close()
	var workers []context.CancelFunc
	for ; shift.Err() == nil; pace.Wait(shift, in.Every) {
		lag, err := in.requestLag(shift, c)
		in.note(err)
		if err != nil {
			continue
		}
		wanted := int(min(lag/in.LagPerWorker, mostWorkers))
		for len(workers) < wanted {
			workers = append(workers, in.child(Consumer, in.Topic, in.Group).start(shift))
		}
		for _, stop := range workers[wanted:] {
			stop()
		}
		workers = workers[:wanted]
	}
	return nil
}

// start runs the client in the background.
func (in *instance) start(ctx context.Context) context.CancelFunc {
	shift, stop := context.WithCancel(ctx)
	go in.run(shift)
	return stop
}

// requestLag returns the lag of the group of a scaler.
func (in *instance) requestLag(ctx context.Context, c *kgo.Client) (lag int64, err error) {
	commits := kmsg.NewPtrOffsetFetchRequest()
	commits.Groups = []kmsg.OffsetFetchRequestGroup{{Group: in.Group, MemberEpoch: -1}}
	committed, err := commits.RequestWith(ctx, c)
	if err != nil {
		return 0, err
	}
	if err := kerr.ErrorForCode(committed.Groups[0].ErrorCode); err != nil && err != kerr.GroupIDNotFound {
		return 0, err
	}
	for _, t := range committed.Groups[0].Topics {
		for _, p := range t.Partitions {
			lag -= max(p.Offset, 0)
		}
	}
	topic := kmsg.ListOffsetsRequestTopic{Topic: in.Topic}
	for i := range int32(mostWorkers) {
		topic.Partitions = append(topic.Partitions,
			kmsg.ListOffsetsRequestTopicPartition{Partition: i, CurrentLeaderEpoch: -1, Timestamp: -1})
	}
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics = []kmsg.ListOffsetsRequestTopic{topic}
	ends, err := request.RequestWith(ctx, c)
	if err != nil {
		return 0, err
	}
	for _, p := range ends.Topics[0].Partitions {
		if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
			return 0, err
		}
		lag += p.Offset
	}
	return max(lag, 0), nil
}

// test creates a topic, writes to it and reads it with a new group. It deletes two of three topics, and no group.
func (in *instance) test(shift context.Context) error {
	c, err := in.connect()
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, name := in.town.ctx, fmt.Sprintf("%s-%08x", in.Group, in.random.Uint32())
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Topics = []kmsg.CreateTopicsRequestTopic{lab.NewTopic(name, 1, nil)}
	created, err := create.RequestWith(ctx, c)
	if err != nil {
		return err
	}
	if err := kerr.ErrorForCode(created.Topics[0].ErrorCode); err != nil {
		return err
	}
	in.town.pause(time.Second)
	write := func() {
		writing, cancel := context.WithTimeout(ctx, in.Length/4)
		defer cancel()
		in.child(Producer, name, "").run(writing)
	}
	write()
	in.child(Consumer, name, name).run(shift)
	if in.random.IntN(3) == 0 {
		write() // the group keeps this lag
		return nil
	}
	remove := kmsg.NewPtrDeleteTopicsRequest()
	remove.TopicNames, remove.Topics = []string{name}, []kmsg.DeleteTopicsRequestTopic{{Topic: &name}}
	removed, err := remove.RequestWith(ctx, c)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(removed.Topics[0].ErrorCode)
}

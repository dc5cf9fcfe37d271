package members

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
)

const (
	subtopology  = "0"
	beatInterval = time.Second
)

// streamer is the only member of a streams group, with a topology that reads one topic. It speaks the protocol
// itself, because only Java has a client for it, and a JVM for each restart would take the machine's time.
type streamer struct {
	client       *kgo.Client
	group, topic string
	id           string
	epoch        atomic.Int32
	stopBeats    func()
}

// joinStreams joins a group, and waits for the tasks of all partitions.
func joinStreams(ctx context.Context, c Config) (Member, error) {
	client, err := c.NewClient()
	if err != nil {
		return nil, err
	}
	m := &streamer{client: client, group: c.Group, topic: c.Topic, id: rand.Text(), stopBeats: func() {}}
	tasks, err := m.awaitTasks(ctx)
	if err == nil {
		err = m.consume(ctx, tasks[0].Partitions)
	}
	if err != nil {
		m.Leave()
		return nil, err
	}
	beating, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for pace.Wait(beating, beatInterval) == nil {
			_, _ = m.beat(beating, tasks) // the next commit fails if the group has removed the member
		}
	})
	m.stopBeats = func() {
		stop()
		running.Wait()
	}
	c.Joined()
	return m, nil
}

func (m *streamer) awaitTasks(ctx context.Context) ([]kmsg.TaskIDs, error) {
	for {
		tasks, err := m.beat(ctx, []kmsg.TaskIDs{})
		if len(tasks) > 0 || err != nil && !kerr.IsRetriable(err) {
			return tasks, err
		}
		if err := pace.Wait(ctx, beatInterval/4); err != nil {
			return nil, err
		}
	}
}

// beat sends a heartbeat with the tasks that the member has, and returns its new tasks, if any.
func (m *streamer) beat(ctx context.Context, tasks []kmsg.TaskIDs) ([]kmsg.TaskIDs, error) {
	request := kmsg.NewPtrStreamsGroupHeartbeatRequest()
	request.Group = m.group
	request.MemberID = m.id
	request.MemberEpoch = m.epoch.Load()
	request.ActiveTasks = tasks
	request.StandbyTasks = []kmsg.TaskIDs{}
	request.WarmupTasks = []kmsg.TaskIDs{}
	if request.MemberEpoch == 0 {
		request.ProcessID = &m.id
		request.RebalanceTimeoutMillis = 300_000
		request.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{
			Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{SubtopologyID: subtopology, SourceTopics: []string{m.topic}}},
		}
	}
	coordinator, err := m.coordinator(ctx)
	if err != nil {
		return nil, err
	}
	response, err := request.RequestWith(ctx, coordinator)
	if err != nil {
		return nil, err
	}
	if err := kerr.ErrorForCode(response.ErrorCode); err != nil {
		return nil, fmt.Errorf("heartbeat of %s: %w", m.group, err)
	}
	m.epoch.Store(response.MemberEpoch)
	return response.ActiveTasks, nil
}

// coordinator returns the broker for heartbeats, which the client cannot route.
func (m *streamer) coordinator(ctx context.Context) (*kgo.Broker, error) {
	request := kmsg.FindCoordinatorRequest{CoordinatorKeys: []string{m.group}}
	response, err := request.RequestWith(ctx, m.client)
	if err != nil {
		return nil, err
	}
	found := response.Coordinators[0]
	return m.client.Broker(int(found.NodeID)), kerr.ErrorForCode(found.ErrorCode)
}

// consume begins to read partitions at the committed offsets, or else at their start.
func (m *streamer) consume(ctx context.Context, partitions []int32) error {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group = m.group
	response, err := request.RequestWith(ctx, m.client)
	if err != nil {
		return err
	}
	offsets := map[int32]kgo.Offset{}
	for _, p := range partitions {
		offsets[p] = kgo.NewOffset().AtStart()
	}
	for _, topic := range response.Topics {
		for _, p := range topic.Partitions {
			offsets[p.Partition] = kgo.NewOffset().At(p.Offset)
		}
	}
	m.client.AddConsumePartitions(map[string]map[int32]kgo.Offset{m.topic: offsets})
	return kerr.ErrorForCode(response.ErrorCode)
}

func (m *streamer) Poll(ctx context.Context, most int) ([]*kgo.Record, error) {
	return pollRecords(ctx, m.client, most)
}

func (m *streamer) Finish(ctx context.Context, records []*kgo.Record) error {
	next := map[int32]int64{}
	for _, r := range records {
		next[r.Partition] = r.Offset + 1
	}
	topic := kmsg.OffsetCommitRequestTopic{Topic: m.topic}
	for partition, offset := range next {
		topic.Partitions = append(topic.Partitions, kmsg.OffsetCommitRequestTopicPartition{Partition: partition, Offset: offset, LeaderEpoch: -1, Metadata: new("")})
	}
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = m.group
	request.MemberID = m.id
	request.Generation = m.epoch.Load()
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, m.client)
	if err != nil {
		return err
	}
	for _, p := range response.Topics[0].Partitions {
		err = errors.Join(err, kerr.ErrorForCode(p.ErrorCode))
	}
	return err
}

func (m *streamer) Leave() {
	const leaving = -1
	m.stopBeats()
	m.epoch.Store(leaving)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	_, _ = m.beat(ctx, []kmsg.TaskIDs{}) // otherwise its session times out
	m.client.Close()
}

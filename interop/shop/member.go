package shop

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/internal/group"
)

// member is a process in a group of any kind.
type member interface {
	// poll waits for records, and returns at most some.
	poll(ctx context.Context, most int) ([]*kgo.Record, error)
	// finish commits or acknowledges records.
	finish(ctx context.Context, records []*kgo.Record) error
	// leave leaves the group. The records that the member has not finished go to the next one.
	leave()
}

// join returns a new member of a consumer's group. It sets hasJoined when the group has accepted the member.
func (s *Shop) join(ctx context.Context, c *consumer, run int) (member, error) {
	id := kgo.ClientID(s.clientID(c.group, run))
	switch c.kind {
	case group.Streams:
		return joinStreams(ctx, s.site, c, id)
	case group.Share:
		// In the strict mode, the member acquires no records before it polls.
		client, err := s.site.newClient(id, kgo.ShareGroup(c.group), kgo.ConsumeTopics(c.topic),
			kgo.ShareMaxRecords(int32(s.batch())), kgo.ShareMaxRecordsStrict())
		if err != nil {
			return nil, err
		}
		c.hasJoined.Store(awaitSharer(ctx, client, c.group))
		return &sharer{client: client}, nil
	}
	options := []kgo.Opt{id, kgo.ConsumerGroup(c.group), kgo.ConsumeTopics(c.topic), kgo.DisableAutoCommit(),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { c.hasJoined.Store(true) })}
	if c.kind == group.Consumer {
		options = append(options, kgo.ServerSideBalancer())
	}
	client, err := s.site.newClient(options...)
	return committer{client}, err
}

func pollRecords(ctx context.Context, client *kgo.Client, most int) ([]*kgo.Record, error) {
	fetches := client.PollRecords(ctx, most)
	return fetches.Records(), fetches.Err()
}

// committer is a member of a classic group or a consumer group.
type committer struct{ client *kgo.Client }

func (m committer) poll(ctx context.Context, most int) ([]*kgo.Record, error) {
	return pollRecords(ctx, m.client, most)
}

func (m committer) finish(ctx context.Context, records []*kgo.Record) error {
	return m.client.CommitRecords(kgo.PreCommitFnContext(ctx, withoutMetadata), records...)
}

func (m committer) leave() { m.client.Close() }

// withoutMetadata makes a commit like one of Java's consumer. franz-go adds the random id of the member, which would be in
// the undo of seek.
func withoutMetadata(r *kmsg.OffsetCommitRequest) error {
	for _, topic := range r.Topics {
		for i := range topic.Partitions {
			topic.Partitions[i].Metadata = new("")
		}
	}
	return nil
}

// sharer is a member of a share group.
type sharer struct {
	client *kgo.Client
	polled []*kgo.Record
}

// awaitSharer waits until a share group has a member, which its client does not report. It returns false if the context ends first.
func awaitSharer(ctx context.Context, client *kgo.Client, name string) bool {
	request := kmsg.NewPtrShareGroupDescribeRequest()
	request.GroupIDs = []string{name}
	for pace.Wait(ctx, orderEvery/5) == nil {
		response, err := request.RequestWith(ctx, client)
		if err == nil && len(response.Groups) > 0 && len(response.Groups[0].Members) > 0 {
			return true
		}
	}
	return false
}

func (m *sharer) poll(ctx context.Context, most int) (_ []*kgo.Record, err error) {
	m.release()
	m.polled, err = pollRecords(ctx, m.client, most)
	return m.polled, err
}

func (m *sharer) finish(ctx context.Context, records []*kgo.Record) error {
	for _, r := range records {
		r.Ack(kgo.AckAccept)
	}
	return m.client.FlushAcks(ctx)
}

// release releases the records that are not finished, which the client would accept at its next poll. The
// first acknowledgement of a record counts.
func (m *sharer) release() {
	for _, r := range m.polled {
		r.Ack(kgo.AckRelease)
	}
}

func (m *sharer) leave() {
	m.release()
	m.client.Close()
}

package shop

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
)

const (
	shutdownTime = 2 * time.Second // in which a failed consumer is still a member
	longestPause = time.Minute     // of a back-off
)

// consumer is a service that commits and counts the records of a topic.
type consumer struct {
	group, topic string
	canDecode    func(value []byte) bool
	count        *atomic.Int64
	hasJoined    atomic.Bool
}

// start starts a consumer, and waits until it has joined its group.
func (s *Shop) start(t *testing.T, c *consumer) (stop func()) {
	stop = runService(t, func(ctx context.Context) error { return s.supervise(ctx, c) })
	await(t, c.group+" has joined", c.hasJoined.Load)
	return stop
}

// supervise runs a consumer, and starts it again if the variant has restarts.
func (s *Shop) supervise(ctx context.Context, c *consumer) error {
	for run, pause := 1, s.Pause; ; run++ {
		if err := s.runOnce(ctx, c, run); err != nil || s.Reaction == Exits {
			return err
		}
		if err := pace.Wait(ctx, pause); err != nil {
			return err
		}
		if s.Reaction == BacksOff {
			pause = min(2*pause, longestPause)
		}
	}
}

// runOnce is the life of a consumer's process. It returns nil after it has left its group at a poison pill.
func (s *Shop) runOnce(ctx context.Context, c *consumer, run int) error {
	client, err := s.site.newClient(kgo.ClientID(s.clientID(c.group, run)), kgo.ConsumerGroup(c.group), kgo.ConsumeTopics(c.topic),
		kgo.DisableAutoCommit(), kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { c.hasJoined.Store(true) }))
	if err != nil {
		return err
	}
	defer client.Close()
	// A commit for each record of a burst would keep the node busy.
	if err := c.readToPill(ctx, client, 1+s.Burst/20); err != nil {
		return err
	}
	switch s.Reaction {
	case Hangs:
		<-ctx.Done()
	case Restarts, BacksOff:
		return pace.Wait(ctx, shutdownTime)
	}
	return ctx.Err()
}

// readToPill commits batches of records, up to the first record that it cannot decode.
func (c *consumer) readToPill(ctx context.Context, client *kgo.Client, batch int) error {
	// A commit is not canceled, because the broker could store it without its records being counted.
	committing := kgo.PreCommitFnContext(context.WithoutCancel(ctx), withoutMetadata)
	for ctx.Err() == nil {
		fetches := client.PollRecords(ctx, batch)
		if err := fetches.Err(); err != nil {
			return err
		}
		records := fetches.Records()
		pill := slices.IndexFunc(records, func(r *kgo.Record) bool { return !c.canDecode(r.Value) })
		if pill >= 0 {
			records = records[:pill]
		}
		if len(records) > 0 {
			if err := client.CommitRecords(committing, records...); err != nil {
				return err
			}
			c.count.Add(int64(len(records)))
		}
		if pill >= 0 {
			return nil
		}
	}
	return ctx.Err()
}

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

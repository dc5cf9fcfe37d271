package topic

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic/batch"
)

// Limits on the reading of the log of the share coordinator. Kafka writes the whole state of a queue after 500 updates, so the
// newest offsets suffice unless a busy group shares the partition with an idle one.
const (
	stateOffsets = 100_000 // the newest offsets that are read in each partition
	stateBytes   = 32 << 20
)

// readStates sets the offsets of the queues whose state it finds in __share_group_state. It returns the remaining queues, and
// why the first of them was not found.
func (c *Cluster) readStates(ctx context.Context, g *Group, all []*queue) (unknown []*queue, why error) {
	if all == nil {
		return nil, nil
	}
	if err := c.resume(ctx, ""); err != nil {
		return all, err
	}
	log := c.topics[journal.Shares]
	if log == nil || len(log.partitions) == 0 {
		return all, errors.New(journal.Shares + " is not visible to the user")
	}
	keys := map[*queue]journal.QueueKey{}
	logs := map[*queue]*stateLog{}
	options := &journal.Options{Codec: c.Codec, WantsGroup: func(name string) bool { return name == g.Name }}
	byIndex := stateLogs{}
	for _, q := range all {
		id, _ := base64.RawURLEncoding.DecodeString(cmp.Or(c.topics[q.Topic], &topic{}).id) // readTopic has encoded the id, so it is valid
		keys[q] = journal.QueueKey{Group: g.Name, TopicID: string(id), Partition: q.Index}
		index := keys[q].Log(len(log.partitions))
		if byIndex[index] == nil {
			byIndex[index] = &stateLog{Reader: options.Reader(journal.Shares)}
		}
		logs[q] = byIndex[index]
	}
	if err := c.readStateLogs(ctx, byIndex); err != nil {
		return all, fmt.Errorf("%s cannot be read: %w", journal.Shares, err)
	}
	for _, q := range all {
		open, err := logs[q].open(keys[q])
		if err != nil {
			unknown = append(unknown, q)
			why = cmp.Or(why, err)
			continue
		}
		g.Offsets[q.Topic][q.Index] = Commit{Offset: open.Oldest, Share: Share{Start: open.Start, Finished: open.Finished, Retried: open.Retried}}
	}
	return unknown, why
}

// readStateLogs passes the newest records of some partitions to their readers.
func (c *Cluster) readStateLogs(ctx context.Context, all stateLogs) error {
	q := Query{Topic: journal.Shares, Partition: All, Window: batch.Everything(), Parts: map[Part]batch.Range{}, Count: All, MaxBytes: stateBytes}
	parts := lists.Map(slices.Sorted(maps.Keys(all)), func(index int32) Part { return Part{journal.Shares, index} })
	for _, logs := range c.Extents(ctx, parts, -1) {
		if logs.Err != nil {
			return logs.Err
		}
		e := logs.Extents[0]
		all[e.Partition].failure = e.Err
		if e.Err == nil {
			q.Parts[e.Part] = batch.Range{From: max(e.Log.From, e.Log.To-stateOffsets), To: e.Log.To}
		}
	}
	r, err := c.Read(ctx, q, all)
	for _, gap := range r.Unread {
		all[gap.Partition].failure = cmp.Or(gap.Err, errors.New("it has too many records"))
	}
	return err
}

// stateLog is a partition of the log of the share coordinator.
type stateLog struct {
	*journal.Reader
	failure error // why its newest records are missing
}

// open returns the records of a queue from its oldest unfinished one on.
func (l *stateLog) open(key journal.QueueKey) (journal.Open, error) {
	if err := cmp.Or(l.failure, l.Err); err != nil {
		return journal.Open{}, fmt.Errorf("%s cannot be read: %w", journal.Shares, err)
	}
	open, ok := l.Open(key)
	if !ok {
		return open, errors.New("the newest records of " + journal.Shares + " lack the state of the group")
	}
	return open, nil
}

// stateLogs is a batch.Sink that passes the batches of __share_group_state to the readers of their partitions.
type stateLogs map[int32]*stateLog

func (all stateLogs) Add(batches []batch.Batch) error {
	for i := range batches {
		all[batches[i].Partition].Add(&batches[i].Batch)
	}
	return nil
}

// Find is only called for a query with a Count.
func (stateLogs) Find([]batch.Batch, func(batch.Place)) error { return errors.ErrUnsupported }

func (stateLogs) Flush() error { return nil }

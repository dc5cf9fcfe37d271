package topic

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/node/fetch"
	"github.com/kscope/kscope/internal/source/journal"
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
	var indexes []int32
	for _, q := range all {
		id, _ := base64.RawURLEncoding.DecodeString(cmp.Or(c.topics[q.Topic], &topic{}).id) // readTopic has encoded the id, so it is valid
		keys[q] = journal.QueueKey{Group: g.Name, TopicID: string(id), Partition: q.Index}
		indexes = append(indexes, keys[q].Log(len(log.partitions)))
	}
	claims := lists.Map(lists.Distinct(indexes), func(index int32) journal.Claim {
		return journal.Claim{Place: places.Of(journal.Shares, index), Newest: stateOffsets}
	})
	d := &journal.Driver{Cluster: journals{c, ctx}, Budget: fetch.NewBudget(stateBytes)}
	stretches := d.Locate(&journal.Options{Codec: c.Codec, WantsGroup: func(name string) bool { return name == g.Name }}, claims)
	d.Read(ctx, stretches, nil)
	byIndex := lists.ByKey(stretches, func(x *journal.Stretch) int32 { return x.Index })
	for i, q := range all {
		open, err := openIn(byIndex[indexes[i]], keys[q])
		if err != nil {
			unknown = append(unknown, q)
			why = cmp.Or(why, err)
			continue
		}
		g.Offsets[q.Topic][q.Index] = Commit{Offset: open.Oldest, Share: Share{Start: open.Start, Finished: open.Finished, Retried: open.Retried}}
	}
	return unknown, why
}

// openIn returns the records of a queue from its oldest unfinished one on.
func openIn(x *journal.Stretch, key journal.QueueKey) (journal.Open, error) {
	if x.Why != nil {
		return journal.Open{}, fmt.Errorf("%s cannot be read: %w", journal.Shares, x.Why)
	}
	if x.Reader.Err != nil {
		return journal.Open{}, fmt.Errorf("%s cannot be read: %w", journal.Shares, x.Reader.Err)
	}
	open, ok := x.Reader.Open(key)
	if !ok {
		return open, errors.New("the newest records of " + journal.Shares + " lack the state of the group")
	}
	return open, nil
}

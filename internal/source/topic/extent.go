package topic

import (
	"cmp"
	"context"

	"github.com/kscope/kscope/internal/traffic/batch"
	"github.com/kscope/kscope/tape"
)

// Extent is the log of a partition.
type Extent struct {
	Partition int32
	TopicID   string      // "" for brokers before 2.8
	Log       batch.Range // from the start to the high watermark
	// At is the offset of the first record at or after a time, or the end if there is none.
	At  int64
	Err error // why the figures are unknown
}

// Extents returns the logs of some partitions of a topic, or of all if there are none. It looks up a time in
// milliseconds since 1970, unless that is negative.
func (c *Cluster) Extents(ctx context.Context, name string, indexes []int32, time int64) ([]Extent, error) {
	if err := c.begin(ctx, name); err != nil {
		return nil, err
	}
	t, err := c.find(ctx, name, "Read")
	if err != nil {
		return nil, err
	}
	if err := t.check(indexes); err != nil {
		return nil, err
	}
	some := t.partitions
	if len(indexes) > 0 {
		some = nil
	}
	for _, index := range indexes {
		some = append(some, t.partitions[index])
	}
	// In this order, a record that arrives between the requests is found, or is after the end.
	found := map[*partition]int64{}
	lookups := logLookups()
	if time >= 0 {
		lookups = append(lookups, lookup{time, uncommitted, func(p *partition, entry tape.Value) { found[p] = offsetIn(entry) }})
	}
	err = c.listOffsets(ctx, some, lookups...)
	all := make([]Extent, len(some))
	for i, p := range some {
		all[i] = Extent{Partition: p.index, TopicID: t.id, Log: p.log, At: p.log.To, Err: cmp.Or(err, p.err)}
		if offset, ok := found[p]; ok && offset >= 0 {
			all[i].At = min(max(offset, p.log.From), p.log.To)
		}
	}
	return all, err
}

// KeepsStart reports whether the configs of a topic show that retention never moves the start of its logs.
func (c *Cluster) KeepsStart(ctx context.Context, name string) bool {
	s := c.settings(ctx, name)
	return s["cleanup.policy"] == "compact" || s["retention.ms"] == "-1" && s["retention.bytes"] == "-1"
}

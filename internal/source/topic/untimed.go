package topic

import (
	"context"
	"fmt"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic/batch"
)

// untimed returns the partitions whose brokers have found no offset for a time, although the last batch of the partition is at
// or after that time. Some implementations of Kafka never find one. A broker that has found an offset in any partition is
// trusted, so most lookups need no further request.
func (c *Cluster) untimed(ctx context.Context, all []*partition, at int64, found map[*partition]int64) (map[*partition]bool, error) {
	hasIndex := map[int32]bool{}
	for p, offset := range found {
		if offset >= 0 && offset < p.log.To {
			hasIndex[p.leader] = true
		}
	}
	doubted := lists.Where(all, func(p *partition) bool { return p.err == nil && p.log.Len() > 0 && !hasIndex[p.leader] })
	isUntimed := map[*partition]bool{}
	if doubted == nil {
		return isUntimed, nil
	}
	for _, p := range doubted {
		p.rest = batch.Range{From: p.log.To - 1, To: p.log.To}
	}
	r := &reader{Cluster: c, partitions: doubted}
	s := &scan{reader: r, until: time.Now().Add(remoteTime), take: func(last []batch.Batch) error {
		for i := range last {
			if b := &last[i]; b.MaxTimestamp >= at && b.Count != 0 { // compaction can leave a batch without records
				isUntimed[r.partitionAt(b.Topic, b.Partition)] = true
			}
		}
		return nil
	}}
	err := s.run(ctx, doubted)
	for _, p := range doubted {
		p.err = nil // a batch that cannot be read is no evidence against the broker
		p.rest = batch.Range{}
	}
	return isUntimed, err
}

// untimedText says what is wrong with a partition that is untimed.
func (p *partition) untimedText() string {
	return fmt.Sprintf("broker %d finds no offset for that time, although %s has a later record", p.leader, p)
}

// startUntimed lets a query with a start time read a partition from its start, if the broker cannot look up times. The sink then
// leaves out the older records.
func (r *reader) startUntimed(ctx context.Context, some []*partition, starts map[*partition]int64) error {
	if r.times.From <= 0 {
		return nil
	}
	isUntimed, err := r.untimed(ctx, some, r.times.From, starts)
	for _, p := range some {
		if isUntimed[p] {
			starts[p] = p.log.From
			r.noteOnce("untimed", p.untimedText()+"; such partitions are searched from their start")
		}
	}
	return err
}

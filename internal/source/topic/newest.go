package topic

import (
	"cmp"
	"context"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic/batch"
)

// newestBytes is what Newest reads of a broker, apart from one larger batch, once it has any record.
const newestBytes = 256 << 10

// Newest returns about the newest records with values of a topic, the newest first. It is meant for a guess about the
// topic, so it reads little, and does not wait for a silent broker if another one has returned records. The error is
// nil if any partition could be read.
func (c *Cluster) Newest(ctx context.Context, name string, count int) ([]Sampled, error) {
	topics, err := c.open(ctx, name)
	if err != nil {
		return nil, err
	}
	type result struct {
		records []Sampled
		err     error
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	byLeader := lists.GroupBy(topics[0].partitions, func(p *partition) int32 { return p.leader })
	results, began := make(chan result, len(byLeader)), time.Now()
	for _, some := range byLeader {
		own := c.fork()
		partitions := lists.Each(some, func(p *partition) *partition { return own.topics[name].partitions[p.index] })
		go func() {
			records, err := own.newestOf(ctx, partitions, count)
			results <- result{records, err}
		}()
	}
	var all []Sampled
	var late <-chan time.Time
	for left, hasAny := len(byLeader), false; left > 0; left-- {
		select {
		case r := <-results:
			all, hasAny = append(all, r.records...), hasAny || r.err == nil
			if err = r.err; hasAny {
				err = nil
			}
			if late == nil && len(all) > 0 { // the others have the same distance
				late = time.After(max(2*time.Since(began), time.Second))
			}
		case <-late:
			left = 0
		}
	}
	sortNewestFirst(all)
	return all[:min(len(all), count)], err
}

// newestOf steps back from the ends of some partitions until it has enough records, or bytes.
func (c *Cluster) newestOf(ctx context.Context, partitions []*partition, count int) (all []Sampled, err error) {
	const growth, mostBytes = 8, 16 * newestBytes // a log can end with many tombstones or markers
	if err := c.measure(ctx, partitions); err != nil {
		return nil, err
	}
	sink := collector(&all, true)
	s := &scan{reader: &reader{Cluster: c, partitions: partitions, times: batch.Unbounded()}, take: sink.Add}
	ends := lists.Each(partitions, func(p *partition) int64 { return p.log.To })
	for step, hasOlder := int64(count), true; hasOlder && len(all) < count && s.fetched < mostBytes; step *= growth {
		if hasOlder, s.budget = false, s.fetched+newestBytes; len(all) > 0 && s.fetched >= newestBytes {
			break
		}
		for i, p := range partitions {
			p.rest = batch.Range{From: max(ends[i]-step, p.log.From), To: ends[i]}
			ends[i], hasOlder = p.rest.From, hasOlder || p.err == nil && p.rest.From > p.log.From
		}
		if err := s.run(ctx, partitions); err != nil {
			return all, err
		}
	}
	if len(all) > 0 {
		return all, nil
	}
	for _, p := range partitions {
		err = cmp.Or(err, p.err)
	}
	return all, err
}

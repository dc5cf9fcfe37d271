package topic

import (
	"cmp"
	"container/heap"
	"context"
	"slices"

	"github.com/kscope/kscope/internal/traffic/batch"
)

// Limits on the offsets of a partition that are searched in one step.
const (
	leastStep = 1 << 10 // that the limit for all partitions leaves
	mostSteps = 1 << 16 // of all partitions together
)

// lane is a partition while the records of a limit are chosen.
type lane struct {
	*partition
	unsearched batch.Range
	step       int64
	found      []batch.Place // in the last step, and not chosen yet; the next one is last
	chosen     batch.Range
}

// lanes is a heap of those with a record. The top has the next one to choose.
type lanes struct {
	all    []*lane
	oldest bool
}

func (h *lanes) Len() int      { return len(h.all) }
func (h *lanes) Swap(i, j int) { h.all[i], h.all[j] = h.all[j], h.all[i] }
func (h *lanes) Push(l any)    { h.all = append(h.all, l.(*lane)) }

func (h *lanes) Pop() (l any) {
	l, h.all = h.all[len(h.all)-1], h.all[:len(h.all)-1]
	return l
}

func (h *lanes) Less(i, j int) bool {
	a, b := h.all[i].next(), h.all[j].next()
	if a.Timestamp == b.Timestamp {
		return a.Partition < b.Partition == h.oldest
	}
	return a.Timestamp < b.Timestamp == h.oldest
}

func (l *lane) next() batch.Place { return l.found[len(l.found)-1] }

// choose takes the next record of a lane.
func (l *lane) choose() {
	offset := l.next().Offset
	if l.found = l.found[:len(l.found)-1]; l.chosen.Len() == 0 {
		l.chosen = batch.Range{From: offset, To: offset + 1}
	}
	l.chosen = batch.Range{From: min(l.chosen.From, offset), To: max(l.chosen.To, offset+1)}
}

// limit narrows the offsets that are wanted to those of the newest or oldest records. It merges the
// partitions by their timestamps, from that end on, so it keeps only positions and no records.
func (r *reader) limit(ctx context.Context) error {
	all := make([]*lane, len(r.partitions))
	for i, p := range r.partitions {
		all[i] = &lane{partition: p, unsearched: p.want, step: min(int64(r.Count), mostSteps) + 1} // one more shows whether any are left out
	}
	choose := r.chooseFrom
	if r.CountsEach {
		choose = r.chooseEach
	}
	err := choose(ctx, all)
	for _, l := range all {
		if l.err == nil {
			l.want, r.HasMore, r.Unsearched = l.chosen, r.HasMore || len(l.found) > 0, r.Unsearched+l.unsearched.Len()+l.rest.Len()
		}
	}
	r.Markers, r.Aborted = 0, 0
	return err
}

// chooseFrom chooses the records of the limit. After an error, it goes on among those that were found.
func (r *reader) chooseFrom(ctx context.Context, all []*lane) (err error) {
	ready, empty := &lanes{oldest: r.Oldest}, all
	for range r.Count {
		if err == nil {
			err = r.fill(ctx, empty)
		}
		for _, l := range empty {
			if len(l.found) > 0 {
				heap.Push(ready, l)
			}
		}
		if ready.Len() == 0 {
			break
		}
		top := ready.all[0]
		if top.choose(); len(top.found) > 0 {
			heap.Fix(ready, 0)
			empty = nil
		} else {
			empty = []*lane{heap.Pop(ready).(*lane)}
		}
	}
	return err
}

// chooseEach chooses the records of the limit in each lane.
func (r *reader) chooseEach(ctx context.Context, all []*lane) error {
	for open, n := slices.Clone(all), 0; n < r.Count && len(open) > 0; n++ {
		if err := r.fill(ctx, open); err != nil {
			return err
		}
		open = slices.DeleteFunc(open, func(l *lane) bool { return len(l.found) == 0 })
		for _, l := range open {
			l.choose()
		}
	}
	return nil
}

// fill searches on in some lanes, until each has a record or has no more offsets.
func (r *reader) fill(ctx context.Context, some []*lane) error {
	most := max(mostSteps/int64(len(r.partitions)), leastStep)
	for len(some) > 0 {
		some = slices.DeleteFunc(slices.Clone(some), func(l *lane) bool { return len(l.found) > 0 || l.unsearched.Len() == 0 || l.err != nil })
		lanes, partitions := map[*partition]*lane{}, make([]*partition, len(some))
		for i, l := range some {
			lanes[l.partition], partitions[i] = l, l.partition
			l.advance(min(l.step, most, l.unsearched.Len()), r.Oldest)
		}
		found := func(p batch.Place) {
			l := lanes[r.partitionAt(cmp.Or(p.Topic, r.Topic), p.Partition)]
			l.found = append(l.found, p)
		}
		s := &scan{reader: r, isolation: r.isolation(), take: func(all []batch.Batch) error { return r.sink.Find(r.visible(all), found) }}
		err := s.run(ctx, partitions)
		for _, l := range some {
			if r.Oldest {
				slices.Reverse(l.found)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// advance moves some offsets that were not searched to the rest of the partition.
func (l *lane) advance(n int64, oldest bool) {
	const growth = 8
	if l.rest, l.step = l.unsearched, n*growth; oldest {
		l.rest.To, l.unsearched.From = l.rest.From+n, l.rest.From+n
	} else {
		l.rest.From, l.unsearched.To = l.rest.To-n, l.rest.To-n
	}
}

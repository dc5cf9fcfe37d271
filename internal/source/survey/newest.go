package survey

import (
	"cmp"
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/tail"
	"github.com/kscope/kscope/internal/traffic"
)

// The limits of the sample of the newest records.
const (
	tailBytes    = 64 << 10 // the size of the sample of a partition
	tailsOfTopic = 32       // partitions
	allTails     = 256      // partitions
)

// newest are the batches that a check has read at the end of a log. If the check goes on, it only reads what has arrived
// since.
type newest struct {
	data       []byte
	from, next int64 // offsets
}

// chooseTails returns the partitions to read. Selected topics come first, then topics with a lag or growth. Each topic gets one
// partition before any gets a second.
func (s *survey) chooseTails(samples map[string]*tail.Sample, all map[string]interest) (chosen []partition) {
	rank := func(topic string) int {
		if s.isSelected(topic) {
			return 0
		}
		return 1
	}
	var turns [tailsOfTopic][]partition
	for _, name := range slices.SortedFunc(maps.Keys(all), func(a, b string) int {
		return cmp.Or(
			cmp.Compare(rank(a), rank(b)), cmp.Compare(all[b].lag, all[a].lag), cmp.Compare(all[b].growth, all[a].growth), cmp.Compare(a, b),
		)
	}) {
		grown := samples[name].Grown
		indexes := slices.SortedFunc(maps.Keys(grown), func(a, b int32) int {
			return cmp.Or(cmp.Compare(grown[b].Len(), grown[a].Len()), cmp.Compare(a, b))
		})
		for i, index := range indexes[:min(len(indexes), tailsOfTopic)] {
			turns[i] = append(turns[i], partition{name, index})
		}
	}
	chosen = slices.Concat(turns[:]...)
	return chosen[:min(len(chosen), allTails)]
}

// tailOf returns the piece with the newest records of a partition that have not been read.
func (s *survey) tailOf(p partition) *piece {
	log := s.extents.at(p)
	g := s.grains[p.topic]
	log.start = s.localStart(p)
	x := &piece{partition: p, from: max(log.end-tail.Most, log.start), size: tailBytes}
	if g.batch > tailBytes {
		x.from = max(log.end-1, log.start)
		x.size = g.sizeFor(0, 0)
	}
	if old, ok := s.newest[p]; ok && x.from <= old.next && old.next <= log.end {
		x.from = old.next
	}
	return x
}

// readTails reads the partitions of chooseTails, as far as the budgets allow. If the records of a partition are too large to
// reach its end, readTails tries once more with fewer records.
func (s *survey) readTails(samples map[string]*tail.Sample, wanted map[string]interest, whole *budget) {
	const waves = 3 // later waves get the bytes that the estimates have left over
	first := s.partOf(whole, firstTailBytes)
	further := s.partOf(whole, furtherTailBytes)
	hasFirst := map[string]bool{}
	if s.Watch { // no user waits for a renewal
		further = s.partOf(whole, firstTailBytes)
	}
	var continued, open []*piece
	for _, p := range s.chooseTails(samples, wanted) {
		x := s.tailOf(p)
		old := s.newest[p]
		x.budget = further
		if !hasFirst[p.topic] || s.selected[p.topic] || wanted[p.topic].isBehind {
			x.budget = first
			hasFirst[p.topic] = true
		}
		if old.data != nil && old.next == x.from {
			x.budget.bytes -= int64(len(old.data))
			x.budget = whole
			continued = append(continued, x)
		} else {
			open = append(open, x)
		}
	}
	open = append(continued, open...)
	for range waves {
		pl := &plan{}
		open = lists.Where(open, func(p *piece) bool { return !s.unreadable[p.topic] && (pl.isFull() || !pl.add(p)) })
		s.fetch(pl)
		var again []*piece
		for _, p := range pl.pieces {
			next := s.takeTail(p, samples[p.topic])
			end := s.extents.at(p.partition).end
			if p.why == nil && next < end && p.size == tailBytes {
				from := max(end-max(2*(next-p.from), 1), p.from)
				again = append(again, &piece{partition: p.partition, from: from, size: 4 * tailBytes, budget: p.budget})
			}
		}
		open = append(again, open...)
	}
}

// takeTail passes a piece to a sample, and returns the offset after its batches.
func (s *survey) takeTail(p *piece, sample *tail.Sample) (next int64) {
	if p.why != nil && p.why.kind == traffic.Denied {
		s.unreadable[p.topic] = true
	}
	var data []byte
	from := p.from
	if old := s.newest[p.partition]; old.next == p.from {
		data = old.data
		from = old.from
	}
	for b := range batchesIn(p.records()) {
		data = append(data, b.Bytes...)
	}
	if next = sample.Read(s.walker, p.index, from, data); next > 0 && s.Prolong != nil {
		s.newest[p.partition] = newest{data, from, next}
	}
	return next
}

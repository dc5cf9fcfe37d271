package survey

import (
	"context"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/record"
)

// The leader hands out the markers of transactions together with records. Some consumers, such as librdkafka, do not acknowledge
// them. Their locks then expire until the delivery limit, so that a healthy group seems to fail on records and to lose them.

const (
	checkedLosses = 4   // the number of newest losses that are checked in each queue
	markerBytes   = 256 // are more than a marker has
)

// failures describes the offsets at which the deliveries of a queue have failed.
type failures struct {
	isRecord   map[int64]bool
	hasMarkers bool // one of the offsets was not a record
}

// failedOffsets returns a sample of the offsets at which the deliveries of a queue have failed.
func failedOffsets(q *traffic.Queue) (all []int64) {
	if q.Deliveries > 0 {
		all = append(all, q.Oldest)
	}
	if n := len(q.Delays); n > 0 {
		all = lists.AppendNew(all, q.Delays[n-1].Offset)
	}
	// Other consumers acknowledge markers as they reject records, but at their first delivery.
	retried := lists.Where(q.Losses, func(l traffic.Loss) bool { return l.Deliveries > 1 })
	for _, l := range retried[max(len(retried)-checkedLosses, 0):] {
		all = lists.AppendNew(all, l.Offset)
	}
	return all
}

// isOvertaken reports whether the last two states of a queue have finished records after the same oldest offset. A marker
// looks like that until its first lock expires.
func (q *queue) isOvertaken() bool {
	n := len(q.past)
	return n >= 2 && q.past[n-2].Ahead > 0 && q.past[n-2].Oldest == q.state.Oldest
}

// isMarker reports whether an offset is known to have no record.
func (f *failures) isMarker(offset int64) bool {
	isRecord, ok := f.isRecord[offset]
	return ok && !isRecord
}

// checkFailures finds the queues that fail on markers, and removes what their logs would wrongly show.
func (s *survey) checkFailures(ctx context.Context) {
	before := s.queues.failures
	s.queues.failures = map[journal.QueueKey]*failures{}
	pl := &plan{}
	room := s.partOf(&budget{bytes: s.FetchLimit}, furtherBytes)
	owners := map[*piece]*failures{}
	for _, q := range s.knownQueues() {
		old := before[q.QueueKey]
		now := &failures{isRecord: map[int64]bool{}}
		if old == nil {
			old = &failures{}
		}
		now.hasMarkers = old.hasMarkers
		s.queues.failures[q.QueueKey] = now
		offsets := failedOffsets(q.state)
		if q.isOvertaken() {
			offsets = lists.AppendNew(offsets, q.state.Oldest)
		}
		for _, offset := range offsets {
			p := &piece{partition: partition{q.offset.Topic, q.Partition}, from: offset, size: markerBytes, budget: room}
			if isRecord, ok := old.isRecord[offset]; ok {
				now.isRecord[offset] = isRecord
			} else if s.leaderOf(p.partition) != nil && !s.unreadable[p.topic] && pl.add(p) {
				owners[p] = now
			}
		}
	}
	if pl.pieces != nil {
		s.fetch(pl)
	}
	for p, f := range owners {
		f.isRecord[p.from] = !lacksRecord(p)
	}
	for _, q := range s.knownQueues() {
		f := s.queues.failures[q.QueueKey]
		f.hasMarkers = f.hasMarkers || slices.ContainsFunc(failedOffsets(q.state), f.isMarker)
		if f.hasMarkers {
			q.ignoreFailures(f)
			reason := "the consumers of a share group do not acknowledge the markers of transactions, which then look like records that fail"
			s.skip(ctx, deliveries, obstacle{kind: traffic.NotSent, node: -1, reason: reason})
		} else if f.isMarker(q.state.Oldest) { // no marker has failed yet, so the losses are records
			q.passMarkers()
		}
	}
}

// lacksRecord reports whether a piece shows that its first offset is a marker, or was compacted. A larger batch can be missing.
func lacksRecord(p *piece) bool {
	var b record.Batch
	return p.why == nil && b.ReadHeader(p.records()) && (b.Control || b.BaseOffset > p.from)
}

// ignoreFailures is like passMarkers, but keeps only the losses that are known to be records.
func (q *queue) ignoreFailures(f *failures) {
	losses := q.state.Losses
	q.passMarkers()
	q.state.Losses, q.state.Delays = nil, nil
	for _, l := range losses {
		if f.isRecord[l.Offset] {
			l.Records, l.InARow = 1, 1
			q.state.Losses = append(q.state.Losses, l)
		}
	}
}

// passMarkers lets a queue stand after the newest record that it has finished.
func (q *queue) passMarkers() {
	reached := func(s traffic.QueueState) traffic.QueueState {
		return traffic.QueueState{At: s.At, Oldest: s.Reached, Reached: s.Reached, IsSet: s.IsSet}
	}
	state := *q.state // the reader has the original
	state.QueueState = reached(state.QueueState)
	state.Following = 0
	q.state = &state
	q.past = slices.CompactFunc(lists.Map(q.past, reached), func(a, b traffic.QueueState) bool { return a.Oldest == b.Oldest })
}

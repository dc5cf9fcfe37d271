package profile

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/batch"
	"github.com/kscope/kscope/record"
)

// NewestRecords is the number of records that are kept of each partition.
const NewestRecords = 200

const (
	// recent is the age up to which a batch shows what producers do now.
	recent = 5 * time.Minute
	// leastAhead allows for the clock of this machine.
	leastAhead = time.Minute
	longestKey = 256 // bytes; the partitions of longer ones are not compared
)

// Newest is a sample of the last records in each partition of a topic. Its exported fields must be set first.
type Newest struct {
	Topic      string
	Partitions int32
	Retention  time.Duration // 0 for none
	Compacts   bool
	// Grown has the offsets that each partition with records has got while it was watched. They can be empty.
	Grown map[int32]guarantees.Range
	// Visit receives each record that is read, which is valid until it returns. It may be nil.
	Visit func(*record.Record)

	logs  map[int32]*log
	peaks []*entry
	seed  maphash.Seed
}

// Read replaces the batches of a partition with the complete and valid ones that some bytes begin with, which were
// fetched from an offset. It returns the offset after them, or 0 if there are none.
func (s *Newest) Read(w *record.Walker, partition int32, from int64, data []byte) (next int64) {
	if s.logs == nil {
		s.logs, s.seed = map[int32]*log{}, maphash.MakeSeed()
	}
	l := &log{first: from}
	for b, ok := record.ReadBatch(data); ok && b.Valid(); b, ok = record.ReadBatch(data) {
		x := &write{Batch: b, isAbort: batch.Aborts(&b)}
		x.Bytes, data = nil, data[b.Size:]
		l.add(x)
		for w.Start(&b); !b.Control && w.Next(); {
			if b.LastOffset-w.Record.Offset >= NewestRecords {
				l.first = w.Record.Offset + 1
				continue
			}
			if len(l.records) == NewestRecords { // the oldest one gives way
				l.first = max(l.first, l.records[0].offset+1)
			}
			l.first = min(l.first, w.Record.Offset) // a batch can begin before the offset that was asked for
			l.records = append(l.records[max(len(l.records)+1-NewestRecords, 0):], s.entryOf(x, partition, &w.Record))
			if s.Visit != nil {
				s.Visit(&w.Record)
			}
		}
	}
	if l.next > 0 {
		s.logs[partition] = l
	}
	return l.next
}

// WasRead reports whether the sample has a batch.
func (s *Newest) WasRead() bool { return len(s.logs) > 0 }

// hasEventTimes reports whether timestamps go back further and more often than retries and clocks explain. A copy
// has the timestamp of its original.
func (l *log) hasEventTimes() bool {
	const leastReversal, leastReversals = 10 * time.Second, 3
	type identity struct {
		millis  int64
		content uint64
	}
	last, reversals := map[int64]int64{}, 0
	isKnown := map[identity]bool{}
	for _, e := range l.records {
		id := identity{e.millis, e.content}
		if isKnown[id] && e.size > 0 {
			continue
		}
		isKnown[id] = true
		if last[e.batch.ProducerID]-e.millis >= leastReversal.Milliseconds() {
			reversals++
		}
		last[e.batch.ProducerID] = e.millis
	}
	return reversals >= leastReversals
}

func (s *Newest) entryOf(b *write, partition int32, r *record.Record) *entry {
	e := newEntry(s.seed, s.Topic, b, partition, r)
	e.isFresh = r.Offset >= s.Grown[partition].From
	return e
}

// Peak adds the record of a partition with the highest timestamp, which can be far from its end.
func (s *Newest) Peak(partition int32, offset, millis int64) {
	s.peaks = append(s.peaks, &entry{batch: &write{}, partition: partition, offset: offset, millis: millis})
}

// Tail returns the facts about the sample at a time.
func (s *Newest) Tail(now time.Time) traffic.Tail {
	t := traffic.Tail{Topic: s.Topic, Retention: s.Retention, Compacts: s.Compacts}
	var all []*entry
	var batches []*write
	for _, index := range slices.Sorted(maps.Keys(s.logs)) {
		all, batches = append(all, s.logs[index].records...), append(batches, s.logs[index].batches...)
		t.EventTimes = t.EventTimes || s.logs[index].hasEventTimes()
	}
	slices.SortStableFunc(all, func(a, b *entry) int { return cmp.Compare(a.millis, b.millis) })
	slices.SortStableFunc(batches, func(a, b *write) int { return cmp.Compare(a.MaxTimestamp, b.MaxTimestamp) })
	t.Future = mark(lists.Where(slices.Concat(all, s.peaks), func(e *entry) bool {
		return e.millis > now.Add(leastAhead).UnixMilli()
	}))
	t.Ancient, t.Pace = mark(s.ancient(all, now)), s.pace(batches, now)
	t.Shape = shapeOf(batches, all)
	addProducers(&t, batches, all, now)

	all = slices.DeleteFunc(all, (*entry).isAborted)
	letters := lettersAmong(all)
	t.Records, t.Formats, t.Letters = int64(len(all)), formats(all, now), countLetters(letters)
	t.HasLetters = len(letters) > 0
	t.HasFailures = slices.ContainsFunc(all, func(e *entry) bool { return e.letter != nil })
	t.Keys = s.keys(all)
	t.Remains = s.remains(all)
	t.Sizes = sizes(lists.Where(all, func(e *entry) bool { return e.partition == t.Keys.Busiest }))
	addCopies(&t, all)
	t.Echoes = echoes(all)
	return t
}

// timeOf returns the time of a write as far as its timestamp shows it. JSON has no years after 9999.
func timeOf(millis int64, now time.Time) time.Time {
	return time.UnixMilli(min(max(millis, 0), now.UnixMilli())).In(now.Location())
}

// ancient returns the records for Tail.Ancient.
func (s *Newest) ancient(all []*entry, now time.Time) []*entry {
	isKept := func(e *entry) bool { return s.Retention == 0 || e.millis >= now.Add(-s.Retention-recent).UnixMilli() }
	areExpired := !slices.ContainsFunc(all, isKept) // a newer record protects its whole segment
	return lists.Where(all, func(e *entry) bool {
		isInSeconds := e.millis < guarantees.SecondsEndAt && (e.isFresh || s.Retention > 0)
		isExpired := e.isFresh && areExpired
		return e.millis > 0 && (isInSeconds || isExpired)
	})
}

func (s *Newest) pace(batches []*write, now time.Time) (p traffic.Pace) {
	for index, grown := range s.Grown {
		if l := s.logs[index]; l == nil || l.next < grown.To {
			return p
		}
	}
	writes := lists.Where(batches, func(b *write) bool { return !b.Control })
	if traffic.IsHeartbeat(s.Topic) {
		writes = writes[max(len(writes)-traffic.Beats, 0):]
	}
	for _, b := range writes {
		p.Add(timeOf(b.MaxTimestamp, now), int64(max(b.Count, 1)))
	}
	return p
}

// mark sorts some records, and returns their offsets.
func mark(all []*entry) (marked []traffic.Marked) {
	slices.SortFunc(all, func(a, b *entry) int {
		return cmp.Or(cmp.Compare(a.partition, b.partition), cmp.Compare(a.offset, b.offset))
	})
	for _, same := range lists.GroupBy(all, partitionOf) {
		last := same[len(same)-1]
		marked = append(marked, traffic.Marked{
			Partition: last.partition, Millis: last.millis, Idempotent: last.batch.ProducerID >= 0,
			Offsets: slices.Compact(lists.Map(same, func(e *entry) int64 { return e.offset })),
		})
	}
	return marked
}

func partitionOf(e *entry) int32 { return e.partition }

package guarantees

import (
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// DefaultMemory is the first value of Book.Memory.
const DefaultMemory = 64 << 20

// exchangeCost is a guess of the bytes by which an exchange lets the state grow. It only decides when that is measured.
const exchangeCost = 16

// entry is embedded in the values of the tables.
type entry = bounded.Entry

func (b *Book) makeTables() {
	budget := &bounded.Budget{Limit: b.Memory, Tidy: b.tidy}
	b.budget = budget
	b.logs = bounded.NewTable[*model.Partition](budget, bounded.Kind[*Log]{Name: kindLogs, Measure: measureLog})
	b.topics = bounded.NewTable[string](budget, bounded.Kind[*Topic]{Measure: measureTopic})
	b.readings = bounded.NewTable[readingKey](budget, bounded.Kind[*Reading]{Name: "accounts of consumers", Measure: measureReading})
	b.productions = bounded.NewTable[productionKey](budget, bounded.Kind[*Production]{Name: "accounts of producers", Measure: measureProduction})
	b.conns = bounded.NewTable[int](budget, bounded.Kind[*conn]{Measure: measureConn})
	b.holes = bounded.NewTable[*model.Client](budget, bounded.Kind[*holes]{Name: kindHoles, Measure: measureHoles, Release: b.forgetHoles})
	b.transactions = bounded.NewTable[int64](budget, bounded.Kind[*transaction]{Name: "accounts of transactions", Measure: measureTransaction})
}

// Some kinds of Evicted.
const (
	kindLogs  = "accounts of partitions"
	kindHoles = "holes in the capture"
)

// Evicted returns the number of entries that were evicted, by their kind in the plural.
func (b *Book) Evicted() map[string]int { return b.budget.Dropped() }

// settle ends the addition of an exchange.
func (b *Book) settle() {
	b.budget.Limit = b.Memory
	b.budget.Charge(exchangeCost)
	b.budget.Settle()
	if n := b.cluster.Shrinks(); n != b.shrinks { // the account of an evicted client would seem to have stopped
		b.shrinks = n
		b.tidy()
	}
}

// forgetHoles notes that the holes of a client are no longer known.
func (b *Book) forgetHoles(h *holes) {
	b.forgotten = model.Later(b.forgotten, h.periods[len(h.periods)-1].To)
}

// tidy removes what points to evicted entries, here or in the model, so that their memory is freed.
func (b *Book) tidy() {
	b.logs.Evict(func(l *Log) bool { return !l.Topic.Kept() || !l.Partition.Kept() && !l.Partition.IsReplaced() })
	b.productions.Evict(func(f *Production) bool { return !f.Topic.Kept() || !f.Client.Kept() })
	b.holes.Evict(func(h *holes) bool { return !h.client.Kept() })
	b.readings.Evict(func(r *Reading) bool {
		if r.Group != nil {
			return !r.Log.Kept() || !r.Group.Kept()
		}
		return !r.Log.Kept() || r.Client != nil && !r.Client.Kept()
	})
	for _, l := range b.logs.Values() {
		l.readings = slices.DeleteFunc(l.readings, func(r *Reading) bool { return !r.Kept() })
	}
	for _, c := range b.conns.Values() {
		maps.DeleteFunc(c.streams, func(_ *Log, s *stream) bool { return !s.reading.Kept() })
	}
	if dropped := b.Evicted()[kindLogs]; dropped != b.tidied {
		b.tidied = dropped
		b.contents.forgetEvicted()
		b.endJournal()
	}
}

func (c *contents) forgetEvicted() {
	for _, generation := range []map[uint64]*content{c.current, c.last} {
		maps.DeleteFunc(generation, func(_ uint64, c *content) bool { return c.log != nil && !c.log.Kept() })
	}
}

func measureRanges(m *bounded.Meter, all ...Ranges) {
	for _, r := range all {
		bounded.Slice(m, r)
	}
}

func measureLog(m *bounded.Meter, l *Log) {
	bounded.Struct(m, l)
	measureRanges(m, l.acked, l.stored, l.delivered, l.aborted, l.read)
	if l.Losses != &l.book.noLosses {
		bounded.Struct(m, l.Losses)
		measureRanges(m, l.Lost.Offsets, l.Duplicated.Offsets, l.Reordered.Offsets, l.Failed.Offsets, l.Forced.Offsets, l.Deleted.Offsets)
		measureRanges(m, l.Future.Offsets, l.Ancient.Offsets, l.Corrupt.Offsets, l.Dropped.Offsets, l.Rewritten.Offsets, l.Late.Offsets)
		measureRanges(m, l.Misplaced.Offsets)
		bounded.Slots(m, l.tombstones)
		bounded.Slice(m, l.Copies)
		bounded.Slice(m, l.removals)
	}
	if l.visible != &l.book.noWatermark {
		bounded.Struct(m, l.visible)
	}
	if l.sites != nil {
		bounded.Struct(m, l.sites)
		bounded.Slice(m, l.sites.all)
	}
	bounded.Slice(m, l.batches)
	bounded.Slice(m, l.Followers)
	for _, a := range l.writes.open {
		bounded.Struct(m, a)
		bounded.Slice(m, a.records)
	}
}

func measureTopic(m *bounded.Meter, t *Topic) {
	bounded.Struct(m, t)
	m.Text(t.Name)
	bounded.Slice(m, t.Keying.recent)
	bounded.Slice(m, t.ids.recent)
	if t.Keying.Foreign.Count > 0 {
		bounded.Struct(m, t.Keying.Foreign)
	}
	if t.Loop != nil {
		bounded.Struct(m, t.Loop)
	}
}

func measureReading(m *bounded.Meter, r *Reading) {
	bounded.Struct(m, r)
	bounded.Struct(m, r.stream)
	measureRanges(m, r.delivered)
	if r.Troubles != &r.Log.book.noTroubles {
		bounded.Struct(m, r.Troubles)
		measureRanges(m, r.rereads, r.beyondCommit, r.transactional, r.counted, r.Reread.Offsets, r.Aborted.Offsets)
		measureRanges(m, r.Shared.Offsets, r.Uncommitted.Offsets, r.Late.Offsets, r.discarded.Offsets, r.doubled)
		measureRanges(m, r.Compacted.Offsets, r.Echoed.Offsets, r.Retraced.Offsets)
		bounded.Struct(m, r.undone)
		measureRanges(m, slices.Collect(maps.Values(r.open))...)
	}
	bounded.Slice(m, r.skips)
	if r.skipped != nil {
		bounded.Struct(m, r.skipped)
		for i := range r.skipped {
			measureRanges(m, r.skipped[i].Offsets)
		}
	}
}

func measureProduction(m *bounded.Meter, f *Production) {
	bounded.Struct(m, f)
	bounded.Struct(m, f.Abandoned)
	bounded.Slice(m, f.buckets)
	if !f.conn.Kept() {
		bounded.Struct(m, f.conn)
	}
}

func measureConn(m *bounded.Meter, c *conn) {
	bounded.Struct(m, c)
	bounded.Slots(m, c.streams)
	for _, a := range c.unacked {
		bounded.Struct(m, a)
	}
}

func measureHoles(m *bounded.Meter, h *holes) {
	bounded.Struct(m, h)
	bounded.Slice(m, h.periods)
}

func measureTransaction(m *bounded.Meter, t *transaction) {
	bounded.Struct(m, t)
	bounded.Slots(m, t.written)
	bounded.Slots(m, t.forced)
	measureRanges(m, slices.Collect(maps.Values(t.written))...)
}

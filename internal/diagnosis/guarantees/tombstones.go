package guarantees

import "github.com/kscope/kscope/internal/base/bounded"

// maxTombstones is the number of deleted keys that a log follows.
const maxTombstones = 1024

// noteKey keeps the offset of a tombstone until a later record has its key.
func (l *Log) noteKey(e summary, offset int64) {
	if last, ok := l.tombstones[e.key]; ok && last < offset {
		delete(l.tombstones, e.key)
	}
	if !e.deletes || len(l.tombstones) >= maxTombstones || offset < l.read.End() {
		return
	}
	if l.tombstones == nil {
		l.own().tombstones = map[uint32]int64{}
	}
	l.book.budget.Charge(bounded.SizeOf[[2]int64]())
	l.tombstones[e.key] = offset
}

// MissedDeletions returns the number of tombstones in Compacted that are the last records of their keys.
func (r *Reading) MissedDeletions() (n int64) {
	l := r.Log
	for _, offset := range l.tombstones {
		_, b := l.Around(offset)
		if b == nil || b.known < r.FirstReceived.At.UnixNano() {
			continue // a consumer that begins later may never have had the key
		}
		if r.Compacted.Offsets.Has(offset) && len(Ranges{{offset, l.end()}}.without(l.read)) == 0 {
			n++
		}
	}
	return n
}

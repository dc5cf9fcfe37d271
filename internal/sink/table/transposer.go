package table

import (
	"slices"

	"github.com/kscope/kscope/internal/dataset/columnar"
)

// transposer passes the rows of a buffer to a file, in the order of the fields of Exchange and Partition.
type transposer struct {
	*buffer
	to columnar.Rows
	// For each row in to, the indexes of its parts in the buffer, and its own.
	entryOf, kindOf, shareOf, counting []int32

	allEntries, allShares []int32 // the same for all rows of partitions
	numbers               []int64
	texts                 []string
}

// write adds all rows of a buffer.
func (t *transposer) write(b *buffer, exchanges, partitions *largeFile) {
	t.buffer, t.allEntries, t.allShares = b, t.allEntries[:0], t.allShares[:0]
	sorted := b.order()
	for rest := sorted; len(rest) > 0; rest = rest[len(t.entryOf):] {
		t.begin(exchanges, rest)
		t.exchanges()
	}
	for _, i := range sorted {
		e := &b.entries[i]
		for j := range e.shares {
			t.allEntries, t.allShares = append(t.allEntries, i), append(t.allShares, e.first+j)
		}
	}
	for done := 0; done < len(t.allShares); done += len(t.entryOf) {
		// One exchange can have more names than a buffer should.
		end := done
		for text := 0; end < len(t.allShares) && end-done < columnar.BatchRows && text < bufferText; end++ {
			text += len(b.shares[t.allShares[end]].topic)
		}
		t.begin(partitions, t.allEntries[done:end])
		t.shareOf = t.allShares[done:][:len(t.entryOf)]
		t.partitions()
	}
}

// begin adds rows for as many of some entries as a file takes at once.
func (t *transposer) begin(f *largeFile, entries []int32) {
	to, n := f.Add(len(entries))
	t.to, t.entryOf, t.kindOf = to, entries[:n], t.kindOf[:0]
	for _, i := range t.entryOf {
		t.kindOf = append(t.kindOf, t.entries[i].kind)
	}
	for len(t.counting) < max(n, len(t.kinds)) {
		t.counting = append(t.counting, int32(len(t.counting)))
	}
}

func (t *transposer) origins() {
	t.own(func(e *entry) int64 { return e.time })
	t.text(func(k *kind) string { return k.cluster })
	t.text(func(k *kind) string { return k.brokerIP })
	t.number(func(k *kind) int64 { return int64(k.brokerPort) })
	t.text(func(k *kind) string { return k.clientIP })
	t.number(func(k *kind) int64 { return int64(k.clientPort) })
	t.own(func(e *entry) int64 { return int64(e.correlation) })
	t.text(func(k *kind) string { return k.clientID })
	t.text(func(k *kind) string { return k.software })
	t.text(func(k *kind) string { return k.user })
	t.text(func(k *kind) string { return k.api })
	t.number(func(k *kind) int64 { return int64(k.key) })
	t.number(func(k *kind) int64 { return int64(k.version) })
	t.text(func(k *kind) string { return k.group })
	t.number(func(k *kind) int64 { return k.weight })
}

func (t *transposer) exchanges() {
	t.origins()
	t.text(func(k *kind) string { return k.transaction })
	t.own(func(e *entry) int64 { return e.sent })
	t.own(func(e *entry) int64 { return e.received })
	t.number(func(k *kind) int64 { return k.missing })
	t.own(func(e *entry) int64 { return e.records })
	t.own(func(e *entry) int64 { return e.batches })
	t.own(func(e *entry) int64 { return e.recordBytes })
	t.text(func(k *kind) string { return k.codec })
	t.own(func(e *entry) int64 { return e.latency })
	t.number(func(k *kind) int64 { return k.throttle })
	t.text(func(k *kind) string { return k.wait })
	t.text(func(k *kind) string { return k.error })
	t.text(func(k *kind) string { return k.outcome })
	t.text(func(k *kind) string { return k.machine })
	t.own(func(e *entry) int64 { return e.duration })
	t.text(func(k *kind) string { return k.failure })
	t.number(func(k *kind) int64 { return int64(k.rebalance) })
	t.own(func(e *entry) int64 { return e.number })
	t.own(func(e *entry) int64 { return int64(e.shares) })
	t.text(func(k *kind) string { return k.undecoded })
}

func (t *transposer) partitions() {
	t.origins()
	t.partText(func(s *share) string { return s.topic })
	t.part(func(s *share) int64 { return int64(s.partition) })
	t.part(func(s *share) int64 { return s.sent })
	t.part(func(s *share) int64 { return s.received })
	t.part(func(s *share) int64 { return s.records })
	t.part(func(s *share) int64 { return s.batches })
	t.part(func(s *share) int64 { return s.recordBytes })
	t.partText(func(s *share) string { return s.error })
	t.text(func(k *kind) string { return k.machine })
}

// Each of the following methods sets the next column.

func (t *transposer) text(of func(*kind) string) {
	t.to = t.to.Texts(gather(&t.texts, t.kinds, t.counting[:len(t.kinds)], of), t.kindOf)
}

func (t *transposer) number(of func(*kind) int64) {
	t.to = t.to.Numbers(gather(&t.numbers, t.kinds, t.counting[:len(t.kinds)], of), t.kindOf)
}

func (t *transposer) own(of func(*entry) int64) {
	t.to = t.to.Numbers(gather(&t.numbers, t.entries, t.entryOf, of), t.counting[:len(t.entryOf)])
}

func (t *transposer) part(of func(*share) int64) {
	t.to = t.to.Numbers(gather(&t.numbers, t.shares, t.shareOf, of), t.counting[:len(t.shareOf)])
}

func (t *transposer) partText(of func(*share) string) {
	t.to = t.to.Texts(gather(&t.texts, t.shares, t.shareOf, of), t.counting[:len(t.shareOf)])
}

// gather replaces a list by a value of each of the things at some places, and returns it.
func gather[T, V any](list *[]V, all []T, places []int32, of func(*T) V) []V {
	values := slices.Grow((*list)[:0], len(places))[:len(places)]
	for i, at := range places {
		values[i] = of(&all[at])
	}
	*list = values
	return values
}

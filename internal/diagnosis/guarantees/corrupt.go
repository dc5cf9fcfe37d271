package guarantees

import "github.com/kscope/kscope/record"

// corrupt adds a batch whose bytes have changed since its producer made it.
func (l *Log) corrupt(offsets Range, x *exchange) {
	d := &l.own().Corrupt
	d.add(Ranges{offsets}.without(d.Offsets), x.client, x.end)
}

// place corrects a header whose offset is too high, and adds the offsets that it makes a consumer pass. No checksum
// covers the offset of a batch.
func (l *Log) place(h *record.Batch, expected int64, rest []byte, x *exchange) {
	if h.BaseOffset <= expected || h.Legacy() {
		return
	}
	passed := Range{l.endOf(h, expected, rest), h.LastOffset + 1}
	if passed.Len() == 0 {
		return
	}
	d := &l.own().Misplaced
	d.add(Ranges{passed}.Within(Range{0, l.end()}).without(d.Offsets), x.client, x.end)
	h.BaseOffset, h.LastOffset = h.BaseOffset-passed.Len(), h.LastOffset-passed.Len()
}

// endOf returns where a batch beyond the expected offset really ends, by the rest of its response or by the log.
func (l *Log) endOf(h *record.Batch, expected int64, rest []byte) int64 {
	var next record.Batch
	if next.ReadHeader(rest) && expected < next.BaseOffset && next.BaseOffset <= h.LastOffset {
		return next.BaseOffset
	}
	_, here := l.Around(expected)
	_, there := l.Around(h.BaseOffset)
	isTaken := there != nil && there.crc != h.CRC || h.BaseOffset >= l.end()
	if isTaken && here != nil && here.crc == h.CRC {
		return here.To
	}
	return h.LastOffset + 1
}

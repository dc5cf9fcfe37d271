package broker

import (
	"encoding/binary"
	"math"
	"slices"
	"sort"

	"github.com/kscope/kscope/internal/protocol/batchvector"
	"github.com/kscope/kscope/record"
)

// partition is the log of a partition.
type partition struct {
	maxBytes int
	start    int64 // offset of the first record
	next     int64 // offset of the next record
	bytes    int   // size of all batches
	batches  []batch
	// recent holds the latest batches of each producer id, to detect repeated ones.
	recent map[int64][]sequence
	// open holds the first offset of each running transaction, by producer id.
	open    map[int64]int64
	aborted []abort
	vector  *batchvector.Vector // nil if clients write the log
}

// sequence identifies a batch of an idempotent producer.
type sequence struct {
	epoch       int16
	first, last int32
	offset      int64
	timestamp   int64
}

// keepSequences is the number of batches that an idempotent producer can have in
// flight.
const keepSequences = 5

// append appends a valid batch and returns its base offset, or the name of an error
// code. A repeated batch returns the offset of the first one.
func (p *partition) append(h *record.Batch, data []byte) (base int64, code string) {
	if offset, code := p.repeated(h); code != "" || offset >= 0 {
		return offset, code
	}
	base = p.next
	p.add(h, data)
	return base, ""
}

// repeated returns the offset of a batch that was appended before, or -1 for a new
// one. A new batch has to continue the sequence of its producer.
func (p *partition) repeated(h *record.Batch) (int64, string) {
	recent := p.recent[h.ProducerID]
	if h.ProducerID < 0 || len(recent) == 0 {
		return -1, ""
	}
	last := recent[len(recent)-1]
	switch {
	case h.ProducerEpoch < last.epoch:
		return -1, "INVALID_PRODUCER_EPOCH"
	case h.ProducerEpoch > last.epoch && h.BaseSequence != 0:
		return -1, "OUT_OF_ORDER_SEQUENCE_NUMBER"
	case h.ProducerEpoch > last.epoch:
		return -1, ""
	}
	for _, s := range recent {
		if s.epoch == h.ProducerEpoch && s.first == h.BaseSequence && s.last == advance(h.BaseSequence, h.Count-1) {
			return s.offset, ""
		}
	}
	if h.BaseSequence != advance(last.last, 1) {
		return -1, "OUT_OF_ORDER_SEQUENCE_NUMBER"
	}
	return -1, ""
}

// advance adds n to a sequence number. After the largest comes 0.
func advance(sequence, n int32) int32 { return int32((int64(sequence) + int64(n)) & math.MaxInt32) }

// add appends a batch with its new offset and leader epoch, which the CRC does not
// cover.
func (p *partition) add(h *record.Batch, data []byte) {
	data = slices.Clone(data)
	binary.BigEndian.PutUint64(data, uint64(p.next))
	binary.BigEndian.PutUint32(data[record.EpochAt:], 0)
	if h.ProducerID >= 0 && !h.Control {
		if p.recent == nil {
			p.recent = map[int64][]sequence{}
		}
		recent := append(p.recent[h.ProducerID], sequence{h.ProducerEpoch, h.BaseSequence, advance(h.BaseSequence, h.Count-1), p.next, h.MaxTimestamp})
		p.recent[h.ProducerID] = recent[max(0, len(recent)-keepSequences):]
	}
	if recent := p.recent[h.ProducerID]; h.Control && len(recent) > 0 && recent[len(recent)-1].epoch < h.ProducerEpoch {
		// The marker begins an epoch, whose sequence numbers start at 0.
		p.recent[h.ProducerID] = []sequence{{h.ProducerEpoch, -1, -1, p.next, h.MaxTimestamp}}
	}
	if h.Transactional && h.ProducerID >= 0 && !h.Control {
		p.begin(h.ProducerID)
	}
	p.next += h.LastOffset - h.BaseOffset + 1
	p.batches = append(p.batches, batch{data, p.next - 1, h.MaxTimestamp, h.ProducerID})
	p.bytes += len(data)
	for p.bytes > p.maxBytes && len(p.batches) > 1 {
		p.drop()
	}
}

// drop deletes the oldest batch, and what is only known because of it.
func (p *partition) drop() {
	old := p.batches[0]
	p.bytes -= len(old.data)
	p.start = old.last + 1
	p.batches[0] = batch{}
	p.batches = p.batches[1:]
	if recent := p.recent[old.producer]; len(recent) > 0 && recent[len(recent)-1].offset < p.start {
		delete(p.recent, old.producer)
	}
	for len(p.aborted) > 0 && p.aborted[0].last < p.start {
		p.aborted = p.aborted[1:]
	}
}

// read returns the batches between two offsets, beginning with the one that contains
// the first. They have at most max bytes, except that a first batch is always
// returned if atLeastOne is set.
func (p *partition) read(offset, end int64, max int, atLeastOne bool) []byte {
	i := sort.Search(len(p.batches), func(i int) bool { return p.batches[i].last >= offset })
	out := []byte{}
	for ; i < len(p.batches) && p.batches[i].last < end; i++ {
		b := p.batches[i].data
		if len(out)+len(b) > max && !(atLeastOne && len(out) == 0) {
			break
		}
		out = append(out, b...)
	}
	return p.endAsVector(offset, out)
}

// abort is an aborted transaction in a partition.
type abort struct {
	producer    int64
	first, last int64 // offsets of the first record and of the marker
}

// begin notes the first batch of a transaction.
func (p *partition) begin(producer int64) {
	if p.open == nil {
		p.open = map[int64]int64{}
	}
	if _, ok := p.open[producer]; !ok {
		p.open[producer] = p.next
	}
}

// lastStable returns the last stable offset: that of the first record whose
// transaction is still running.
func (p *partition) lastStable() int64 {
	offset := p.next
	for _, first := range p.open {
		offset = min(offset, first)
	}
	return offset
}

// abortedBetween returns the aborted transactions with records between two offsets.
func (p *partition) abortedBetween(offset, end int64) []any {
	all := []any{}
	for _, a := range p.aborted {
		if a.last >= offset && a.first < end {
			all = append(all, object{"producerId": a.producer, "firstOffset": a.first})
		}
	}
	return all
}

// isAborted reports whether a batch of the log belongs to an aborted transaction.
func (p *partition) isAborted(h *record.Batch) bool {
	return slices.ContainsFunc(p.aborted, func(a abort) bool {
		return a.producer == h.ProducerID && a.first <= h.BaseOffset && h.BaseOffset < a.last
	})
}

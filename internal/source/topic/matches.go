package topic

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic/batch"
)

// matchBytes limits the copies of matches, apart from one batch.
const matchBytes = 8 << 20

// matches are copies of the batches in which a search with a limit has found records. An interrupt prints these, because the
// link may be what the user has given up on.
type matches struct {
	batches    []batch.Batch
	size       int64
	isPartial  bool // the limit has left out a batch
	lacksFates bool // of a transaction
}

// keep copies the batches that have one of the places of their partition, which ascend.
func (m *matches) keep(all []batch.Batch, isolation int, placesOf func(*batch.Batch) []batch.Place) {
	for i := 0; i < len(all) && !m.isPartial; i++ {
		b := &all[i]
		places := placesOf(b)
		at, _ := slices.BinarySearchFunc(places, b.LastOffset+1, func(p batch.Place, end int64) int { return cmp.Compare(p.Offset, end) })
		if at == 0 || !b.Legacy() && places[at-1].Offset < b.FirstOffset() { // a compressed message hides its first offset
			continue
		}
		m.isPartial = m.size >= matchBytes
		if !m.isPartial {
			own := *b
			own.Bytes = bytes.Clone(b.Bytes)
			m.batches, m.size = append(m.batches, own), m.size+b.Size
			m.lacksFates = m.lacksFates || b.Transactional && isolation != committed
		}
	}
}

// deliverMatches passes the offsets that are wanted to the sink as far as there are copies, without a request.
func (r *reader) deliverMatches(some []*partition) error {
	m := &r.matches
	for i := range m.batches {
		b := &m.batches[i]
		searched, want := b.Window.Offsets, r.partitionAt(b.Topic, b.Partition).want
		b.Window.Offsets = batch.Range{From: max(searched.From, want.From), To: min(searched.To, want.To)}
	}
	all := lists.Where(m.batches, func(b batch.Batch) bool { return b.Window.Offsets.Len() > 0 })
	slices.SortFunc(all, func(a, b batch.Batch) int { // steps go backwards, and two can have the same batch
		return cmp.Or(cmp.Compare(a.LastOffset, b.LastOffset), cmp.Compare(a.Window.Offsets.From, b.Window.Offsets.From))
	})
	if m.isPartial {
		r.Note("only a part of the records that were found is printed after an interrupt")
	} else {
		for _, p := range some {
			p.want.From = p.want.To
		}
	}
	if m.lacksFates && len(all) > 0 {
		r.Note("after an interrupt, it is not known which of the records are from aborted or open transactions")
	}
	return r.sink.Add(all)
}

package topic

import (
	"context"
	"fmt"
	"hash/maphash"
	"math"
	"slices"

	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/node/fetch"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic/batch"
	"github.com/kscope/kscope/record"
)

// KeyBytes is the memory that Query.Latest needs for a key, whatever the sizes of the key and its records are.
const KeyBytes = 100

// Table counts what Query.Latest has found.
type Table struct {
	Keys    int64 // keys whose newest record is no tombstone, and is within the offsets of the query
	Keyless int64 // records that were left out because they have no key
	Spread  int64 // further records of keys that are in several partitions
}

// digest is a hash that stands for a key of a topic. With 128 bits and random seeds, collisions can be ignored.
type digest [2]uint64

// keyPlace is a key in one partition.
type keyPlace struct {
	digest
	partition *partition
}

// lastPlace is the place of the newest record of a key.
type lastPlace struct {
	partition int32 // the index of the partition in keyTable.partitions
	offset    int64
}

// keyTable has the newest offset of each key. Like compaction, it keeps the partitions apart, because only a partition
// has an order.
type keyTable struct {
	partitions []*partition
	indexes    map[*partition]int32
	seeds      map[*topic][2]maphash.Seed
	places     map[digest]lastPlace
	further    map[keyPlace]int64 // the offsets of the keys that places has for another partition
	keyless    int64
}

func newKeyTable(some []*partition) *keyTable {
	t := &keyTable{
		partitions: some, indexes: map[*partition]int32{}, seeds: map[*topic][2]maphash.Seed{},
		places: map[digest]lastPlace{}, further: map[keyPlace]int64{},
	}
	for i, p := range some {
		t.indexes[p] = int32(i)
		t.seeds[p.topic] = [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}
	}
	return t
}

// add notes the records of a batch that are before a time.
func (t *keyTable) add(p *partition, b *batch.Batch, w *record.Walker, before int64) error {
	if sum := record.Checksum(b.Bytes); sum != b.CRC {
		return &record.ChecksumError{Computed: sum, Stored: b.CRC}
	}
	index := t.indexes[p]
	seeds := t.seeds[p.topic]
	w.Start(&b.Batch)
	for w.Next() {
		r := &w.Record
		switch {
		case !b.Window.Offsets.Has(r.Offset), r.Timestamp >= before:
		case r.Key == nil:
			t.keyless++
		default:
			key := digest{maphash.Bytes(seeds[0], r.Key), maphash.Bytes(seeds[1], r.Key)}
			t.set(key, lastPlace{index, r.Offset}, r.Value == nil)
		}
	}
	return w.Err()
}

func (t *keyTable) set(key digest, at lastPlace, isDeleted bool) {
	former, isKnown := t.places[key]
	isFurther := isKnown && former.partition != at.partition
	place := keyPlace{key, t.partitions[at.partition]}
	if len(t.further) > 0 {
		delete(t.further, place)
	}
	switch {
	case isFurther && isDeleted:
	case isFurther:
		t.further[place] = at.offset
	case isDeleted:
		delete(t.places, key)
	default:
		t.places[key] = at
	}
}

// offsets returns the offsets of the newest records in ascending order, with one list for each of t.partitions.
func (t *keyTable) offsets() [][]int64 {
	all := make([][]int64, len(t.partitions))
	for _, at := range t.places {
		all[at.partition] = append(all[at.partition], at.offset)
	}
	for place, offset := range t.further {
		index := t.indexes[place.partition]
		all[index] = append(all[index], offset)
	}
	for _, offsets := range all {
		slices.Sort(offsets)
	}
	return all
}

// spread returns the number of records whose key is already counted in another partition.
func (t *keyTable) spread() (n int64) {
	seen := map[digest]bool{}
	for place := range t.further {
		if _, ok := t.places[place.digest]; ok || seen[place.digest] {
			n++
		}
		seen[place.digest] = true
	}
	return n
}

// omitOutdated is the first pass of Query.Latest. It reads the keys of some partitions, and narrows the wanted offsets to the
// newest record of each key. It keeps no records, so the second pass fetches them again.
func (r *reader) omitOutdated(ctx context.Context, some []*partition) error {
	table, err := r.readKeys(ctx, some)
	if err != nil {
		return err
	}
	r.Table.Keyless += table.keyless
	r.Table.Spread += table.spread()
	if r.Omitted == nil {
		r.Omitted = map[places.Place]batch.Ranges{}
	}
	for i, offsets := range table.offsets() {
		p := some[i]
		if p.err != nil { // a failed partition keeps its wanted offsets, and is reported as unread
			continue
		}
		var kept batch.Ranges
		for _, offset := range offsets {
			kept = kept.With(batch.Range{From: offset, To: offset + 1})
		}
		kept = kept.In(p.want)
		r.Table.Keys += kept.Len()
		r.Total -= p.want.Len() - kept.Span().Len()
		p.want = kept.Span()
		r.Omitted[p.place()] = kept.Gaps(p.want)
	}
	return nil
}

// readKeys returns the newest offset of each key. It also reads past the Ranges of the query, because a later record can replace
// a record within them.
func (r *reader) readKeys(ctx context.Context, some []*partition) (*keyTable, error) {
	for _, p := range some {
		p.rest = p.want
		if p.want.Len() > 0 && len(r.Ranges) > 0 {
			p.rest.To = min(p.stable, r.Window.Offsets.To)
		}
	}
	table := newKeyTable(some)
	walker := record.NewWalker(&r.Codec.Records.Codecs)
	done := r.Done
	markers := r.Markers
	aborted := r.Aborted
	defer func() {
		r.Done = done
		r.Markers = markers
		r.Aborted = aborted
	}()
	take := func(all []batch.Batch) error {
		all = r.visible(all)
		for i := range all {
			b := &all[i]
			p := r.partitionAt(b.Topic, b.Partition)
			if err := table.add(p, b, walker, r.Window.Times.To); err != nil {
				return fmt.Errorf("%s: the batch at offset %d cannot be read, and can replace any earlier record: %w", p, b.FirstOffset(), err)
			}
			if err := r.checkKeys(len(table.places) + len(table.further)); err != nil {
				return err
			}
		}
		return nil
	}
	return table, (&scan{reader: r, isolation: fetch.Committed, take: take}).run(ctx, some)
}

func (r *reader) checkKeys(keys int) error {
	most := int(min(r.KeyMemory/KeyBytes, math.MaxInt32))
	if keys <= most {
		return nil
	}
	const advice = "raise --keep of kscope records, or read one partition at a time"
	return fmt.Errorf("more than %s do not fit into %d MiB; %s", prose.Count(most, "key"), r.KeyMemory>>20, advice)
}

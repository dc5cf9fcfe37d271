package profile

import (
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/protocol/partitioner"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	// keysWithin is the time before the newest record in which keys are compared. A quiet partition can have
	// records from before a change that is long over.
	keysWithin = time.Hour
	// leastPlaces is the number of keys with their partitions that no hashes fit by chance.
	leastPlaces = 12
	mostFormer  = 256 // partitions that are tried
)

func keyOf(e *entry) string { return e.key }

func (s *Newest) keys(all []*entry) (k traffic.TailKeys) {
	for _, index := range slices.Sorted(maps.Keys(s.Grown)) {
		if s.Grown[index].Len() > s.Grown[k.Busiest].Len() {
			k.Busiest = index
		}
	}
	keyed := lists.Where(all, func(e *entry) bool {
		return e.key != "" && all[len(all)-1].millis-e.millis <= keysWithin.Milliseconds()
	})
	k.Records = int64(len(keyed))
	k.ReturnTo = s.returnTo(keyed)
	var places, left []*entry
	for _, same := range lists.GroupBy(keyed, keyOf) {
		n := int64(len(lists.Where(same, func(e *entry) bool { return e.partition == k.Busiest })))
		k.Distinct, k.Keyed = k.Distinct+1, k.Keyed+n
		if n > k.Top {
			k.Top, k.TopText = n, same[0].key
		}
		parts := lists.GroupBy(same, partitionOf)
		places = append(places, lists.Map(parts, func(part []*entry) *entry { return part[0] })...)
		if len(parts) > 1 {
			k.Split++
			left = append(left, lists.Where(same, func(e *entry) bool { return e.partition != same[len(same)-1].partition })...)
		}
	}
	k.Left = mark(left)
	if k.Split > 0 && len(places) >= leastPlaces {
		k.Hashes, k.Former = explain(places, s.Partitions)
	}
	return k
}

// returnTo returns the origin of some records if most of them are dead letters that repeat an earlier one from another offset, or "".
func (s *Newest) returnTo(all []*entry) string {
	origins := lists.GroupBy(lettersAmong(all), func(e *entry) string { return e.letter.From.Topic })
	for _, letters := range origins {
		repeats := 0
		for _, same := range lists.GroupBy(letters, func(e *entry) uint64 { return e.content }) {
			repeats += len(lists.SetOf(same, func(e *entry) int64 { return e.letter.Offset })) - 1
		}
		if 2*repeats > len(all) {
			return letters[0].letter.From.Topic
		}
	}
	return ""
}

// remains counts the records that compaction has left, in the offsets of which the sample has all.
func (s *Newest) remains(all []*entry) (r traffic.Remains) {
	if !s.Compacts {
		return r
	}
	for _, l := range s.logs {
		r.Offsets += l.next - l.first
	}
	all = lists.Where(all, func(e *entry) bool { return e.offset >= s.logs[e.partition].first })
	r.Records = int64(len(all))
	r.Keys = int64(len(lists.SetOf(all, func(e *entry) uint64 { return e.keyHash })))
	return r
}

// explain returns two hashes that together choose the partitions of all records, or one that does so with an
// earlier number of partitions and the present one.
func explain(all []*entry, partitions int32) (hashes []string, former int32) {
	known := partitioner.All()
	misses := func(name string, n int32) func(*entry) bool {
		return func(e *entry) bool { return known[name]([]byte(e.key), n) != e.partition }
	}
	names := slices.Sorted(maps.Keys(known))
	for i, name := range names {
		rest := lists.Where(all, misses(name, partitions))
		for _, other := range names[i+1:] {
			if !slices.ContainsFunc(rest, misses(other, partitions)) {
				return []string{name, other}, 0
			}
		}
		for n := int32(1); n < min(partitions, mostFormer); n++ {
			if !slices.ContainsFunc(rest, misses(name, n)) {
				return []string{name}, n
			}
		}
	}
	return nil, 0
}

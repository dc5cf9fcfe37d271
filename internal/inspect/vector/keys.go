package vector

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/protocol/batchvector"
)

// judgeKeys compares the partitions that a library has selected with those of a file keys/HASH.json.
func (v *verifier) judgeKeys() Result {
	name, _, _ := v.given.text("partitioner")
	sets := batchvector.KeySets()
	names := lists.Map(sets, func(s *batchvector.KeySet) string { return s.Hash })
	i := slices.Index(names, name)
	if i < 0 {
		v.differ("keys", "", "the partitioner of a file in keys/", unknown(name, names))
		return Result{ID: digest([]byte(name))}
	}
	v.name = sets[i].Topic()
	if !v.hasFailed() {
		v.compareKeys(sets[i].Keys)
	}
	return Result{Name: v.name, Reveals: sets[i].Reveals}
}

func (v *verifier) compareKeys(want []batchvector.Key) {
	f, got := fields{v, "keys"}, map[string]string{}
	for i, item := range f.list("", parseAny(v.given.get("keys"))) {
		path := fmt.Sprintf("[%d]", i)
		object := f.object(path, item)
		got[string(f.bytes(path+".key", object["key"]))] = fmt.Sprint(f.integer(path+".partition", memberOf(object, "partition")))
	}
	wrong := lists.Where(want, func(k batchvector.Key) bool { return got[string(k.Key)] != fmt.Sprint(k.Partition) })
	if len(wrong) == 0 || len(v.found) > 0 {
		return
	}
	first := wrong[0]
	found, ok := got[string(first.Key)]
	if !ok {
		found = "nothing"
	}
	found += fmt.Sprintf("; %d of %d keys differ", len(wrong), len(want))
	v.differIn("keys[].partition", "keys", "partition of "+showBytes(first.Key, 0), fmt.Sprint(first.Partition), found)
}

// compareHashes adds the verdict on the partitions in a copy of keys. Any of the hash functions is right.
func (c *Copies) compareHashes(to copied) {
	if len(lists.Where(to.partitions, func(records []batchvector.Consumed) bool { return len(records) > 0 })) == 1 {
		c.Uncompared = lists.AppendNew(c.Uncompared, fmt.Sprintf("partitions of keys, because the copy has all in one; %skeys-* have %d",
			batchvector.CopyPrefix, batchvector.KeyPartitions))
		return
	}
	if !slices.ContainsFunc(to.records, func(r batchvector.Consumed) bool { return r.Key != nil }) {
		return // the note on the missing keys covers this
	}
	nearest := slices.MinFunc(batchvector.KeySets(), func(a, b *batchvector.KeySet) int {
		return cmp.Compare(len(misplaced(a, to)), len(misplaced(b, to)))
	})
	wrong := misplaced(nearest, to)
	if len(wrong) == 0 {
		c.Hashes = lists.AppendNew(c.Hashes, nearest.Hash+", as in "+nearest.Library)
		return
	}
	first := slices.MinFunc(wrong, func(a, b batchvector.Key) int { return cmp.Compare(len(a.Key), len(b.Key)) })
	text := fmt.Sprintf("partition of %s: expected %d, found %d; %d of %d keys differ from %s, which is the nearest hash",
		showBytes(first.Key, 0), nearest.PartitionOf(first.Key, int32(len(to.partitions))), first.Partition, len(wrong), len(to.records), nearest.Hash)
	c.Keys = append(c.Keys, CopyFault{to.source.topic, text, nearest.Reveals})
}

// misplaced returns the keys of a copy that a hash function would put into another partition.
func misplaced(set *batchvector.KeySet, to copied) (all []batchvector.Key) {
	hasEmpty := slices.ContainsFunc(set.Keys, func(k batchvector.Key) bool { return len(k.Key) == 0 })
	for partition, records := range to.partitions {
		for _, r := range records {
			if (len(r.Key) > 0 || hasEmpty) && set.PartitionOf(r.Key, int32(len(to.partitions))) != int32(partition) {
				all = append(all, batchvector.Key{Key: r.Key, Partition: int32(partition)})
			}
		}
	}
	return all
}

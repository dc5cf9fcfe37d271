package produce

import (
	"fmt"
	"math"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/protocol/partitioner"
	"github.com/kscope/kscope/internal/row/content"
)

// Partitioner is a way to choose the partition of a record.
type Partitioner string

// The partitioners.
const (
	Automatic Partitioner = ""         // Original for a record that returns to its topic with its key, and else ByKey
	Original  Partitioner = "original" // the partition that the line of the record names
	ByKey     Partitioner = "key"      // with the hash that fits the keys of the topic

	// These are like ByKey, with the default hash of a library.
	Java       Partitioner = "java"
	Librdkafka Partitioner = "librdkafka"
	Sarama     Partitioner = "sarama"
)

func (p Partitioner) usesKeys() bool { return p != Automatic && p != Original }

// hash is the function with which a library chooses the partition of a key.
type hash struct {
	library Partitioner
	name    string
	of      func(key []byte, partitions int32) int32
	// misfit is a clause about the keys of the topic that contradict the hash, or "" if the hash fits.
	misfit string
	// kept has the partitions of a few stored keys that only another hash explains, such as keys of a test. New records with these
	// keys go to the same partitions.
	kept map[string]int32
}

// hashes returns the default hashes of the client libraries, with Java's first.
func hashes() []hash {
	all := []hash{{library: Java, name: "murmur2"}, {library: Librdkafka, name: "CRC32"}, {library: Sarama, name: "FNV-1a"}}
	for i := range all {
		all[i].of = partitioner.All()[all[i].name]
	}
	return all
}

// hashFor returns the hash that the user has named, or that fits the newest keys of the topic beyond chance, or else Java's.
func hashFor(t *Target) hash {
	const furtherRecords = 1000
	all := hashes()
	if i := slices.IndexFunc(all, func(h hash) bool { return h.library == t.Partitioner }); i >= 0 {
		return all[i]
	}
	best, keys := bestOf(all, t.Newest, t.Partitions)
	isSettled := len(best) == 1 && (best[0].library == Java || !best[0].fitsByChance(keys, t.Partitions))
	if !isSettled && t.Partitions > 1 && t.More != nil {
		best, keys = bestOf(all, slices.Concat(t.Newest, t.More(furtherRecords)), t.Partitions)
	}
	if best[0].library != Java && best[0].fitsMost(keys, t.Partitions) && !best[0].fitsByChance(keys, t.Partitions) {
		return best[0]
	}
	java := all[0]
	strays := java.missed(keys, t.Partitions)
	tester := lists.Find(all[1:], func(h hash) bool {
		return h.misses(strays, t.Partitions) == 0 && h.fitsByChance(strays, t.Partitions)
	})
	if tester.library != "" {
		java.kept = map[string]int32{}
		for _, r := range strays {
			java.kept[string(r.Key)] = r.Partition
		}
	}
	if java.fitsMost(keys, t.Partitions) {
		return java
	}
	java.misfit = fmt.Sprintf("%s of the topic %s in another partition than Java chooses", someOf(len(strays), len(keys), "key"), verbFor(len(strays)))
	if java.kept == nil {
		java.misfit += ", and the hashes of librdkafka and sarama do not fit either"
	} else {
		java.misfit += fmt.Sprintf("; that is too little evidence for --partitioner %s", tester.library)
	}
	return java
}

// fitsMost reports whether the hash explains three quarters of some keys. With two partitions, even a wrong hash explains half.
func (h *hash) fitsMost(keys []content.Record, partitions int) bool {
	return h.misses(keys, partitions)*4 <= len(keys)
}

// fitsByChance reports whether chance can explain how well the hash fits the partitions of some keys.
func (h *hash) fitsByChance(keys []content.Record, partitions int) bool {
	const rare = 0.005 // so that one of the two other hashes is chosen for at most 1 % of such topics
	if len(keys) < 2 || partitions < 2 {
		return true
	}
	// The tail of the binomial distribution, in logarithms because its terms underflow.
	logFit := math.Log(1 / float64(partitions))
	logMiss := math.Log1p(-1 / float64(partitions))
	chance := 0.0
	logWays := 0.0
	for misses := range h.misses(keys, partitions) + 1 {
		fitting := float64(len(keys) - misses)
		chance += math.Exp(logWays + fitting*logFit + float64(misses)*logMiss)
		logWays += math.Log(fitting / float64(misses+1))
	}
	return chance > rare
}

// bestOf returns the hashes that explain the partitions of the most keys. It also returns the newest record of each key.
func bestOf(all []hash, newest []content.Record, partitions int) (best []hash, keys []content.Record) {
	seen := map[string]bool{"": true} // libraries differ in whether they hash an empty key
	for _, r := range newest {
		if !seen[string(r.Key)] {
			keys = append(keys, r)
			seen[string(r.Key)] = true
		}
	}
	fewest := slices.Min(lists.Map(all, func(h hash) int { return h.misses(keys, partitions) }))
	return lists.Where(all, func(h hash) bool { return h.misses(keys, partitions) == fewest }), keys
}

// missed returns the records that are in another partition than the hash chooses.
func (h *hash) missed(keys []content.Record, partitions int) []content.Record {
	return lists.Where(keys, func(r content.Record) bool { return h.of(r.Key, int32(partitions)) != r.Partition })
}

func (h *hash) misses(keys []content.Record, partitions int) int {
	return len(h.missed(keys, partitions))
}

// partitionOf returns the partition of a key.
func (c *checker) partitionOf(key []byte) int32 {
	if c.hash == nil {
		c.hash = new(hashFor(c.Target))
	}
	if partition, ok := c.hash.kept[string(key)]; ok {
		return partition
	}
	return c.hash.of(key, int32(c.Target.Partitions))
}

// placeByKey gives a record the partition of its key.
func (c *checker) placeByKey(r *Record) error {
	t := c.Target
	r.Partition = c.partitionOf(r.Key)
	switch {
	case c.hash.library != Java && c.hash.library != t.Partitioner:
		c.hashName = c.hash.name
	case c.hash.misfit == "", t.Partitioner != Automatic:
	case r.Value == nil && t.mayCompact: // a tombstone only gets here if the topic lacks its key, so no partition is wrong for it
	case c.hash.kept != nil:
		c.notes.once(r.Line, fewKeysNote, c.hash.misfit)
	case t.isCompacted:
		return fmt.Errorf("%s, so the record can miss its key; TOPIC/PARTITION names the partition, and --partitioner java writes it anyway", c.hash.misfit)
	case !c.notes.isPrinted[misfitNote]: // the call would allocate its arguments for each record
		c.notes.once(r.Line, misfitNote, c.hash.misfit)
	}
	return nil
}

const (
	misfitNote  = "keys select partitions as in Java, although %s; TOPIC/PARTITION names the partition"
	fewKeysNote = "new keys select partitions as in Java, although %s"
)

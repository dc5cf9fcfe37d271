package rules

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var partitionerMismatch = &rule{
	name:     "partitioner-mismatch",
	severity: warning,
	cause:    "partitioner-mismatch",
	needs:    traffic.Messages,
	doc:      doc("Two clients write two or more of the same keys to different partitions. Their hash functions are named if the partitions fit one."),
	find:     findPartitionerMismatch,
}

func findPartitionerMismatch(q *inquiry) {
	for _, t := range q.Topics() {
		split := where(t.Split, func(s model.SplitKey) bool {
			return !slices.Contains(t.Spreading, s.Clients[0]) && !slices.Contains(t.Spreading, s.Clients[1])
		})
		if len(split) < 2 {
			continue
		}
		s := split[0]
		f := q.add(&t.SplitCount, s.Clients[1], "%s and %s write the same keys to different partitions of %s", describe(s.Clients[0]), describe(s.Clients[1]), t.Name)
		f.Subject.Topic = t.Name
		f.say("Records with one key can therefore be read in another order, and are not compacted together")
		for _, c := range s.Clients {
			if name := hashOf(t, c); name != "" {
				f.say("The partitions of %s fit the hash %s", c.Name(), name)
			}
		}
		f.Excerpt = fmt.Sprintf("The key %s is in partitions %d and %d.", quote(string(s.Key)), s.Partitions[0], s.Partitions[1])
	}
}

// partitioners are the hash functions of the client libraries, by their names.
func partitioners() map[string]func(key []byte, partitions int32) int32 {
	fnv1a := func(key []byte) uint32 {
		h := fnv.New32a()
		h.Write(key)
		return h.Sum32()
	}
	return map[string]func([]byte, int32) int32{
		"murmur2": func(key []byte, n int32) int32 { return int32(murmur2(key)&0x7fffffff) % n },
		"CRC32":   func(key []byte, n int32) int32 { return int32(crc32.ChecksumIEEE(key) % uint32(n)) },
		"FNV-1a":  func(key []byte, n int32) int32 { return max(int32(fnv1a(key))%n, -(int32(fnv1a(key)) % n)) },
	}
}

// murmur2 is MurmurHash2 with the seed of Kafka's partitioner.
func murmur2(data []byte) uint32 {
	const seed, m = 0x9747b28c, 0x5bd1e995
	h := seed ^ uint32(len(data))
	for ; len(data) >= 4; data = data[4:] {
		k := binary.LittleEndian.Uint32(data) * m
		h = h*m ^ (k^k>>24)*m
	}
	if len(data) > 0 {
		for i, b := range data {
			h ^= uint32(b) << (8 * i)
		}
		h *= m
	}
	h = (h ^ h>>13) * m
	return h ^ h>>15
}

// hashOf returns the name of the only hash function that fits the partitions of a client, or "".
func hashOf(t *model.Topic, c *model.Client) string {
	var fitting []string
	for name, hash := range partitioners() {
		if t.Partitions.V > 0 && !slices.ContainsFunc(t.Split, func(s model.SplitKey) bool {
			i := slices.Index(s.Clients[:], c)
			return i >= 0 && hash(s.Key, int32(t.Partitions.V)) != s.Partitions[i]
		}) {
			fitting = append(fitting, name)
		}
	}
	if len(fitting) != 1 {
		return ""
	}
	return fitting[0]
}

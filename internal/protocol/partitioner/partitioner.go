package partitioner

import (
	"encoding/binary"
	"hash/crc32"
	"hash/fnv"
	"math"
	"unicode/utf16"
)

// All returns the hash functions of the client libraries, by their names.
func All() map[string]func(key []byte, partitions int32) int32 {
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

// OfGroup returns which of a number of partitions has the records of a group.
// Source: GroupCoordinatorService.partitionFor.
func OfGroup(group string, partitions int) int32 {
	var hash int32
	var units [2]uint16
	for _, r := range group {
		for _, unit := range utf16.AppendRune(units[:0], r) {
			hash = 31*hash + int32(unit)
		}
	}
	if hash == math.MinInt32 {
		return 0
	}
	return max(hash, -hash) % int32(partitions)
}

package oldtown

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/kscope/kscope/internal/protocol/partitioner"
)

// topic gets a batch in each partition once in a period.
type topic struct {
	name         string
	number       int // in the plan
	partitions   int32
	from         moment
	period       time.Duration
	batchRecords int64
	padding      int   // bytes of text in each value
	pill         int64 // the offset in partition 0 that is no JSON, or 0
}

// written returns when a record is written. The partitions take turns.
func (t *topic) written(partition int32, offset int64) moment {
	return t.from + t.period*time.Duration(partition)/time.Duration(t.partitions) + time.Duration(offset/t.batchRecords)*t.period
}

// end returns the offset after the records that a partition has at a moment.
func (t *topic) end(partition int32, at moment) int64 {
	batches := max(at-t.written(partition, 0)+t.period, 0) / t.period
	return int64(batches) * t.batchRecords
}

// content makes the keys and values of records. It is not safe for concurrent use.
type content struct {
	random  *rand.Rand
	letters []byte
	keys    map[int32][][][]byte // by the number of partitions, and by partition
}

func newContent() *content {
	c := &content{random: rand.New(rand.NewPCG(1, 2)), letters: make([]byte, 1<<16), keys: map[int32][][][]byte{}}
	for i := range c.letters {
		c.letters[i] = 'a' + byte(c.random.IntN(26))
	}
	return c
}

// key returns a key that Java's producer would put into the partition.
func (c *content) key(t *topic, partition int32, offset int64) []byte {
	if c.keys[t.partitions] == nil {
		pools, murmur2 := make([][][]byte, t.partitions), partitioner.All()["murmur2"]
		for i := range 50_000 {
			key := fmt.Append(nil, "order-", 100_000+i)
			p := murmur2(key, t.partitions)
			pools[p] = append(pools[p], key)
		}
		c.keys[t.partitions] = pools
	}
	pool := c.keys[t.partitions][partition]
	return pool[offset%int64(len(pool))]
}

// value returns JSON whose id is a hundred times the offset plus the partition, or the poison pill.
func (c *content) value(t *topic, partition int32, offset int64) []byte {
	if t.pill > 0 && partition == 0 && offset == t.pill {
		return []byte("not JSON at all")
	}
	note := c.letters[c.random.IntN(len(c.letters)-t.padding):][:t.padding]
	return fmt.Appendf(nil, `{"id":%d,"note":"%s"}`, 100*offset+int64(partition), note)
}

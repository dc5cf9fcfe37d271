package produce

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/record"
)

// Target is the topic that records are written to.
type Target struct {
	Topic      string
	Partitions int
	Settings   map[string]string // empty if they are unknown
	Newest     []content.Record  // some of its records, the newest first
	// More returns a larger number of those, as far as they can be read. It is nil if there are no others.
	More func(count int) []content.Record
	// Find returns the key and the timestamp of a record. The error is ErrNotYet if the partition ends before it.
	Find func(partition int32, offset int64) (key []byte, timestamp int64, err error)
	// Scan passes all records to a function, in the order of their partitions. They are only valid during a call.
	Scan func(visit func(*content.Record)) error
	// ScanPart is Scan for one partition, from an offset on.
	ScanPart func(partition int32, from int64, visit func(*content.Record)) error

	Partition   int32 // for all records, unless it is negative
	Partitioner Partitioner
	Compression string // see Compressions
	// KeepsTimestamps gives records the member timestamp of their lines, instead of the present time.
	KeepsTimestamps bool

	limit       int // on the size of a batch, or 0
	isCompacted bool
	mayCompact  bool // it is, or its policy is unknown
	deletes     bool // old records
}

// ErrNotYet reports an offset beyond the end of its partition.
var ErrNotYet = errors.New("the partition ends before this offset")

// prepare parses the settings that each record needs.
func (t *Target) prepare() {
	t.limit, _ = strconv.Atoi(t.Settings["max.message.bytes"]) // it can be missing
	policy, isKnown := t.Settings["cleanup.policy"]
	t.isCompacted, t.deletes = strings.Contains(policy, "compact"), strings.Contains(policy, "delete")
	t.mayCompact = t.isCompacted || !isKnown
}

// sizes returns the bytes of a record in a batch, without its numbers and with the longest ones.
func sizes(r *Record) (least, most int) {
	const recordNumbers, headerNumbers = 36, 10
	least = len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		least += len(h.Name) + len(h.Value)
	}
	return least, least + recordNumbers + headerNumbers*len(r.Headers)
}

// check returns an error for a record that the topic would refuse.
func (t *Target) check(r *Record) error {
	switch size, _ := sizes(r); {
	case r.Key == nil && t.isCompacted:
		return errors.New("the topic is compacted, so a record needs a key; see --key-separator")
	case t.limit > 0 && size+record.HeaderLen > t.limit && t.Compression == "none":
		return fmt.Errorf("a record of %s exceeds max.message.bytes=%d of the topic; --compression may help", prose.Count(size, "byte"), t.limit)
	}
	return nil
}

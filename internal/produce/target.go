package produce

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/partitioner"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/record"
)

// Target is the topic that records are written to.
type Target struct {
	Topic      string
	Partitions int
	Settings   map[string]string // empty if they are unknown
	Newest     []content.Record  // some of its records, the newest first
	// Find returns the key and the timestamp of a record. The error is ErrNotYet if the partition ends before it.
	Find func(partition int32, offset int64) (key []byte, timestamp int64, err error)

	Partition   int32 // for all records, unless it is negative
	Partitioner Partitioner
	Compression string // see Compressions

	limit       int // on the size of a batch, or 0
	isCompacted bool
	hash        func(key []byte, partitions int32) int32
}

// ErrNotYet reports an offset beyond the end of its partition.
var ErrNotYet = errors.New("the partition ends before this offset")

// Partitioner is a way to choose the partition of a record.
type Partitioner string

// The partitioners.
const (
	Automatic Partitioner = ""         // Original for a record that returns to its topic with its key, and else ByKey
	ByKey     Partitioner = "key"      // as Java's producer does
	Original  Partitioner = "original" // the member partition
)

// prepare parses the settings that each record needs.
func (t *Target) prepare() {
	t.limit, _ = strconv.Atoi(t.Settings["max.message.bytes"]) // it can be missing
	t.isCompacted = strings.Contains(t.Settings["cleanup.policy"], "compact")
	t.hash = partitioner.All()["murmur2"]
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

// origin is where the record of a line of JSON was read. Numbers are negative if they are missing.
type origin struct {
	topic             string
	partition         int32
	offset, timestamp int64
	hasNewKey         bool
	isOwn             bool // the target is that topic
}

// kinship is whether the lines that name the topic of the target are from that, or from its namesake in another cluster.
type kinship struct{ isKnown, isOwn bool }

// isOwn reports whether a record returns to its topic. It assumes so unless the first such record shows otherwise.
func (in *Input) isOwn(r *Record) bool {
	o, t := r.origin, in.Target
	if o.topic != t.Topic {
		return false
	}
	if !in.kinship.isKnown {
		in.kinship = kinship{true, int(o.partition) < t.Partitions}
		if in.kinship.isOwn && min(int64(o.partition), o.offset, o.timestamp) >= 0 {
			key, timestamp, err := t.Find(o.partition, o.offset)
			isSame := timestamp == o.timestamp || key != nil && bytes.Equal(key, r.Key) // a capture lacks the time of the broker
			in.kinship.isOwn = err == nil && isSame || err != nil && !errors.Is(err, ErrNotYet)
		}
	}
	return in.kinship.isOwn
}

// place sets the partition of a record.
func (in *Input) place(r *Record) error {
	t, o := in.Target, r.origin
	if o != nil {
		o.isOwn = in.isOwn(r)
	}
	hasPartition := o != nil && o.partition >= 0
	switch r.Partition = t.Partition; {
	case r.Partition >= 0:
	case t.Partitioner == Original && !hasPartition:
		return errors.New("--partitioner original needs the field partition")
	case t.Partitioner == Original, t.Partitioner == Automatic && hasPartition && o.isOwn && !o.hasNewKey:
		if r.Partition = o.partition; int(r.Partition) >= t.Partitions {
			return fmt.Errorf("the topic has no partition %d; --partitioner key chooses another one", r.Partition)
		}
	case r.Key != nil:
		r.Partition = t.hash(r.Key, int32(t.Partitions))
		if err := in.compareHash(r); err != nil {
			return err
		}
	}
	if t.Partition < 0 && t.Partitioner == Automatic && hasPartition && o.topic == "" && r.Partition != o.partition && t.Partitions > 1 {
		return fmt.Errorf("the line has the partition %d, but no topic; --partitioner original keeps it, and --partitioner key does not", o.partition)
	}
	return nil
}

// compareHash notes if the producers of the topic choose other partitions for their keys. For a tombstone that is an
// error, because it would delete nothing.
func (in *Input) compareHash(r *Record) error {
	t, isTombstone := in.Target, r.Value == nil && in.Target.isCompacted
	if in.hasHashed && !isTombstone || t.Partitioner == ByKey {
		return nil
	}
	in.hasHashed = true
	// With two partitions, another hash agrees for half of the keys.
	others, all := in.misplacedBy(t.hash), len(in.keys.newest)
	switch {
	case others*4 <= all:
	case isTombstone:
		return in.checkTombstone(r)
	default:
		in.noteOnce("the key selects its partition as in Java, but %s of the topic %s in another one than Java chooses; "+
			"TOPIC/PARTITION names the partition", someOf(others, all, "key"), verbFor(others))
	}
	return nil
}

// misplacedBy returns the number of the newest keys that a hash puts into another partition than they are in.
func (in *Input) misplacedBy(hash func(key []byte, partitions int32) int32) (n int) {
	for _, r := range in.keys.newest {
		if hash(r.Key, int32(in.Target.Partitions)) != r.Partition {
			n++
		}
	}
	return n
}

// checkTombstone returns an error unless the newest keys show that the key of a tombstone is in its partition.
func (in *Input) checkTombstone(r *Record) error {
	home := int32(-1)
	for _, name := range slices.Sorted(maps.Keys(partitioner.All())) {
		if hash := partitioner.All()[name]; in.misplacedBy(hash) == 0 {
			home = hash(r.Key, int32(in.Target.Partitions))
		}
	}
	if i := slices.IndexFunc(in.keys.newest, func(o content.Record) bool { return bytes.Equal(o.Key, r.Key) }); i >= 0 {
		home = in.keys.newest[i].Partition
	}
	place := "TOPIC/PARTITION"
	if home == r.Partition {
		return nil
	} else if home >= 0 {
		place = fmt.Sprintf("%s/%d", in.Target.Topic, home)
	}
	return fmt.Errorf("the keys of the topic are not where Java's producer puts them, so the tombstone would miss its key in partition %d; "+
		"write it to %s, or confirm that with --partitioner key", r.Partition, place)
}

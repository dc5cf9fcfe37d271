package produce

import (
	"bytes"
	"errors"
	"fmt"
	"hash/maphash"
	"math"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/row/content"
)

// mostSuccessors limits the keys of all tails, which take about 50 bytes each.
const mostSuccessors = 4 << 20

// tails has the newest record of each key in the parts of the topic that follow the records of the input.
type tails struct {
	seed        maphash.Seed
	byPartition map[int32]*tail
	keys        int
}

// tail is the end of a partition, as it was before anything returned to it.
type tail struct {
	from   int64
	last   int64                // the offset of its last record, or -1
	newest map[uint64]successor // by the hash of the key
	err    error
}

type successor struct {
	offset      int64
	isTombstone bool
}

// tailFrom returns the tail of a partition that includes an offset.
func (in *Input) tailFrom(partition int32, offset int64) *tail {
	all := &in.tails
	if all.byPartition == nil {
		all.seed, all.byPartition = maphash.MakeSeed(), map[int32]*tail{}
	}
	t := all.byPartition[partition]
	if t == nil {
		t = &tail{from: math.MaxInt64, last: -1, newest: map[uint64]successor{}}
		all.byPartition[partition] = t
		in.extend(t, partition, offset)
	} else if offset < t.from && t.err == nil { // the input is not in order, so further steps back would follow
		in.extend(t, partition, 0)
	}
	return t
}

// extend lets a tail begin at an earlier offset.
func (in *Input) extend(t *tail, partition int32, from int64) {
	all := &in.tails
	t.err = in.Target.ScanPart(partition, from, t.from, func(r *content.Record) {
		if t.last = max(t.last, r.Offset); r.Key == nil || all.keys > mostSuccessors {
			return
		}
		hash := maphash.Bytes(all.seed, r.Key)
		known, isKnown := t.newest[hash]
		if !isKnown {
			all.keys++
		}
		if r.Offset >= known.offset {
			t.newest[hash] = successor{r.Offset, r.Value == nil}
		}
	})
	if t.from = from; all.keys > mostSuccessors {
		t.err = errors.New("too many keys follow it")
	}
}

const overwriteHint = "--overwrite writes it anyway"

// returnsToItsKey reports whether a record can undo a newer one, and its line has the place that shows it.
func (in *Input) returnsToItsKey(r *Record, l *line) bool {
	t, o := in.Target, r.origin
	switch {
	case !t.mayCompact, in.Overwrites, r.Key == nil, o.hasNewKey && (!o.isOwn || o.offset < 0 || r.source() != r.Partition):
	case isNull(l.object["topic"]) || o.isOwn && o.offset < 0:
		isPrinted := l.object["checksum"] != nil || o.offset >= 0 || o.partition >= 0 || o.isOwn
		if deletesNothing := r.Value == nil && !r.hasStoredKey; isPrinted && t.isCompacted && !deletesNothing {
			in.noteOnce("without topic and offset, it is not checked whether the record undoes a newer one of its key")
		}
	case !o.isOwn:
	case t.IsLong && !t.isCompacted && r.Value != nil:
		in.noteOnce("the configs of the topic are unknown; if it is compacted, an old record replaces the newer value of its key")
	default:
		return true
	}
	return false
}

// checkOutdated returns an error if a record that returns to a compacted topic would undo a newer one of its key. If that is
// in the input too, it marks the record instead, because the input can still fail between the two.
func (in *Input) checkOutdated(r *Record, l *line) error {
	t, o := in.Target, r.origin
	if o.hasNewKey = o.hasNewKey && !l.sums.HasOriginal("key", r.Key); !in.returnsToItsKey(r, l) {
		return nil
	}
	isChosen := t.Partitions > 1 && (t.Partition >= 0 || t.Partitioner != Automatic)
	if lacksSource := o.hasNewPartition || o.partition < 0 && isChosen; lacksSource || r.source() != r.Partition {
		if err := in.checkMove(r, lacksSource); err != nil || lacksSource {
			return err
		}
	}
	from := r.source()
	rest := in.tailFrom(from, o.offset)
	s, isThere := rest.newest[maphash.Bytes(in.tails.seed, r.Key)]
	switch {
	case rest.err != nil && o.isProven:
		return fmt.Errorf("the topic does not show whether the key has a newer record: %w; %s", rest.err, overwriteHint)
	case rest.err != nil: // the line can be from a namesake in another cluster
		in.noteOnce("old records can replace the newer values of their keys, because the topic cannot be read: %v", rest.err)
		return nil
	case !isThere || s.offset < o.offset:
		return in.checkVanished(r, rest)
	case s.offset == o.offset, s.isTombstone && r.Value == nil, o.hasNewKey && in.hadOtherKey(r):
		return nil
	case in.follows(l, s.offset):
		r.IsOutdated = t.isCompacted // another topic keeps all records
		return nil
	}
	state, effect := "has a newer value", "replace it"
	if s.isTombstone {
		state, effect = "was deleted", "bring it back"
	} else if r.Value == nil {
		effect = "delete it"
	}
	if !t.isCompacted {
		effect += " if the topic is compacted"
	}
	return fmt.Errorf("the key %s at %s/%d@%d, and this line would %s; %s", state, t.Topic, from, s.offset, effect, overwriteHint)
}

// hadOtherKey reports whether the topic confirms that a key was edited. A line can also only spell it in another way.
func (in *Input) hadOtherKey(r *Record) bool {
	key, _, err := in.Target.Find(r.source(), r.origin.offset)
	return err == nil && !bytes.Equal(key, r.Key)
}

// source returns the partition that a record is from, which for a line without one is likely that of its key.
func (r *Record) source() int32 {
	if r.origin.partition >= 0 {
		return r.origin.partition
	}
	return r.Partition
}

// checkMove returns an error if a record moves to another partition of its topic, which has a later one for its key. If the
// line lacks its first partition, a later one in any partition counts.
func (in *Input) checkMove(r *Record, lacksSource bool) error {
	const unchecked = "records that move to another partition can replace newer values of their keys there"
	if r.origin.timestamp < 0 || in.index.reads > mostReads {
		in.noteOnce(unchecked)
		return nil
	}
	all, err := in.homesOfKey(r)
	if err != nil {
		in.noteOnce(unchecked+", because the topic cannot be read: %v", err)
	}
	isLater := func(h home) bool {
		return (lacksSource || h.partition == r.Partition) && h.timestamp > r.origin.timestamp && !(h.isDeleted && r.Value == nil)
	}
	if i := slices.IndexFunc(all, isLater); i >= 0 {
		return fmt.Errorf("the key has a newer record in partition %d, and this line would undo it; %s", all[i].partition, overwriteHint)
	}
	return nil
}

// checkVanished returns an error if neither a record nor a newer one of its key is left. Compaction also removes tombstones.
func (in *Input) checkVanished(r *Record, rest *tail) error {
	t, o := in.Target, r.origin
	if hasArrivedSince := rest.last >= 0 && o.offset > rest.last; hasArrivedSince || r.Value == nil || o.hasNewKey {
		return nil
	}
	if _, _, err := t.Find(r.source(), o.offset); err == nil || errors.Is(err, ErrNotYet) {
		return nil // the line has another key than its record, or is from elsewhere
	}
	if !t.isCompacted {
		in.noteOnce("the topic no longer has this record; if it is compacted, the line brings a deleted key back")
		return nil
	}
	return fmt.Errorf("the topic no longer has this record or a newer one, so its key was deleted or has expired, "+
		"and this line would bring it back; %s", overwriteHint)
}

// checkNewerElsewhere returns an error if a record returns to its topic, which has a later one for another home of its key.
func (in *Input) checkNewerElsewhere(r *Record, own home, all []home) error {
	o := r.origin
	if o == nil || !o.isOwn || o.hasNewKey || o.timestamp < 0 || in.Overwrites {
		return nil
	}
	later := lists.Where(all, func(h home) bool {
		return h.timestamp > o.timestamp && (h.key != own.key || h.partition != own.partition)
	})
	if len(later) == 0 {
		return nil
	}
	return fmt.Errorf("the key has a newer record in %s, and this line would follow it; --partitioner original writes it anyway", describe(later, own))
}

package produce

import (
	"errors"
	"fmt"
	"hash/maphash"
	"math"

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
	newest map[uint64]successor // by the hash of the key
	err    error
}

type successor struct {
	offset      int64
	isTombstone bool
}

// successorOf returns the newest record of a key, unless that is at the offset of its origin or before it.
func (in *Input) successorOf(r *Record) (s successor, ok bool, err error) {
	all, o := &in.tails, r.origin
	if all.byPartition == nil {
		all.seed, all.byPartition = maphash.MakeSeed(), map[int32]*tail{}
	}
	t := all.byPartition[o.partition]
	if t == nil {
		t = &tail{from: math.MaxInt64, newest: map[uint64]successor{}}
		all.byPartition[o.partition] = t
		in.extend(t, o.partition, o.offset+1)
	} else if o.offset+1 < t.from && t.err == nil { // the input is not in order, so further steps back would follow
		in.extend(t, o.partition, 0)
	}
	s, ok = t.newest[maphash.Bytes(all.seed, r.Key)]
	return s, ok && s.offset > o.offset, t.err
}

// extend lets a tail begin at an earlier offset.
func (in *Input) extend(t *tail, partition int32, from int64) {
	all := &in.tails
	t.err = in.Target.ScanPart(partition, from, t.from, func(r *content.Record) {
		if r.Key == nil || all.keys > mostSuccessors {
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

// checkOutdated returns an error if a record that returns to a compacted topic would undo a newer one of its key. If that is
// in the input too, it marks the record instead, because the input can still fail between the two.
func (in *Input) checkOutdated(r *Record, l *line) error {
	const hint = "--overwrite writes it anyway"
	t, o := in.Target, r.origin
	switch {
	case !t.mayCompact, in.Overwrites, r.Key == nil, !o.isOwn, o.offset < 0, o.hasNewKey, o.hasNewPartition, r.Partition != o.partition:
		return nil
	case t.IsLong && !t.isCompacted && r.Value != nil:
		in.noteOnce("the configs of the topic are unknown; if it is compacted, an old record replaces the newer value of its key")
		return nil
	}
	s, isOutdated, err := in.successorOf(r)
	switch {
	case err != nil && o.isProven:
		return fmt.Errorf("the topic does not show whether the key has a newer record: %w; %s", err, hint)
	case err != nil: // the line can be from a namesake in another cluster
		in.noteOnce("old records can replace the newer values of their keys, because the topic cannot be read: %v", err)
		return nil
	case !isOutdated, s.isTombstone && r.Value == nil:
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
	return fmt.Errorf("the key %s at %s/%d@%d, and this line would %s; %s", state, t.Topic, o.partition, s.offset, effect, hint)
}

package produce

import (
	"cmp"
	"errors"
	"slices"
	"time"
)

// copies are the records that a run has stored, which return as its input if that follows the same topic.
type copies struct {
	start       time.Time
	areAlike    bool               // they have the timestamps of their originals
	byPartition map[int32]*written // nil unless the input is JSON
}

// written is the batches of a run in one partition.
type written struct {
	first   int64   // offset
	batches []batch // the newest ones
}

type batch struct{ first, last, timestamp int64 }

func (c *copies) add(partition int32, offset, timestamp int64) {
	const most = 4096 // batches
	if c.byPartition == nil || offset < 0 {
		return
	}
	w := c.byPartition[partition]
	if w == nil {
		w = &written{first: offset}
		c.byPartition[partition] = w
	}
	if n := len(w.batches); n > 0 && w.batches[n-1].last+1 == offset && w.batches[n-1].timestamp == timestamp {
		w.batches[n-1].last = offset
		return
	}
	w.batches = append(w.batches[max(len(w.batches)-most, 0):], batch{offset, offset, timestamp})
}

// has reports whether this run has stored a record. It is an error if that is only likely. A namesake in another cluster can
// have the same offset in the same millisecond.
func (c *copies) has(o *origin) (bool, error) {
	const skew = time.Minute // of the clock of a broker that sets the timestamps
	w := c.byPartition[o.partition]
	if w == nil || o.offset < w.first {
		return false, nil
	}
	i, _ := slices.BinarySearchFunc(w.batches, o.offset, func(b batch, offset int64) int { return cmp.Compare(b.last, offset) })
	isListed := i < len(w.batches) && w.batches[i].first <= o.offset
	if isListed && w.batches[i].timestamp == o.timestamp && o.isProven && !c.areAlike {
		return true, nil
	}
	isRecent := c.areAlike || o.timestamp < 0 || o.timestamp > c.start.Add(-skew).UnixMilli()
	if (isListed || o.offset < w.batches[0].first) && o.isOwn && isRecent {
		return false, errors.New("this command has written that record itself, and would copy it again and again; read the topic without -f")
	}
	return false, nil
}

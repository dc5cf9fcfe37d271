package produce

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
)

const overwriteHint = "--overwrite writes it anyway"

// place is a record of a topic, with its key.
type place struct {
	partition int32
	offset    int64
	key       string
}

// inputOrder compares the places of the lines for a compacted topic.
type inputOrder struct {
	last    map[place]*origin    // of each key, by its place in the target without an offset
	awaited map[place]*LineError // the newer records for which older lines were skipped, with the error if none follows
	highest map[int32]int64      // offset of the lines that return to each partition
}

// begin prepares for a batch. It forgets the keys of earlier ones if there are many.
func (o *inputOrder) begin() {
	if o.last == nil || len(o.last) > wholeInput.records {
		o.last = map[place]*origin{}
	}
}

// firstMissing returns the error of the first skipped line whose newer record will not follow, or nil.
func (o *inputOrder) firstMissing(hasEnded bool) (first *LineError) {
	for at, err := range o.awaited {
		if (hasEnded || o.highest[at.partition] >= at.offset) && (first == nil || err.Line < first.Line) {
			first = err
		}
	}
	return first
}

// returnsToItsKey reports whether a record can undo a newer one, and its line has the place that shows it.
func (c *checker) returnsToItsKey(r *Record) bool {
	t, o := c.Target, r.origin
	switch {
	case o == nil, !t.mayCompact, c.Overwrites, r.Key == nil, o.hasNewKey && (!o.isOwn || o.offset < 0 || o.partition != r.Partition):
	case o.topic == "" || o.isOwn && o.offset < 0:
		if t.isCompacted && o.isCopied && (r.Value != nil || r.hasStoredKey) {
			c.notes.once(r.Line, "without topic and offset, it is not checked whether the record undoes a newer one of its key")
		}
	case !o.isOwn:
	case !t.isCompacted:
		c.notes.once(r.Line, "the configs of the topic are unknown; if it is compacted, an old record undoes a newer one of its key")
	default:
		return true
	}
	return false
}

// checkOutdated finds a newer record for one that returns to its topic. It skips the old one if the newer one can follow in
// the input, because that can still fail between the two.
func (c *checker) checkOutdated(r *Record, x *keyIndex) error {
	o := r.origin
	if x.err != nil {
		c.notes.once(r.Line, "old records can undo newer ones of their keys, because the topic cannot be read: %v", x.err)
		return nil
	}
	all, source := x.find(r), home{key: string(r.Key), partition: o.partition}
	if o.partition < 0 && c.Target.Partition < 0 && c.Target.Partitioner == Automatic {
		source.partition = r.Partition
	}
	isSource := func(h home) bool { return h.is(source) && !o.hasNewPartition }
	i := slices.IndexFunc(all, func(h home) bool {
		isNewer := isSource(h) && h.offset > o.offset || !isSource(h) && o.timestamp >= 0 && h.offset >= 0 && h.timestamp > o.timestamp
		return isNewer && !(h.wasDeleted && r.Value == nil) && (isSource(h) || c.Target.Partitioner != Original)
	})
	if i < 0 {
		if r.Value != nil && !o.hasNewKey && !slices.ContainsFunc(all, func(h home) bool { return h.offset >= 0 }) {
			c.notes.once(r.Line, "the topic no longer has this key, so the record brings it back")
		}
		return nil
	}
	if o.hasNewKey { // unless the line only spells it in another way
		if key, _, err := c.Target.Find(o.partition, o.offset); err != nil || !bytes.Equal(key, r.Key) {
			return nil
		}
	}
	h, state, effect := all[i], "has a newer value", "replace it"
	if h.wasDeleted {
		state, effect = "was deleted", "bring it back"
	} else if r.Value == nil {
		effect = "delete it"
	}
	err := fmt.Errorf("the key %s at %s/%d@%d, and this line would %s; %s", state, c.Target.Topic, h.partition, h.offset, effect, overwriteHint)
	if !isSource(h) {
		return err
	}
	r.IsOutdated = true
	if before := c.order.last[place{partition: r.Partition, key: h.key}]; before == nil || !before.isOwn || before.offset != h.offset {
		at := place{h.partition, h.offset, h.key}
		c.order.awaited[at] = cmp.Or(c.order.awaited[at], &LineError{r.Line, err})
	}
	return nil
}

// checkOrder returns an error if an earlier line of the batch has a record for the same key that can be newer.
func (c *checker) checkOrder(r *Record) error {
	t, o, order := c.Target, r.origin, &c.order
	if o == nil {
		return nil
	}
	if o.isOwn {
		delete(order.awaited, place{o.partition, o.offset, string(r.Key)})
		if o.partition < 0 {
			delete(order.awaited, place{r.Partition, o.offset, string(r.Key)})
		}
		order.highest[o.partition] = max(order.highest[o.partition], o.offset)
	}
	if !t.isCompacted || o.partition < 0 || o.hasNewPartition || r.IsOutdated {
		return nil
	}
	at := place{partition: r.Partition, key: string(r.Key)}
	before := cmp.Or(order.last[at], o)
	if before.offset <= o.offset || before.partition != o.partition {
		order.last[at] = o
	}
	switch {
	case o.isProven && r.Value == nil: // checkOutdated has compared it with the topic
	case before.partition != o.partition && t.Partition < 0 && t.Partitioner == Automatic:
		return fmt.Errorf("the input has this key from partitions %d and %d, so an old record could replace the present one; "+
			"--partitioner original keeps them apart, and --partitioner key merges them", before.partition, o.partition)
	case before.partition == o.partition && before.topic == o.topic && before.offset > o.offset && o.offset >= 0 && !c.Overwrites:
		return fmt.Errorf("an earlier line has this key from offset %d, so an old record would replace a newer one; %s", before.offset, overwriteHint)
	}
	return nil
}

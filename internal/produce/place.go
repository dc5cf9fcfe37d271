package produce

import (
	"bytes"
	"errors"
	"fmt"
)

// kinship is whether the lines that name the topic of the target are from that, or from its namesake in another cluster.
type kinship struct {
	isOwn      bool
	isProven   bool // by a record in the topic
	isDoubtful bool // that record is gone, or cannot be read
}

// kinshipOf returns whether a record returns to its topic. It assumes so unless the first unedited place shows otherwise.
func (c *checker) kinshipOf(r *Record) kinship {
	o, t := r.origin, c.Target
	switch {
	case o.topic != t.Topic:
		return kinship{}
	case c.kinship != nil:
		return *c.kinship
	case o.hasNewPartition, o.hasNewTimestamp:
		return kinship{isOwn: true}
	}
	k := kinship{isOwn: int(o.partition) < t.Partitions}
	if k.isOwn && min(int64(o.partition), o.offset, o.timestamp) >= 0 {
		key, timestamp, err := t.Find(o.partition, o.offset)
		k.isProven = err == nil && timestamp == o.timestamp
		// Nothing vouches for the timestamp of a line that has lost its checksum.
		hasKey := err == nil && (o.isOfTraffic || !o.isPrinted) && key != nil && bytes.Equal(key, r.Key)
		k.isDoubtful = err != nil && !errors.Is(err, ErrNotYet)
		k.isOwn = k.isProven || hasKey || k.isDoubtful
	}
	c.kinship = &k
	return k
}

// statedPartition returns the partition that the command or the line chooses for a record, or -1 if its key does.
func (c *checker) statedPartition(r *Record) (int32, error) {
	t, o := c.Target, r.origin
	if o != nil {
		o.kinship = c.kinshipOf(r)
	}
	hasPartition := o != nil && o.partition >= 0
	switch {
	case t.Partition >= 0:
		return t.Partition, nil
	case t.Partitioner == Original && !hasPartition:
		return 0, errors.New("--partitioner original needs the field partition")
	case t.Partitioner.usesKeys(), !hasPartition:
		return -1, nil
	case t.Partitioner != Original && o.hasNewPartition && !o.isOwn: // the same edit can have left other lines as they were
		return 0, errors.New("partition was edited, but keys choose the partitions unless you add --partitioner original")
	case t.Partitioner == Original, o.hasNewPartition, o.isOwn && !o.hasNewKey:
		if int(o.partition) >= t.Partitions {
			return 0, fmt.Errorf("the topic has no partition %d; --partitioner key chooses another one", o.partition)
		}
		return o.partition, nil
	}
	return -1, nil
}

// place sets the partition of a record, unless the command, its line or the topic has chosen one.
func (c *checker) place(r *Record) error {
	t, o := c.Target, r.origin
	if r.Partition < 0 && r.Key != nil {
		if err := c.placeByKey(r); err != nil {
			return err
		}
	}
	switch isUnasked := t.Partition < 0 && t.Partitioner == Automatic && t.Partitions > 1; {
	case !isUnasked || o == nil || o.partition < 0:
	case r.Partition == o.partition:
		c.noteKeptPartition(r)
	case o.topic == "":
		return fmt.Errorf("the line has the partition %d, but no topic; --partitioner original keeps it, and --partitioner key does not", o.partition)
	case (t.KeepsTimestamps || o.topic == t.Topic) && !o.hasNewKey, o.offset < 0: // it can be a restore, or a choice
		c.notes.once(r.Line, "the record leaves its partition %d; --partitioner original keeps that too", o.partition)
	}
	return nil
}

// noteKeptPartition reports a record that keeps the partition of its line, although its key may belong to another one.
func (c *checker) noteKeptPartition(r *Record) {
	switch o := r.origin; {
	case o.hasNewPartition, r.hasStoredKey, r.Key == nil, !o.hidesNewKey && !o.isDoubtful, c.partitionOf(r.Key) == o.partition:
	case o.hidesNewKey:
		c.notes.once(r.Line, "the record keeps its partition %d, although its key selects another one; add --partitioner key if that was edited", o.partition)
	default:
		c.notes.once(r.Line, "the record keeps its partition %d, but the topic no longer shows that it is from here; "+
			"for a copy from another cluster, add --partitioner key", o.partition)
	}
}

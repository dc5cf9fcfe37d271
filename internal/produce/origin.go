package produce

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/prose"
)

// origin is where the record of a line of JSON was read. Numbers are negative if they are missing.
type origin struct {
	topic             string
	partition         int32
	offset, timestamp int64
	hasNewKey         bool
	hasNewPartition   bool
	hasNewTimestamp   bool
	isOwn             bool // the target is that topic
}

// origin returns the place of a line. It is an error if that has an edit which cannot be applied.
func (in *Input) origin(l *line) (*origin, error) {
	o := &origin{
		topic: l.text("topic"), partition: int32(l.number("partition", 32)), offset: l.number("offset", 64), timestamp: l.number("timestamp", 64),
		hasNewPartition: l.isEdited("partition"), hasNewTimestamp: l.isEdited("timestamp"),
	}
	t := in.Target
	shown, _ := time.Parse(time.RFC3339Nano, l.text("time")) // a zero time equals no timestamp
	switch {
	case o.partition < 0 && !isNull(l.object["partition"]):
		return nil, fmt.Errorf("partition: expected a number from 0, found %s", prose.Cut(string(l.object["partition"]), excerptWidth))
	case l.isEdited("topic") && o.topic != t.Topic:
		return nil, fmt.Errorf("topic was edited, but the command writes to %s", t.Topic)
	case l.isEdited("offset"):
		return nil, errors.New("offset was edited, but only the broker chooses offsets")
	case l.isEdited("time") && shown.UnixMilli() != o.timestamp:
		return nil, errors.New("time was edited, but a record has only its timestamp; edit that field, and add --keep-timestamps")
	case o.hasNewTimestamp && !t.KeepsTimestamps:
		return nil, errors.New("timestamp was edited, but records get the present time unless you add --keep-timestamps")
	case o.hasNewPartition && (t.Partitioner == ByKey || t.Partition >= 0 && t.Partition != o.partition):
		return nil, errors.New("partition was edited, but the command chooses the partition too")
	case l.isEdited("topic"): // the record is not from there
		o.topic, o.offset = "", -1
		if t.Partitioner != Original && !o.hasNewPartition {
			o.partition = -1
		}
	}
	return o, in.checkTimestamp(l, o)
}

// checkTimestamp returns an error if the timestamp of a line must be kept, and cannot be.
func (in *Input) checkTimestamp(l *line, o *origin) error {
	const most = math.MaxInt64 / int64(time.Millisecond) // franz-go counts in nanoseconds
	t := in.Target
	retention, _ := strconv.ParseInt(t.Settings["retention.ms"], 10, 64) // it can be missing
	switch {
	case !t.KeepsTimestamps:
		if l.sums == "" && !isNull(l.object["timestamp"]) { // an edit cannot be detected
			in.noteOnce("records get the present time; --keep-timestamps gives them the field timestamp")
		}
	case o.timestamp < 0 || o.timestamp > most:
		return errors.New("--keep-timestamps needs the field timestamp, with milliseconds from 1970 to 2262")
	case t.Settings["message.timestamp.type"] == "":
		in.noteOnce("the configs of the topic are unknown; with LogAppendTime, the broker replaces the timestamps")
	case t.deletes && retention > 0 && time.Now().UnixMilli()-o.timestamp > retention:
		in.noteOnce("the timestamp is older than retention.ms=%d of the topic, so the broker can delete the record within minutes", retention)
	}
	return nil
}

// kinship is whether the lines that name the topic of the target are from that, or from its namesake in another cluster.
type kinship struct{ isKnown, isOwn bool }

// isOwn reports whether a record returns to its topic. It assumes so unless the first unedited place shows otherwise.
func (in *Input) isOwn(r *Record) bool {
	o, t := r.origin, in.Target
	switch {
	case o.topic != t.Topic:
		return false
	case in.kinship.isKnown:
		return in.kinship.isOwn
	case o.hasNewPartition, o.hasNewTimestamp:
		return true
	}
	in.kinship = kinship{true, int(o.partition) < t.Partitions}
	if in.kinship.isOwn && min(int64(o.partition), o.offset, o.timestamp) >= 0 {
		key, timestamp, err := t.Find(o.partition, o.offset)
		isSame := timestamp == o.timestamp || key != nil && bytes.Equal(key, r.Key) // a capture lacks the time of the broker
		in.kinship.isOwn = err == nil && isSame || err != nil && !errors.Is(err, ErrNotYet)
	}
	return in.kinship.isOwn
}

// statedPartition returns the partition that the command or the line chooses for a record, or -1 if its key does.
func (in *Input) statedPartition(r *Record) (int32, error) {
	t, o := in.Target, r.origin
	if o != nil {
		o.isOwn = in.isOwn(r)
	}
	hasPartition := o != nil && o.partition >= 0
	switch {
	case t.Partition >= 0:
		return t.Partition, nil
	case t.Partitioner == Original && !hasPartition:
		return 0, errors.New("--partitioner original needs the field partition")
	case t.Partitioner == ByKey, !hasPartition:
		return -1, nil
	case t.Partitioner == Original, o.hasNewPartition, o.isOwn && !o.hasNewKey:
		if int(o.partition) >= t.Partitions {
			return 0, fmt.Errorf("the topic has no partition %d; --partitioner key chooses another one", o.partition)
		}
		return o.partition, nil
	}
	return -1, nil
}

// place sets the partition of a record, and the key of a tombstone.
func (in *Input) place(r *Record) (err error) {
	if r.Partition, err = in.statedPartition(r); err != nil {
		return err
	}
	if r.wanted != nil {
		if err := in.aim(r); err != nil {
			return err
		}
	}
	t, o := in.Target, r.origin
	if r.Partition < 0 && r.Key != nil {
		r.Partition = t.partitionOf(r.Key)
		in.compareHash()
	}
	isUnasked := t.Partition < 0 && t.Partitioner == Automatic && t.Partitions > 1
	if isUnasked && o != nil && o.partition >= 0 && o.topic == "" && r.Partition != o.partition {
		return fmt.Errorf("the line has the partition %d, but no topic; --partitioner original keeps it, and --partitioner key does not", o.partition)
	}
	return nil
}

// compareHash notes once if the producers of the topic choose other partitions for their keys.
func (in *Input) compareHash() {
	if in.hasHashed || in.Target.Partitioner == ByKey {
		return
	}
	in.hasHashed = true
	others, all := 0, len(in.keys.newest)
	for _, r := range in.keys.newest {
		if in.Target.partitionOf(r.Key) != r.Partition {
			others++
		}
	}
	if others*4 > all { // with two partitions, another hash agrees for half of the keys
		in.noteOnce("the key selects its partition as in Java, but %s of the topic %s in another one than Java chooses; "+
			"TOPIC/PARTITION names the partition", someOf(others, all, "key"), verbFor(others))
	}
}

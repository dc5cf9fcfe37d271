package produce

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
)

// origin is where the record of a line of JSON was read. Numbers are negative if they are missing.
type origin struct {
	topic             string
	partition         int32
	offset, timestamp int64
	hasNewKey         bool
	hidesNewKey       bool // no checksum would show an edit of the key
	hasNewPartition   bool
	hidesNewPartition bool // the line is typed, or has lost its checksum
	hasNewTimestamp   bool
	isOfTraffic       bool // so its timestamp is that of the producer, which the broker may have replaced
	kinship
}

// origin returns the place of a line. It is an error if that has an edit which cannot be applied.
func (in *Input) origin(l *line) (*origin, error) {
	o := &origin{
		topic: l.text("topic"), partition: int32(l.number("partition", 32)), offset: l.number("offset", 64), timestamp: l.number("timestamp", 64),
		hasNewPartition: l.isEdited("partition"), hasNewTimestamp: l.isEdited("timestamp"),
		isOfTraffic: bytes.ContainsAny(l.object["exchanges"], "0123456789"), hidesNewPartition: !l.isPrinted(),
	}
	t := in.Target
	for _, name := range content.Placing() {
		isChosenElsewhere := name == "partition" && (t.Partition >= 0 || t.Partitioner == ByKey)
		if text := l.object[name]; string(text) == "null" && l.sums != "" && !l.sums.Has(name, text) && !isChosenElsewhere {
			return nil, errBecameNull(name)
		}
	}
	shown, _ := time.Parse(time.RFC3339Nano, l.text("time")) // a zero time equals no timestamp
	// A time that the user has typed, or selected without the place of its record, is like an edit.
	isChosen := func(name string) bool { return l.sums == "" && !isNull(l.object[name]) && l.object["offset"] == nil }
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
	case isChosen("time") && o.timestamp < 0:
		return nil, errors.New("the line has a time, but a record has only its timestamp; remove it, or add that field and --keep-timestamps")
	case isChosen("timestamp") && !t.KeepsTimestamps:
		return nil, errors.New("the line has a timestamp; --keep-timestamps writes it, and without that field records get the present time")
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
type kinship struct {
	isOwn      bool
	isProven   bool // by a record in the topic
	isDoubtful bool // that record is gone, or cannot be read
}

// kinshipOf returns whether a record returns to its topic. It assumes so unless the first unedited place shows otherwise.
func (in *Input) kinshipOf(r *Record) kinship {
	o, t := r.origin, in.Target
	switch {
	case o.topic != t.Topic:
		return kinship{}
	case in.kinship != nil:
		return *in.kinship
	case o.hasNewPartition, o.hasNewTimestamp:
		return kinship{isOwn: true}
	}
	k := kinship{isOwn: int(o.partition) < t.Partitions}
	if k.isOwn && min(int64(o.partition), o.offset, o.timestamp) >= 0 {
		key, timestamp, err := t.Find(o.partition, o.offset)
		k.isProven = err == nil && timestamp == o.timestamp
		// Nothing vouches for the timestamp of a line that has lost its checksum.
		hasKey := err == nil && (o.isOfTraffic || o.hidesNewPartition) && key != nil && bytes.Equal(key, r.Key)
		k.isDoubtful = err != nil && !errors.Is(err, ErrNotYet)
		k.isOwn = k.isProven || hasKey || k.isDoubtful
	}
	in.kinship = &k
	return k
}

// statedPartition returns the partition that the command or the line chooses for a record, or -1 if its key does.
func (in *Input) statedPartition(r *Record) (int32, error) {
	t, o := in.Target, r.origin
	if o != nil {
		o.kinship = in.kinshipOf(r)
	}
	hasPartition := o != nil && o.partition >= 0
	switch {
	case t.Partition >= 0:
		return t.Partition, nil
	case t.Partitioner == Original && !hasPartition:
		return 0, errors.New("--partitioner original needs the field partition")
	case t.Partitioner == ByKey, !hasPartition:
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
	if err := in.checkUpdate(r); err != nil {
		return err
	}
	isUnasked := t.Partition < 0 && t.Partitioner == Automatic && t.Partitions > 1
	switch {
	case !isUnasked || o == nil || o.partition < 0:
	case r.Partition == o.partition:
		return in.checkKeptPartition(r)
	case o.topic == "":
		return fmt.Errorf("the line has the partition %d, but no topic; --partitioner original keeps it, and --partitioner key does not", o.partition)
	case (t.KeepsTimestamps || o.topic == t.Topic) && !o.hasNewKey, o.hidesNewPartition: // it can be a restore, or a choice
		in.noteOnce("the record leaves its partition %d; --partitioner original keeps that too", o.partition)
	}
	return nil
}

// mayMissKey reports whether a record is an update that only the keys of a topic can confirm, which may be compacted.
func (in *Input) mayMissKey(r *Record) bool {
	t, o := in.Target, r.origin
	switch {
	case !t.mayCompact, r.Key == nil, r.Value == nil, t.Partition >= 0, t.Partitioner != Automatic:
		return false
	case o != nil:
		// Only one line is proven. It vouches for others if they have their places too, and a read would take long.
		isFromHere := t.IsLong && o.isProven && min(o.offset, o.timestamp) >= 0 && in.hasUsualKey(r)
		return !o.hasNewPartition && !(isFromHere && r.Partition == o.partition && !o.hasNewKey && !o.hidesNewKey)
	}
	return true
}

// hasUsualKey reports whether producers would still give a key this partition and this schema id.
func (in *Input) hasUsualKey(r *Record) bool {
	id := in.Decoder.Key(&r.Record).ID
	hasOtherID := func(x content.Record) bool { return in.Decoder.Key(&x).ID != id }
	newest := in.keys.newest[:min(len(in.keys.newest), 1)]
	return in.Target.partitionOf(r.Key) == r.Partition && !slices.ContainsFunc(newest, hasOtherID)
}

// hasOneSpelling reports whether a line of text can only miss keys that are older than the newest ones, and in another format.
func (in *Input) hasOneSpelling(r *Record) bool {
	return r.origin == nil && in.Target.Partitions == 1 && r.encodings[0] == nil && in.keys.arePlainText && in.keys.isPlainText(&r.Record)
}

// checkUpdate returns an error if a record would not replace the value that its key has in a compacted topic.
func (in *Input) checkUpdate(r *Record) error {
	switch t := in.Target; {
	case !in.mayMissKey(r):
		return nil
	case t.IsLong && !t.isCompacted:
		in.noteOnce("the configs of the topic are unknown, and its keys are not looked up; if it is compacted, records may miss their keys")
		return nil
	case t.IsLong && in.hasOneSpelling(r):
		in.noteOnce("only the newest keys of the topic are checked, so records miss older ones in another format")
		return nil
	case in.index.reads > mostReads:
		return errors.New("the topic has too many keys to look up that of each line; --partitioner or TOPIC/PARTITION writes them unchecked")
	}
	all, err := in.homesOfKey(r)
	if err != nil {
		in.noteOnce("records may miss their keys, because the topic cannot be read: %v", err)
		return nil
	}
	own := home{key: string(r.Key), partition: r.Partition}
	if err := in.checkNewerElsewhere(r, own, all); err != nil {
		return err
	}
	live := lists.Where(all, func(h home) bool { return !h.isDeleted && h.isStored })
	isReplaced := func(h home) bool { return !h.isDeleted && h.key == own.key && h.partition == own.partition }
	if slices.ContainsFunc(all, isReplaced) {
		if others := slices.DeleteFunc(live, isReplaced); len(others) > 0 {
			in.noteOnce("the topic also has this key in %s, where this record does not replace it", describe(others, own))
		}
		return nil
	} else if len(live) == 0 {
		return in.checkUnknownIDs(r)
	}
	hint := "edit the whole line of that record from kscope records -o json"
	if i := slices.IndexFunc(live, func(h home) bool { return h.key == own.key }); i >= 0 {
		hint = fmt.Sprintf("write it to %s/%d", in.Target.Topic, live[i].partition)
	}
	effect := "so the record would not replace it"
	if !in.Target.isCompacted {
		effect += " if the topic is compacted"
	}
	return fmt.Errorf("the topic has this key in %s, %s; %s, or add --partitioner key for a second key", describe(live, own), effect, hint)
}

// checkKeptPartition returns an error if a record keeps the partition of its line, although its key may be another one now.
func (in *Input) checkKeptPartition(r *Record) error {
	const hint = "add --partitioner key if the key was edited, or else --partitioner original"
	t, o := in.Target, r.origin
	if o.hasNewPartition || r.hasStoredKey || r.Key == nil || t.partitionOf(r.Key) == o.partition {
		return nil
	}
	if !o.hidesNewKey {
		if o.isDoubtful {
			in.noteOnce("the record keeps its partition %d, but the topic no longer shows that it is from here; "+
				"for a copy from another cluster, add --partitioner key", o.partition)
		}
		return nil
	}
	if !t.isCompacted {
		in.noteOnce("the record keeps its partition %d, although Java chooses another one for its key; %s", o.partition, hint)
		return nil
	}
	all, err := in.homesOfKey(r)
	if err != nil {
		return fmt.Errorf("the line does not show whether its key was edited, and the topic cannot be read: %w; %s", err, hint)
	}
	if !slices.ContainsFunc(all, func(h home) bool { return h.partition == o.partition && h.key == string(r.Key) }) {
		return fmt.Errorf("the topic does not have this key in partition %d; %s", o.partition, hint)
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

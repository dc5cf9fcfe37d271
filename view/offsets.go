package view

import (
	"strconv"

	"github.com/kscope/kscope/tape"
)

// A producer numbers the records of each batch from 0. Their offsets in the partition follow
// from BaseOffset in the response.

// Offsets of produced records that are none.
const (
	noResponse = -1 - iota
	refused
)

// assigned returns the offsets that the fields of produced records stand for, by their nodes.
func assigned(d *Doc) map[int]int64 {
	if d.Response == nil || !d.Tape.Body().Get("TopicData").Exists() {
		return nil
	}
	type partition struct {
		name, id string
		index    int64
	}
	of := func(topic, p tape.Value) partition {
		return partition{topic.Get("Name").Text(), topic.Get("TopicId").Text(), p.Get("Index").Int()}
	}
	bases := map[partition]int64{}
	for topic := range d.Response.Body().Get("Responses").Elements() {
		for p := range topic.Get("PartitionResponses").Elements() {
			if base := p.Get("BaseOffset"); p.Get("ErrorCode").Int() != 0 {
				bases[of(topic, p)] = refused
			} else if base.Exists() && base.Int() >= 0 {
				bases[of(topic, p)] = base.Int()
			}
		}
	}
	all := map[int]int64{}
	for topic := range d.Tape.Body().Get("TopicData").Elements() {
		for p := range topic.Get("PartitionData").Elements() {
			base, ok := bases[of(topic, p)]
			if !ok {
				base = noResponse
			}
			if records, ok := p.Get("Records").Ref(); ok {
				assign(all, d.Tape, records.Node(), base)
			}
		}
	}
	return all
}

// assign numbers the records in a records field.
func assign(all map[int]int64, t *tape.Tape, records int, base int64) {
	set := func(node int, delta int64) {
		all[node] = base
		if base >= 0 {
			all[node] += delta
		}
	}
	count := int64(0)
	for node := records + 1; node < int(t.Nodes[records].Next); node++ {
		r := t.At(node)
		if info := t.Info(r); info.Name == "lastOffsetDelta" && info.Relation.As == "offset" {
			set(node, count+t.Int(r))
		}
		if it := (item{op: t.Op(r), info: t.Info(r)}); !isRecord(&it) || wraps(t, r) {
			continue
		}
		for _, name := range [...]string{"offsetDelta", "offset"} {
			if field, ok := t.Value(r).Get(name).Ref(); ok {
				set(field.Node(), count)
			}
		}
		count++
		node = int(t.Nodes[node].Next) - 1
	}
}

// wraps reports whether a message contains compressed messages.
func wraps(t *tape.Tape, r tape.Ref) bool {
	value := t.Value(r)
	return value.Get("magic").Exists() && value.Get("attributes").Int()&7 != 0
}

// offsetWord returns the offset that a field of a produced record stands for, or "".
func (v *values) offsetWord(it *item) string {
	switch offset, ok := v.assigned[it.ref.Node()]; {
	case !ok || it.ref.IsPart():
		return ""
	case offset == noResponse:
		return "offset unknown"
	case offset == refused:
		return "no offset"
	default:
		return "offset " + strconv.FormatInt(offset, 10)
	}
}

package rules

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	hotKeySample              = 100
	hotKeyShare       percent = 60
	hotPartitionShare percent = 50  // of the records of the topic
	hotPartitionSkew  percent = 150 // of an even share
)

var hotKey = &rule{
	name:     "hot-key",
	title:    "One key overloads a partition",
	severity: warning,
	cause:    "hot-key",
	needs:    traffic.Messages,
	doc: doc("One key has %v of %v or more keys in the sample of a topic, and its partition gets %v of all records, and %v of "+
		"an even share. It is a notice if there is no other key.", hotKeyShare, hotKeySample, hotPartitionShare, hotPartitionSkew),
	find: findHotKey,
}

func findHotKey(q *inquiry) {
	for _, t := range q.Topics() {
		if t.Keyed < hotKeySample || len(t.Keys) == 0 || len(t.Spreading) > 0 {
			continue // no key is frequent, or a producer ignores keys
		}
		top := slices.MaxFunc(t.Keys, func(a, b model.Key) int { return cmp.Compare(a.Count, b.Count) })
		p, all := q.Partition(model.Place{Topic: t.Name, Index: top.Partition}), t.Written.Count
		if p == nil || !hotKeyShare.reached(top.Count, t.Keyed) {
			continue // the partition was evicted, or the keys are diverse enough
		}
		if !hotPartitionShare.reached(p.Written, all) || !hotPartitionSkew.reached(p.Written*int64(t.Partitions.V), all) {
			continue // other records even it out, or no other partition is known
		}
		v := t.Written
		v.Count = int64(len(v.Exchanges))
		f := q.add(&v, nil, "partition %s gets %s of the records, because most have the same key", p.Place, prose.Percent(p.Written, all))
		f.at(p.Place).say("The topic has %s, and this one got %s of %s, so one consumer has most of the work",
			count(t.Partitions.V, "partition"), number(p.Written), count(all, "record"))
		f.Excerpt = "The key is " + quote(top.Text) + "."
		f.see("stats", fmt.Sprintf("topic == %q", t.Name), "--by=key")
		if top.Count == t.Keyed {
			f.Severity = notice // a single key can be meant to keep all records in order
		}
	}
}

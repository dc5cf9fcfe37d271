package rules

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

var hotKey = &rule{
	name:     "hot-key",
	severity: warning,
	cause:    "hot-key",
	needs:    traffic.Messages,
	doc:      doc("One key has 60 %% of 100 or more keys in the sample of a topic with several partitions. It is a notice if there is no other key."),
	find:     findHotKey,
}

func findHotKey(q *inquiry) {
	for _, t := range q.Topics() {
		if t.Keyed < 100 || t.Partitions.V < 2 || len(t.Keys) == 0 || len(t.Spreading) > 0 {
			continue
		}
		top := slices.MaxFunc(t.Keys, func(a, b model.Key) int { return cmp.Compare(a.Count, b.Count) })
		p := q.Partition(model.Place{Topic: t.Name, Index: top.Partition})
		if p == nil || top.Count*100 < t.Keyed*60 || p.Written*100 < t.Written.Count*50 || p.Written*int64(t.Partitions.V)*2 < t.Written.Count*3 {
			continue
		}
		v := t.Written
		v.Count = int64(len(v.Exchanges))
		f := q.add(&v, nil, "partition %s gets %s of the records of a topic with %s, because most have the same key", p.Place, prose.Percent(p.Written, t.Written.Count), count(t.Partitions.V, "partition"))
		f.at(p.Place).say("It got %s of %s, so that one consumer has nearly all the work", number(p.Written), count(t.Written.Count, "record"))
		if f.Excerpt = "The key is " + quote(top.Text) + "."; top.Count == t.Keyed {
			f.Severity = notice
		}
	}
}

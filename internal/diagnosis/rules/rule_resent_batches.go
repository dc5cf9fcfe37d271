package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var resentBatches = &rule{
	name:     "resent-batches",
	severity: warning,
	kind:     finding.Damage,
	cause:    "duplicates",
	needs:    traffic.Messages,
	follows:  []*rule{nodeDown, idleDrop, slowFollower},
	doc:      doc("A producer without idempotence sends a batch again that the broker has stored, or may have. Only the former counts as damage."),
	find:     findResentBatches,
}

func findResentBatches(q *inquiry) {
	for _, all := range q.byTopic(func(w *model.Writer) bool { return w.Resent.Count > 0 }) {
		v := merged(all, func(w *model.Writer) *model.Evidence { return &w.Resent })
		records := total(all, func(w *model.Writer) int64 { return w.ResentRecords })
		stored := total(all, func(w *model.Writer) int64 { return w.Stored })
		c, list := all[0].Client, each(all, writerPlace)
		if stored == v.Count {
			f := q.add(v, c, "%s stored %s twice in %s (duplicates)", clientName(c), count(records, "record"), fewPlaces(list))
			f.say("The client sent %s again without idempotence, and the broker acknowledged both copies", batches(v.Count))
			f.among(list).Records = records
			continue // the duplicates are certain
		}
		f := q.add(v, c, "%s sent %s again, so %s can have duplicates", clientName(c), batches(v.Count), fewPlaces(list))
		if stored > 0 {
			f.say("The broker acknowledged both copies of %s", batches(stored))
		} else {
			f.Kind = finding.Problem
		}
		f.say("For %s, one of two attempts got no acknowledgement, and the producer has no idempotence", batches(v.Count-stored))
		f.among(list).say("If the broker received all attempts, it has stored %s twice", count(records, "record"))
	}
}

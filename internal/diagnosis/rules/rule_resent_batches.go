package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var resentBatches = &rule{
	name:     "resent-batches",
	severity: warning,
	cause:    "duplicates",
	needs:    traffic.Messages,
	follows:  []*rule{nodeDown, idleDrop, slowFollower},
	doc:      doc("A producer without idempotence sends a batch again that the broker has stored, or may have."),
	find:     findResentBatches,
}

func findResentBatches(q *inquiry) {
	for _, all := range q.byTopic(func(w *model.Writer) bool { return w.Resent.Count > 0 }) {
		v, records, stored := &model.Evidence{}, int64(0), int64(0)
		for _, w := range all {
			v.Merge(&w.Resent)
			records, stored = records+w.ResentRecords, stored+w.Stored
		}
		where := each(all, writerPlace)
		f := q.add(v, all[0].Client, "%s sent %s again without idempotence, so %s can have duplicates", describe(all[0].Client), batches(v.Count), places(where))
		if f.about(slices.Clone(where)); stored == v.Count {
			f.say("The broker acknowledged both copies, so it has stored %s twice", count(records, "record"))
		} else {
			f.say("The first attempts got no acknowledgement. If the broker had received them, it has stored %s twice", count(records, "record"))
		}
	}
}

package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var sequenceGap = &rule{
	name:     "sequence-gap",
	severity: warning,
	cause:    "sequence-gap",
	needs:    traffic.Messages,
	follows:  []*rule{messageTooLarge, nodeDown},
	doc:      doc("The sequence numbers of an idempotent producer skip some on one connection."),
	find:     findSequenceGap,
}

func findSequenceGap(q *inquiry) {
	for _, all := range q.byTopic(func(w *model.Writer) bool { return w.Gaps.Count > 0 }) {
		v := &model.Evidence{}
		for _, w := range all {
			v.Merge(&w.Gaps)
		}
		where := each(all, writerPlace)
		q.add(v, all[0].Client, "producer %d of %s skipped sequence numbers %s, in %s", all[0].ProducerID, describe(all[0].Client), count(v.Count, "time"), places(where)).about(where)
	}
}

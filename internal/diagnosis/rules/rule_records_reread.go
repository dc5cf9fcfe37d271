package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

const manyReread = 10

var recordsReread = &rule{
	name:     "records-reread",
	title:    "A group reads records twice",
	severity: warning,
	kind:     finding.Damage,
	cause:    "consumer-seeks",
	needs:    traffic.Messages,
	follows:  slices.Concat([]*rule{offsetReset, commitBack, recordsLost}, readFaults()),
	doc: doc("A group goes back, and receives records again that it had committed. It is a notice below %v records, as when a "+
		"commit crosses a rebalance.", manyReread),
	find: findRecordsReread,
}

func findRecordsReread(q *inquiry) {
	for _, same := range readings.of(q) {
		all := damagedReadings(same, func(r *audit.Reading) audit.Damage { return r.Reread })
		if len(all) == 0 {
			continue
		}
		n, r := total(all, damaged.records), all[0].reading
		f := q.damage(all, "%s went back and read %s of %s again (duplicates)", readerOf(r), count(n, "record"), damagedPlaces(all))
		f.say("The group had committed these offsets already, so it processes the records twice")
		f.explainJumps(where(jumps(), func(j jump) bool { return j.reason == r.Rewound }), r, nil)
		if r.Rewound == audit.OutOfRange {
			f.Cause = "offset-beyond-end" // retention only moves a group forward
		}
		if n < manyReread {
			f.Severity = notice
		}
	}
}

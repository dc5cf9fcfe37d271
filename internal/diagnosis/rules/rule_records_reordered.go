package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var recordsReordered = &rule{
	name:     "records-reordered",
	title:    "Records are out of order",
	severity: warning,
	kind:     finding.Damage,
	cause:    "retries-reorder",
	needs:    traffic.Messages,
	follows:  writeFaults(),
	doc:      doc("A record that failed is stored after one that the same connection had first sent later."),
	find:     findRecordsReordered,
}

func findRecordsReordered(q *inquiry) {
	for _, all := range q.damagedLogs(func(l *audit.Log) audit.Damage { return l.Reordered }) {
		f := q.damage(all, "%s stored out of order in %s", recordsWere(total(all, damaged.records)), damagedPlaces(all))
		f.say("Their first attempts failed, and newer records were stored before their retries")
	}
}

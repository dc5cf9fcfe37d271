package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var recordsDuplicated = &rule{
	name:     "records-duplicated",
	title:    "Records are stored twice",
	severity: warning,
	kind:     finding.Damage,
	cause:    "records-duplicated",
	needs:    traffic.Messages,
	follows:  slices.Concat(writeFaults(), readFaults()),
	doc: doc("A record is at two offsets, with the same key, value and headers. Both have the same timestamp, or the first " +
		"got no response, or none for a second before the other. Without a consumer, a gap in the acknowledged offsets shows the first copy."),
	find: findRecordsDuplicated,
}

func findRecordsDuplicated(q *inquiry) {
	for _, all := range q.damagedLogs(func(l *audit.Log) audit.Damage { return l.Duplicated }) {
		if len(q.topicNamed(all[0].place().Topic).Jobs) > 0 {
			continue // workers of Connect can write the same status twice, and only the last one counts
		}
		f := q.damage(all, "%s stored twice in %s (duplicates)", recordsWere(total(all, damaged.records)), damagedPlaces(all))
		f.say("These are the second copies; consumers get both")
		if _, b := all[0].log.Around(all[0].Offsets[0].From); b != nil && !b.IsIdempotent() {
			f.Cause = "duplicates"
		}
	}
}

package rules

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var recordsDeleted = &rule{
	name:     "records-deleted",
	severity: warning,
	kind:     finding.Damage,
	cause:    "deleted-early",
	needs:    traffic.Messages,
	follows:  []*rule{wrongTimestamps},
	doc: doc("The start of the log passes records within %v of their acknowledgement, and no consumer has received them. It is a notice "+
		"if their timestamps are right and the traffic has no consumer of the partition.", audit.Fresh),
	find: findRecordsDeleted,
}

func findRecordsDeleted(q *inquiry) {
	deleted := func(l *audit.Log) audit.Damage {
		// Kafka Streams deletes what it has processed, and records-skipped counts what a group has passed.
		hasSkipped := func(r *audit.Reading) bool { return r.Skipped()[audit.Deleted].Records > 0 }
		if strings.HasSuffix(l.Partition.Topic, "-repartition") || slices.ContainsFunc(l.Readings(), hasSkipped) {
			return audit.Damage{}
		}
		return l.Deleted
	}
	for _, all := range q.damagedLogs(deleted) {
		f := q.damage(all, "%s deleted from %s soon after being written", recordsWere(total(all, damaged.records)), damagedPlaces(all))
		f.say("The start of the log has passed them, and no consumer in the traffic had received them")
		isWanted := func(d damaged) bool {
			return d.log.Ancient.Records > 0 || slices.ContainsFunc(d.log.Readings(), isBehindStart)
		}
		if !slices.ContainsFunc(all, isWanted) {
			f.Severity = notice
		}
	}
}

// isBehindStart reports whether a group has not reached the records that are left.
func isBehindStart(r *audit.Reading) bool {
	c := r.Commits.Offset
	return c.Known() && c.V >= 0 && c.V < r.Log.Partition.Start.V
}

package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

const invisibleTime = 5 * time.Second

var recordsInvisible = &rule{
	name:     "records-invisible",
	title:    "Consumers cannot see stored records",
	severity: warning,
	kind:     finding.Harm,
	cause:    "watermark-stands",
	needs:    traffic.Messages,
	follows:  timeFaults(slowFollower, belowMinISR, underReplicated, nodeDown),
	doc:      doc("The high watermark that consumers get stays below acknowledged records for %v.", invisibleTime),
	find:     findRecordsInvisible,
}

func findRecordsInvisible(q *inquiry) {
	for _, all := range q.damagedLogs(func(l *audit.Log) audit.Damage { return l.Invisible(invisibleTime) }) {
		n := total(all, damaged.records)
		f := q.damage(all, "consumers cannot see %s of %s", count(n, "acknowledged record"), damagedPlaces(all))
		f.Records = 0 // they can still arrive
		if addr, ok := all[0].log.StaleReplica(); ok {
			f.Cause = "stale-follower"
			f.on(addr.String()).say("They fetch from %s, which has had no new records for %s", q.brokerAt(addr), duration(all[0].Span()))
			f.say("Producers write to another host, so that seems to be a follower")
			continue
		}
		f.say("The high watermark has not moved for %s, so the followers have not replicated them. The consumers are not at fault", duration(all[0].Span()))
	}
}

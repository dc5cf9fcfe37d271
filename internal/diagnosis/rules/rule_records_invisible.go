package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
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

var invisibleRecords = &fact[[][]damaged]{func(q *inquiry) [][]damaged {
	return q.damagedLogs(func(l *audit.Log) audit.Damage { return l.Invisible(invisibleTime) })
}}

// staleFollowers are the times in which consumers read from a follower that got no records.
var staleFollowers = &fact[[]model.Period]{func(q *inquiry) []model.Period {
	stale := where(invisibleRecords.of(q), func(all []damaged) bool { return q.readsFromFollower(all[0].log) })
	return each(stale, func(all []damaged) model.Period { return periodOf(&all[0].Evidence) })
}}

func findRecordsInvisible(q *inquiry) {
	for _, all := range invisibleRecords.of(q) {
		n := total(all, damaged.records)
		f := q.damage(all, "consumers cannot see %s of %s", count(n, "acknowledged record"), damagedPlaces(all))
		f.Records = 0 // they can still arrive
		if q.readsFromFollower(all[0].log) {
			addr := all[0].log.ReadAt()
			f.Cause = "stale-follower"
			f.on(addr.String()).say("They fetch from %s, which has had no new records for %s", q.brokerAt(addr), duration(all[0].Span()))
			f.say("That is a follower: producers write to %s", q.brokerAt(all[0].log.WrittenAt()))
			continue
		}
		f.say("The high watermark has not moved for %s, so the followers have not replicated them. The consumers are not at fault", duration(all[0].Span()))
	}
}

// readsFromFollower reports whether consumers and producers use different brokers for a log with invisible records.
// Two addresses can be listeners of one broker, but not if they have the same port.
func (q *inquiry) readsFromFollower(l *audit.Log) bool {
	read, written := l.ReadAt(), l.WrittenAt()
	reader, writer := q.NodeAt(q.endpointAt(read)), q.NodeAt(q.endpointAt(written))
	if reader != nil && writer != nil {
		return reader != writer
	}
	return read != written && read.Port() == written.Port()
}

package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var recordsLost = &rule{
	name:     "records-lost",
	title:    "The cluster has lost records",
	severity: failure,
	kind:     finding.Damage,
	cause:    "log-truncated",
	needs:    traffic.Messages,
	follows:  []*rule{nodeDown, noLeader, leadersMoved, underReplicated, deadPath},
	doc: doc("Records that were acknowledged or delivered are no longer in the log: other records get their offsets, " +
		"a leader reports that their epoch ends before them, or the high watermark stays below them."),
	find: findRecordsLost,
}

func findRecordsLost(q *inquiry) {
	for _, all := range q.damagedLogs(func(l *audit.Log) audit.Damage { return l.Unplaced.Damage }) {
		f := q.damage(all, "%s lost in %s: two batches got the same offset", acknowledgedWere(total(all, damaged.records)), damagedPlaces(all))
		f.admits = isNoPath
		if all[0].log.Unplaced.AsRetries {
			f.Cause = "sequence-reused"
			f.say("Both had the same producer id and sequence numbers, but other records. The broker took the second one for a retry, and dropped it")
		} else {
			f.Cause = "offset-repeated"
			f.say("The response repeated the offset of the last one on its connection, and a log has room for only one of both")
		}
	}
	for _, all := range q.damagedLogs(func(l *audit.Log) audit.Damage { return l.AllLost().Damage }) {
		n := total(all, damaged.records)
		acknowledged := total(all, func(d damaged) int64 { return d.log.AllLost().Acknowledged })
		delivered := total(all, func(d damaged) int64 { return d.log.AllLost().Delivered })
		amount := recordsWere(n)
		if acknowledged == n {
			amount = acknowledgedWere(n)
		}
		mayBeMore := slices.ContainsFunc(all, func(d damaged) bool { return d.log.AllLost().AtLeast })
		if mayBeMore {
			amount = "at least " + amount
		}
		f := q.damage(all, "%s lost in %s", amount, damagedPlaces(all))
		f.say("The log was truncated, so these offsets are missing or have other records now")
		if mayBeMore {
			f.say("The log went back to an offset from before the capture, so older records are gone too")
		}
		if 0 < acknowledged && acknowledged < n {
			f.say("The traffic has the acknowledgements of %s of them", number(acknowledged))
		}
		if delivered > 0 {
			f.say("Consumers had received %s of them already", number(delivered))
		}
		f.admits = isNoPath
		explainLoss(q, f, all[0].log)
	}
}

// isNoPath keeps the path of a producer from being the cause of a loss. One between nodes can be; see outage.reaches.
func isNoPath(cause *entry) bool { return cause.rule != deadPath }

// explainLoss adds what has allowed the loss in a log.
func explainLoss(q *inquiry, f *entry, l *audit.Log) {
	const leaderOnly = 1
	loss := l.AllLost()
	if loss.Written.Known() {
		f.First = loss.Written.At // the fault lies between the write and its discovery
	}
	switch {
	case loss.Acknowledged > 0 && loss.Acks == leaderOnly && loss.Delivered == 0:
		f.Cause = "acks-leader-only"
		f.say("They were written with acks=1, so the leader acknowledged them before its followers had them")
	case loss.Offsets[0].From == 0, l.HasRestarted():
		f.say("The log begins at offset 0 again: the topic was created again, or its leader has lost its disk")
		f.Cause = "log-restarted"
	case len(l.Partition.Replicas.V) == 1:
		f.Cause = "single-replica-loss"
		f.say("The partition has a single replica, so the broker has lost what it had not flushed, or its disk")
	default:
		f.say("All replicas in sync had them. So a replica that was not in sync became the leader (an unclean election), or the last one lost data")
	}
}

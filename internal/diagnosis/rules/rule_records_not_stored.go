package rules

import (
	"slices"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var recordsNotStored = &rule{
	name:     "records-not-stored",
	title:    "Records do not reach the log",
	severity: warning,
	kind:     finding.Damage,
	cause:    "records-not-stored",
	needs:    traffic.Messages,
	follows:  writeFaults(),
	doc: doc("Records are refused or get no response, and their producer has not stored them %v later. With acks=0, the log "+
		"lacks them, or the broker closes the connection after them. That is an error, because the application cannot know it.", audit.Patience),
	find: findRecordsNotStored,
}

func findRecordsNotStored(q *inquiry) {
	for _, fate := range []audit.Fate{audit.Refused, audit.Unanswered, audit.Unconfirmed} {
		of := func(d damaged) audit.Unstored { return d.log.Unstored()[fate] }
		for _, all := range q.damagedLogs(func(l *audit.Log) audit.Damage { return l.Unstored()[fate].Damage }) {
			n, c := total(all, damaged.records), all[0].Client
			atLeast := slices.ContainsFunc(all, func(d damaged) bool { return of(d).AtLeast })
			if atLeast && slices.ContainsFunc(downtimes.of(q), func(o *outage) bool { return o.explains(all[0].Last, q.Now) }) {
				continue // a broker that stops closes its connections too, and may have stored the records
			}
			if isOfFailedTask.of(q)[c] {
				continue // after its restart, it reads them from its source again
			}
			amount, format := recordsWere(n), "%s sent by %s, but never stored in %s"
			if atLeast {
				amount = "at least " + amount
			}
			if fate == audit.Unconfirmed {
				format = "%s lost on the way from %s to %s"
			}
			f := q.damage(all, format, amount, clientName(c), damagedPlaces(all))
			q.explainUnstored(f, fate, of(all[0]).Error, total(all, func(d damaged) int64 { return of(d).Closed }))
			if open := total(all, func(d damaged) int64 { return of(d).Open }); open > 0 {
				f.say("%s more failed too, but the traffic does not show whether the client gave up on them", number(open))
			}
		}
	}
}

func (q *inquiry) explainUnstored(f *entry, fate audit.Fate, errorName string, closed int64) {
	switch {
	case fate == audit.Refused:
		f.say("The broker refused them with %s. They are lost, unless the application has kept them", errorName)
		f.admits = func(cause *entry) bool { return cause.failure == nil || cause.failure.Error == errorName }
		if q.report.codec.Catalog.ErrorKind(errorName, "Produce") == catalog.FatalError {
			f.Cause = "records-refused"
		}
	case fate == audit.Unanswered:
		f.say("They got no acknowledgement, and the log does not have them. They are lost, unless the application has kept them")
	case closed > 0:
		f.Severity, f.Cause = failure, "dropped-without-acks"
		f.say("They were sent with acks=0. The broker closed the connection %s, which is its only way to reject such a request", times(closed))
	default:
		f.Severity, f.Cause = failure, "dropped-without-acks"
		f.say("They were sent with acks=0, and are not among the records that consumers received from the log")
	}
}

package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var recordsNotStored = &rule{
	name:     "records-not-stored",
	severity: failure,
	kind:     finding.Damage,
	cause:    "records-not-stored",
	needs:    traffic.Messages,
	follows:  writeFaults(),
	doc: doc("Records are refused or get no response, and their producer has not stored them %v later. With acks=0, the log "+
		"lacks them, or the broker closes the connection after them.", audit.Patience),
	find: findRecordsNotStored,
}

func findRecordsNotStored(q *inquiry) {
	for _, fate := range []audit.Fate{audit.Refused, audit.Unanswered, audit.Unconfirmed} {
		of := func(d damaged) audit.Unstored { return d.log.Unstored()[fate] }
		for _, all := range q.damagedLogs(func(l *audit.Log) audit.Damage { return l.Unstored()[fate].Damage }) {
			n, c := total(all, damaged.records), all[0].Client
			amount := recordsWere(n)
			if slices.ContainsFunc(all, func(d damaged) bool { return of(d).AtLeast }) {
				amount = "at least " + amount
				if slices.ContainsFunc(downtimes.of(q), func(o *outage) bool { return o.explains(all[0].Last, q.Now) }) {
					continue // a broker that stops closes its connections too, and may have stored the records
				}
			}
			f := q.damage(all, "%s lost on the way from %s to %s", amount, clientName(c), damagedPlaces(all))
			f.explainUnstored(fate, of(all[0]).Error, total(all, func(d damaged) int64 { return of(d).Closed }))
		}
	}
}

func (f *entry) explainUnstored(fate audit.Fate, errorName string, closed int64) {
	switch {
	case fate == audit.Refused:
		f.say("The broker refused them with %s, and the producer did not store them later", errorName)
	case fate == audit.Unanswered:
		f.say("They got no acknowledgement, the log does not have them, and the producer did not store them later")
	case closed > 0:
		f.Cause = "dropped-without-acks"
		f.say("They were sent with acks=0. The broker rejected a request and closed the connection, %s, which is its only way to refuse one", times(closed))
	default:
		f.Cause = "dropped-without-acks"
		f.say("They were sent with acks=0, and are not among the records that consumers received from the log")
	}
}

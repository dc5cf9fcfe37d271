package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var recordsAborted = &rule{
	name:     "records-aborted",
	severity: failure,
	kind:     finding.Damage,
	cause:    "transaction-not-committed",
	needs:    traffic.Messages,
	follows:  []*rule{transactionTimeout, producerFenced, failingRequests},
	doc:      doc("Records were acknowledged, but their producer is refused when it continues or commits their transaction."),
	find:     findRecordsAborted,
}

func findRecordsAborted(q *inquiry) {
	for _, all := range q.damagedLogs(func(l *audit.Log) audit.Damage { return l.Failed }) {
		f := q.damage(all, "%s aborted in %s", acknowledgedWere(total(all, damaged.records)), damagedPlaces(all))
		f.say("%s could not commit their transaction", capital(clientName(all[0].Client)))
		f.say("They are lost for consumers of committed records, unless they are written again")
	}
}

package rules

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// shortestTransactionTimeout stands in for a timeout that the traffic does not show.
const shortestTransactionTimeout = 2 * time.Second

var transactionTimeout = &rule{
	name:     "transaction-timeout",
	severity: failure,
	kind:     finding.Harm,
	cause:    "transaction-timeout",
	needs:    traffic.Messages,
	follows:  timeFaults(nodeDown),
	doc: doc("A transactional producer is refused for its epoch, no other one started, and its transaction was open for longer "+
		"than its timeout, or for %v if that is unknown.", shortestTransactionTimeout),
	find: findTransactionTimeout,
}

func findTransactionTimeout(q *inquiry) {
	for _, t := range q.Transactions() {
		for _, r := range where(t.Refusals, func(r *model.Refusal) bool { return timedOut(t, r) }) {
			if t.Timeout.Known() {
				f := q.refusedEpoch(t, r, "transaction %s of %s timed out, and was aborted", quoted(t.ID), clientName(r.Client))
				f.say("The transaction was open for %s, longer than its timeout of %s", duration(r.Open), duration(t.Timeout.V))
			} else {
				f := q.refusedEpoch(t, r, "transaction %s of %s was aborted, and has probably timed out", quoted(t.ID), clientName(r.Client))
				f.say("The transaction was open for %s. The traffic has neither its timeout nor another producer with that id", duration(r.Open))
			}
		}
	}
}

// timedOut reports whether the coordinator has aborted a transaction because it took too long. The time
// of a transaction that another producer has ended is 0.
func timedOut(t *model.Transaction, r *model.Refusal) bool {
	return r.Open >= cmp.Or(t.Timeout.V, shortestTransactionTimeout)
}

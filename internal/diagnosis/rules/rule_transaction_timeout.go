package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var transactionTimeout = &rule{
	name:     "transaction-timeout",
	severity: failure,
	cause:    "transaction-timeout",
	needs:    traffic.Messages,
	follows:  []*rule{nodeDown},
	doc:      doc("A transactional producer is refused for its epoch, no other one started, and its transaction was open for longer than its timeout."),
	find:     findTransactionTimeout,
}

func findTransactionTimeout(q *inquiry) {
	for _, t := range q.Transactions() {
		for _, r := range where(t.Refusals, func(r *model.Refusal) bool { return timedOut(t, r) }) {
			f := q.add(&r.Evidence, r.Client, "a transaction of %s timed out, and the coordinator aborted it (%s)", describe(r.Client), r.Error)
			f.Subject.Transaction = t.ID
			if t.Timeout.Known() {
				f.say("It was open for %s, longer than the timeout of %s for %s", duration(r.Open), duration(t.Timeout.V), t.ID)
			} else {
				f.say("It was open for %s. The capture has neither the timeout of %s nor another producer with that id", duration(r.Open), t.ID)
			}
		}
	}
}

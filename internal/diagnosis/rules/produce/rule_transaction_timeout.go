package produce

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var TransactionTimeout = &check.Rule{
	Name:     "transaction-timeout",
	Title:    "A transaction has timed out",
	Severity: check.Error,
	Kind:     finding.Harm,
	Cause:    "transaction-timeout",
	Role:     check.RoleDependent,
	Needs:    check.Transactions,
	State:    check.OfClients,
	Doc: check.Doc("A broker rejects the epoch of a producer whose transaction was open for longer than its "+
		"timeout. No other producer has started with its id. If the timeout is unknown, the transaction must have "+
		"been open for %v. Or the coordinator reports it as open after its timeout; shortly before that, it is a "+
		"warning.",
		shortestTransactionTimeout),
	Cases: []*check.Case{caseNearTimeout},
	Find:  findTransactionTimeout,
}

var caseNearTimeout = &check.Case{
	Severity: check.Warning,
	When:     check.Doc("The transaction is shortly before its timeout."),
}

func findTransactionTimeout(q *check.Pass) {
	for _, all := range abortSeries(q, false) {
		f := aborted(q, all, "transaction %s timed out, and was aborted")
		f.Say("Until then, it held back the consumers with read_committed. Its producer was too slow, or had died")
	}
	for _, t := range q.Transactions() {
		if t.Overran.Known() && len(t.Refusals) == 0 {
			addOverrun(q, t)
		}
		for _, r := range lists.Where(t.Refusals, func(r *model.Refusal) bool { return timedOut(t, r) }) {
			if t.Timeout.Known() {
				f := refusedEpoch(q, t, r, "transaction %s of %s timed out, and was aborted",
					words.Quoted(words.Short(t.ID)), words.ClientName(r.Client))
				f.Say("The transaction was open for %s, longer than its timeout of %s",
					words.Duration(r.Open), words.Duration(t.Timeout.V))
			} else {
				f := refusedEpoch(q, t, r, "transaction %s of %s was aborted, and has probably timed out",
					words.Quoted(words.Short(t.ID)), words.ClientName(r.Client))
				f.Say("The transaction was open for %s. The traffic has neither its timeout nor another producer with that id",
					words.Duration(r.Open))
			}
		}
	}
}

// addOverrun adds a transaction of which only the coordinator shows that it takes too long.
func addOverrun(q *check.Pass, t *model.Transaction) {
	age := &t.Overran
	f := q.Report(check.SeenAt(model.Seen{At: age.At.Add(-age.V)}, age.Seen), t.Client,
		"transaction %s was open for %s, and its timeout is %s",
		words.Quoted(words.Short(t.ID)), words.Duration(age.V), words.Duration(t.Timeout.V))
	f.Subject.Transaction = t.ID
	f.Say("The coordinator aborts a transaction that has timed out. Its producer is too slow for that timeout, or has died")
	if age.V < t.Timeout.V {
		f.Is(caseNearTimeout)
	}
}

package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/framework"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var producerFenced = &rule{
	name:     "producer-fenced",
	title:    "Producers share a transactional id",
	severity: failure,
	kind:     finding.Harm,
	cause:    "producer-fenced",
	needs:    traffic.Messages,
	errors:   model.StaleEpochErrors(),
	doc:      doc("A transactional producer is refused for its epoch after another one started with its id, or for no visible reason."),
	explains: func(_ *inquiry, x *model.Failure) bool { return x.Transaction != "" },
	find:     findProducerFenced,
}

func findProducerFenced(q *inquiry) {
	sinks := map[framework.Role]*entry{} // Flink has a new id for each checkpoint
	for _, t := range q.Transactions() {
		role := roles.of(q).Transaction(t)
		for _, r := range where(t.Refusals, func(r *model.Refusal) bool { return !timedOut(t, r) }) {
			if f := sinks[role]; f != nil {
				f.again(t, r)
				continue
			}
			f := q.refusedEpoch(t, r, "%s was fenced out of the transactional id %s", clientName(r.Client), quoted(short(t.ID)))
			if role.Is("flink") {
				sinks[role] = f
			}
			switch {
			case !r.By.Known():
				f.say("Another producer has started with the same transactional id, or a transaction timed out. The traffic does not show which")
			case r.By.Client == r.Client:
				f.say("Another producer with the same client id and the same transactional id started %s", moment(r.By.Seen))
			default:
				f.say("%s, at %s, started with the same transactional id %s", capital(clientName(r.By.Client)), r.By.Client.Host, moment(r.By.Seen))
				if by := r.By.Client; by.Batches == 0 && by.ID != r.Client.ID && q.Now.Sub(r.By.At) >= lasting {
					f.say("The traffic has no records from it, so it can be a tool that ends transactions, such as kafka-transactions.sh")
				}
			}
		}
	}
}

// again adds another refusal of the same program to a finding.
func (f *entry) again(t *model.Transaction, r *model.Refusal) {
	const most = 4 // sentences
	if len(f.Evidence) < most {
		f.say("The same happened to %s with %s", clientName(r.Client), quoted(t.ID))
	}
	v := model.Evidence{Count: f.Count, First: f.First, Last: f.Last, Exchanges: f.Exchanges}
	v.Merge(&r.Evidence)
	f.Count, f.First, f.Last, f.Exchanges = v.Count, v.First, v.Last, v.Exchanges
	f.others = append(f.others, r.Client)
}

// refusedEpoch adds a finding about a producer whose epoch is no longer current.
func (q *inquiry) refusedEpoch(t *model.Transaction, r *model.Refusal, format string, args ...any) *entry {
	f := q.add(&r.Evidence, r.Client, format, args...)
	f.Subject.Transaction, f.input = t.ID, roles.of(q).Input(r.Client)
	f.say("Requests of the producer failed with %s, %s", r.Error, howOften(&r.Evidence))
	return f
}

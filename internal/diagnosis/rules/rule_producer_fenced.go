package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var producerFenced = &rule{
	name:     "producer-fenced",
	severity: failure,
	cause:    "producer-fenced",
	needs:    traffic.Messages,
	errors:   model.StaleEpochErrors(),
	doc:      doc("A transactional producer is refused for its epoch after another one started with its id, or for no visible reason."),
	explains: func(_ *inquiry, x *model.Failure) bool { return x.Transaction != "" },
	find:     findProducerFenced,
}

func findProducerFenced(q *inquiry) {
	for _, t := range q.Transactions() {
		for _, r := range where(t.Refusals, func(r *model.Refusal) bool { return !timedOut(t, r) }) {
			f := q.add(&r.Evidence, r.Client, "%s was fenced, and cannot write with the transactional id %s any more (%s)", describe(r.Client), t.ID, r.Error)
			switch f.Subject.Transaction = t.ID; {
			case !r.By.Known():
				f.say("Another producer has started with the same transactional id, or its transaction timed out. The capture does not show which")
			case r.By.Client == r.Client:
				f.say("Another producer with the same client id and the same transactional id started %s", moment(r.By.Seen))
			default:
				f.say("%s started with the same transactional id %s", capital(describe(r.By.Client)), moment(r.By.Seen))
			}
		}
	}
}

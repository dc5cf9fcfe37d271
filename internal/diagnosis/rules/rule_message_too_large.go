package rules

import (
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

var messageTooLarge = &rule{
	name:     "message-too-large",
	severity: failure,
	cause:    "message-too-large",
	needs:    traffic.Bodies,
	errors:   []string{"MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE"},
	doc:      doc("A broker refuses a batch because of its size."),
	find:     findMessageTooLarge,
}

func findMessageTooLarge(q *inquiry) {
	for _, x := range q.failures() {
		f := q.failed(x, "%s sends batches that are too large for %s (%s)", describe(x.Client), target(x), x.Error)
		if x.Largest > 0 {
			f.say("The largest has %s. The refused batches have %s", row.SizeText(int64(x.Largest)), count(x.Records, "record"))
		}
	}
}

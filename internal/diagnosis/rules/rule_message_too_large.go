package rules

import (
	"cmp"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

var messageTooLarge = &rule{
	name:     "message-too-large",
	title:    "Records are too large",
	severity: failure,
	kind:     finding.Harm,
	cause:    "message-too-large",
	needs:    traffic.Bodies,
	errors:   []string{"MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE"},
	doc:      doc("A broker refuses a batch because of its size."),
	find:     findMessageTooLarge,
}

func findMessageTooLarge(q *inquiry) {
	for _, x := range q.failures() {
		f := q.failed(x, "%s sends batches that are too large for %s", clientName(x.Client), cmp.Or(target(x), "the broker"))
		switch size := row.SizeText(int64(x.Largest)); {
		case x.Records == 1:
			f.say("The broker refused 1 record of %s", size)
		case x.Records > 1:
			f.say("The broker refused %s, in batches of up to %s", count(x.Records, "record"), size)
		}
	}
}

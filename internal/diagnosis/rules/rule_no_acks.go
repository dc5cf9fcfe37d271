package rules

import (
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/subject"
)

var noAcks = &rule{
	name:     "no-acks",
	title:    "Failed writes go unnoticed",
	severity: notice,
	kind:     finding.Advice,
	cause:    "no-acks",
	needs:    traffic.Messages,
	doc:      doc("A producer writes with acks=0."),
	count:    &counter{text: "{who} would not notice lost records: it writes with acks=0", batch: hasNoAcks, finish: toTopics},
}

func hasNoAcks(e *event, _ *subject.Batches) bool { return e.Outcome == string(exchange.Unanswered) }

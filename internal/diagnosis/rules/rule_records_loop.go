package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	loopContents    = 2
	foreignContents = 10
)

var recordsLoop = &rule{
	name:     "records-loop",
	title:    "Records go round in a loop",
	severity: warning,
	kind:     finding.Harm,
	cause:    "feedback-loop",
	needs:    traffic.Messages,
	doc: doc("A client writes the records of another one to their topic again after they were delivered: %v records, "+
		"%v times each, or %v if the traffic lacks that other one.", loopContents, audit.LeastHops, foreignContents),
	find: findRecordsLoop,
}

func findRecordsLoop(q *inquiry) {
	for _, t := range q.report.book.Topics() {
		o := t.Loop
		if o == nil {
			continue
		}
		isLoop := o.Contents >= loopContents && !o.Periodic
		if !isLoop && o.Foreign < foreignContents {
			continue // a few states can recur by themselves
		}
		f := q.add(&o.Evidence, o.Client, "topic %s feeds itself: %s writes its records back in a loop", quoted(t.Name), clientName(o.Client))
		f.Subject.Topic = t.Name
		f.say("After consumers had received them, the same keys and values were written again, up to %s each", times(o.Hops))
		f.say("That has added %s", count(o.Records, "record"))
	}
}

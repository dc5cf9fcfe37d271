package lag

import (
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	lingeredWrites = 3
	pacedWrites    = 10
)

var ProducerLingers = &check.Rule{
	Name:     "producer-lingers",
	Title:    "A producer holds records back",
	Severity: check.Notice,
	Cause:    "long-linger",
	Needs:    check.Requests,
	Doc: check.Doc("A producer delays records although it has no request in flight. In most requests, and in at "+
		"least %v, the records are %v old. Or a producer that can be kafka-go writes one record %v after each "+
		"response, %v times. The traffic only suggests the cause.",
		lingeredWrites, timing.LeastHeld, timing.Timer, pacedWrites),
	Cases: []*check.Case{caseTimer},
	Find:  findProducerLingers,
}

var caseTimer = &check.Case{
	Cause: "batch-timeout",
	When:  check.Doc("The producer writes one record a second, and can be kafka-go."),
}

func findProducerLingers(q *check.Pass) {
	for _, w := range signs.AllFlows.Of(q) {
		lingered, paced := w.Lingered.Worst(), w.Paced.Worst()
		library := signs.LibraryOf(q, w.Client)
		canBeKafkaGo := library == cause.KafkaGo || library == cause.Unknown && w.Client.Software == ""
		switch {
		case paced.Count >= pacedWrites && canBeKafkaGo:
			f := q.Report(&paced.Evidence, w.Client, "%s writes one record a second, and may be waiting for a timer",
				words.ClientName(w.Client))
			f.Say("%s had one record each, and came %s after the last response",
				words.Count(paced.Count, "request"), words.Duration(paced.Mean()))
			f.Say("Synchronous writes with the default BatchTimeout of kafka-go look like this, " +
				"but so does a program that sleeps for a second")
			f.Is(caseTimer)
		case w.Client.SetsEventTimes: // the age of its records is no time in the producer
		case lingered.Count >= lingeredWrites && lingered.Span() >= 2*lingered.Mean(): // one pause delays a request to each broker
			f := q.Report(&lingered.Evidence, w.Client, "%s {seems|seemed} to hold records for %s before it sends them",
				words.ClientName(w.Client), words.Duration(lingered.Mean()))
			f.Say("In %s, the oldest record had that age, although the producer was waiting for no response",
				words.Count(lingered.Count, "request"))
			f.Say("That suggests a long linger.ms, unless the application sets the timestamps or its clock is behind")
		}
	}
}

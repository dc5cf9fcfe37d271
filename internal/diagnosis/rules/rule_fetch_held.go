package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

const heldFetches = 2

var fetchHeld = &rule{
	name:     "fetch-held",
	title:    "fetch.min.bytes delays records",
	severity: notice,
	cause:    "fetch-min-bytes",
	needs:    traffic.Messages,
	doc: doc("In most responses, and at least %v, the broker has held records for %v because the Fetch asks for more than a byte.",
		heldFetches, timing.LeastHeld),
	find: findFetchHeld,
}

func findFetchHeld(q *inquiry) {
	for _, w := range allFlows.of(q) {
		s := w.Held.Worst()
		if s.Count < heldFetches {
			continue // it gets its records at once
		}
		f := q.add(&s.Evidence, w.Client, "records reach %s up to %s late, because of its fetch.min.bytes", clientName(w.Client), duration(s.Max))
		f.say("Each Fetch tells the broker to wait for %s (MinBytes) for up to %s (MaxWaitMs), and %s had %s on average",
			row.SizeText(w.MinBytes), duration(w.MaxWait), count(s.N, "response"), row.SizeText(s.Bytes/s.Count))
	}
}

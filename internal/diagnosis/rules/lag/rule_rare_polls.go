package lag

import (
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	rarePollCount = 3
	queueBackoff  = time.Second // the default of librdkafka
)

var RarePolls = &check.Rule{
	Name:     "rare-polls",
	Title:    "A consumer rarely polls",
	Severity: check.Notice,
	Cause:    "rare-polls",
	Needs:    check.Requests,
	Doc: check.Doc("A consumer pauses between its fetches although records wait. These pauses take most of its "+
		"time, and at least %v of them last for %v.",
		rarePollCount, timing.LeastHeld),
	Cases: []*check.Case{caseFullQueue},
	Find:  findRarePolls,
}

var caseFullQueue = &check.Case{
	Role: check.RoleRefines,
	When: check.Doc("The client is librdkafka, and pauses as long as it does with a full queue."),
}

func findRarePolls(q *check.Pass) {
	if q.Book.Partial {
		return // a filter can have left out its requests
	}
	for _, w := range signs.AllFlows.Of(q) {
		s := w.Idle.Worst()
		if s.Count < rarePollCount {
			continue // a rebalance or a start takes that long
		}
		if waitsForCommits(&w.Work) {
			continue // that time is the broker's
		}
		f := q.Report(&s.Evidence, w.Client, "records {wait|waited} for %s, which {fetches|fetched} only every %s",
			words.ClientName(w.Client), words.Duration(s.Mean()))
		f.About(lists.Map(signs.Cursors(q, func(u *model.Cursor) bool { return u.Client == w.Client }), signs.CursorPlace))
		f.Say("The consumer let up to %s pass between a response and its next Fetch, %s, and the broker had records at once",
			words.Duration(s.Max), words.Times(s.Count))
		f.Note("That time is in the application or its library, not in the broker or the network")
		library := signs.LibraryOf(q, w.Client)
		if (s.Mean()-queueBackoff).Abs() < queueBackoff/20 && (library == cause.Librdkafka || library == cause.Unknown) {
			if library == cause.Librdkafka {
				f.Is(caseFullQueue)
			}
			f.Say("librdkafka pauses that long whenever its queue is full (fetch.queue.backoff.ms), even if the application is fast")
		}
	}
}

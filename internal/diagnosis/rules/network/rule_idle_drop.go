package network

import (
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var IdleDrop = &check.Rule{
	Name:     "idle-drop",
	Title:    "Idle connections are dropped",
	Severity: check.Warning,
	Cause:    "idle-connection-dropped",
	Needs:    check.Connections,
	Doc: check.Doc("After a connection was idle for %v, its next request gets no response for %v or the connection "+
		"closes, while other connections to the broker work.",
		signs.LeastIdle, signs.DiscardedAfter),
	Cases: []*check.Case{caseClosedInOrder},
	Find:  findIdleDrop,
}

var caseClosedInOrder = &check.Case{
	Severity: check.Notice,
	When:     check.Doc("Each broker closed one connection in order."),
}

func findIdleDrop(q *check.Pass) {
	// One device is in front of all brokers.
	for _, all := range lists.GroupBy(signs.Unanswered(q, lists.With(q, signs.WasDropped)), signs.UnansweredClient) {
		v, u := signs.UnansweredEvidence(all), all[0]
		f := q.Report(v, u.Client, "%s got no response on a connection that had been idle, %s",
			words.ClientName(u.Client), words.Times(v.Count))
		quiet := slices.Min(lists.Map(all, func(u model.Unanswered) time.Duration { return u.Quiet }))
		f.On(u.Endpoint.Addr.String())
		f.Say("The client sent %s after %s or more without traffic, and lost up to %s",
			signs.APIsOf(all), words.Duration(quiet), words.Duration(signs.LongestWait(all)))
		f.Say("%s used other connections afterwards", words.Capital(signs.EndpointsOf(q, all)))
		endpoints := lists.GroupBy(all, signs.UnansweredEndpoint)
		isAbrupt := func(u model.Unanswered) bool { return u.ClosedBy != capture.Broker || u.Reset }
		if v.Count == int64(len(endpoints)) && !slices.ContainsFunc(all, isAbrupt) {
			f.Is(caseClosedInOrder) // brokers close idle connections too, and that can cross with a request
		}
	}
}

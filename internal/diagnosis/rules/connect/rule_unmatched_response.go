package connect

import (
	"github.com/kscope/kscope/internal/diagnosis/check"
)

var UnmatchedResponse = &check.Rule{
	Name:     "unmatched-response",
	Title:    "Responses do not match their requests",
	Severity: check.Error,
	Cause:    "wrong-correlation",
	Needs:    check.Requests,
	Doc:      check.Doc("A response matches no request, although the connection was captured completely."),
	Count: &check.Counter{
		Text:  "{who} {sends|sent} responses that {match|matched} no request",
		Why:   "The correlation id was not that of an open request {times}, on connections from {what}",
		Start: watchUnmatchedResponse,
	},
}

func watchUnmatchedResponse(_ *check.Pass, t *check.Tally) check.Watcher {
	return check.Watcher{Rare: true, Exchange: func(e *check.Observation) {
		if e.Sent > 0 {
			return // it has its request
		}
		// Otherwise, the capture can lack the request, or all packets of the client.
		if c := e.Exchange.Conn; c.Complete && c.Skipped == 0 && c.Requests > 0 {
			t.Hit(check.Party{Name: "the broker at " + e.Broker}, e.ClientAddr, e.Seen(), e.Weight).Subject.Node = e.BrokerAddr
		}
	}}
}

package rules

import "github.com/kscope/kscope/internal/traffic"

var unmatchedResponse = &rule{
	name:     "unmatched-response",
	severity: failure,
	cause:    "wrong-correlation",
	needs:    traffic.Messages,
	doc:      doc("A response has no request, on a connection of which nothing is missing."),
	count:    &counter{text: "{who} responded {times} without a matching request, to {what}", start: watchUnmatchedResponse},
}

// watchUnmatchedResponse looks for responses without a request on connections of which nothing is
// missing.
func watchUnmatchedResponse(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		if c := e.Exchange.Conn; e.Sent == 0 && c.Complete && c.Skipped == 0 && c.Requests > 0 {
			t.hit(party{name: "broker " + e.Broker}, e.ClientAddr, e.seen(), e.Weight).subject.Node = e.BrokerAddr
		}
	}}
}

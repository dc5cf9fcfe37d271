package rules

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// lacksSASL returns a function that reports whether an endpoint has dropped a request because its
// client did not authenticate. Brokers always respond to ApiVersions.
func (q *inquiry) lacksSASL(e *model.Endpoint) func(model.Unanswered) bool {
	return func(u model.Unanswered) bool {
		isSetUp := u.API == "ApiVersions" || strings.HasPrefix(strings.ToLower(u.API), "sasl")
		stopped := slices.ContainsFunc(e.Outages, func(o *model.Outage) bool { return o.From.Sub(u.At).Abs() < 2*time.Second })
		return u.Unserved && !isSetUp && u.ClosedBy == capture.Broker && u.Waited < 2*time.Second && !e.Anonymous && !u.Client.IsNode && !stopped
	}
}

func unansweredClient(u model.Unanswered) *model.Client { return u.Client }

func unansweredSeen(u model.Unanswered) model.Seen { return u.Seen }

// malformed looks for exchanges with a value of row.Row.Undecoded.
func malformed(kind string) func(*Report, *tally) watcher {
	return func(_ *Report, t *tally) watcher {
		return watcher{exchange: func(e *event) {
			if e.Undecoded != kind {
				return
			}
			what := "a frame without a header"
			if e.IsRequest() {
				what = fmt.Sprintf("%s v%d", e.API, e.Version)
			}
			e.hit(t, what).at(e.BrokerAddr, finding.Subject{Client: e.client.Name(), Host: e.Host})
		}}
	}
}

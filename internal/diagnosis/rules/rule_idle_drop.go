package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var idleDrop = &rule{
	name:     "idle-drop",
	severity: warning,
	cause:    "idle-connection-dropped",
	needs:    traffic.Messages,
	follows:  []*rule{authenticationExpired, nodeDown},
	doc:      doc("The first request after 5 s without traffic gets no response, but the broker uses other connections."),
	find:     findIdleDrop,
}

func findIdleDrop(q *inquiry) {
	var dropped []model.Unanswered
	for _, e := range q.Endpoints() {
		dropped = append(dropped, where(e.Unanswered, q.wasDropped(e))...)
	}
	slices.SortStableFunc(dropped, func(a, b model.Unanswered) int { return a.At.Compare(b.At) })
	for _, all := range groupBy(dropped, unansweredClient) { // one device is in front of all brokers
		quiet := each(all, func(u model.Unanswered) time.Duration { return u.Quiet })
		waited := each(all, func(u model.Unanswered) time.Duration { return u.Waited })
		v, u := seenAt(each(all, unansweredSeen)...), all[0]
		f := q.add(v, u.Client, "%s got no response on a connection that had been idle, %s", describe(u.Client), times(v.Count)).on(u.Endpoint.Addr.String())
		f.say("It sent %s after %s or more without traffic, and lost up to %s. %s used other connections afterwards",
			u.API, duration(slices.Min(quiet)), duration(slices.Max(waited)), capital(some(each(all, func(u model.Unanswered) string { return q.endpointName(u.Endpoint) }))))
		if len(all) == len(groupBy(all, func(u model.Unanswered) *model.Endpoint { return u.Endpoint })) &&
			!slices.ContainsFunc(all, func(u model.Unanswered) bool { return u.ClosedBy != capture.Broker || u.Reset }) {
			f.Severity = notice // brokers close idle connections too, and can cross with a request
		}
	}
}

package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var unanswered = &rule{
	name:     "unanswered",
	severity: warning,
	cause:    "request-timeout",
	needs:    traffic.Messages,
	follows:  append(upstream(), resentBatches),
	doc:      doc("A request gets no response for 2 s beyond the time that it allows, or a broker closes the connection instead."),
	find:     findUnanswered,
}

func findUnanswered(q *inquiry) {
	type key struct {
		client  *model.Client
		ignored bool
	}
	for _, e := range q.Endpoints() {
		dropped, lacksSASL := q.wasDropped(e), q.lacksSASL(e)
		others := where(e.Unanswered, func(u model.Unanswered) bool {
			return !u.Client.IsNode && !dropped(u) && !(lacksSASL(u) && (u.Greeted || unauthenticated.of(q)[u.Client] != nil)) && (wasIgnored(u) || u.ClosedBy == capture.Broker)
		})
		others = q.cutOff(e, others)
		for _, all := range groupBy(others, func(u model.Unanswered) key { return key{u.Client, wasIgnored(u)} }) {
			v, client := seenAt(each(all, unansweredSeen)...), all[0].Client
			apis := some(each(all, func(u model.Unanswered) string { return u.API }))
			if wasIgnored(all[0]) {
				waited := slices.Max(each(all, func(u model.Unanswered) time.Duration { return u.Waited }))
				f := q.add(v, client, "%s waited in vain for a response of %s, %s: %s", describe(client), q.endpointName(e), times(v.Count), apis)
				f.on(e.Addr.String()).say("The longest wait was %s", duration(waited))
				if f.Subject.Topic = all[0].Topic; all[0].Quiet >= 5*time.Second {
					f.say("The connection had been idle for %s, so a load balancer may have dropped it", duration(all[0].Quiet))
				}
				continue
			}
			f := q.add(v, client, "%s closed the connection of %s instead of responding, %s: %s", q.endpointName(e), describe(client), times(v.Count), apis)
			if f.on(e.Addr.String()).Cause = "connection-closed"; v.Count < 3 {
				f.Severity = notice
			}
		}
	}
}

// wasIgnored reports whether a client has waited in vain for a response.
func wasIgnored(u model.Unanswered) bool {
	if u.ClosedBy == "" {
		return u.Waited >= 10*time.Second
	}
	return u.Waited >= 2*time.Second
}

// cutOff adds one finding for all requests that an endpoint dropped when it stopped, and returns the others.
func (q *inquiry) cutOff(e *model.Endpoint, all []model.Unanswered) []model.Unanswered {
	for _, o := range e.Outages {
		isCut := func(u model.Unanswered) bool {
			return u.ClosedBy == capture.Broker && !wasIgnored(u) && o.From.Sub(u.Closed).Abs() < 3*time.Second
		}
		cut := where(all, isCut)
		if clients := groupBy(cut, unansweredClient); len(clients) > 1 {
			f := q.add(seenAt(each(cut, unansweredSeen)...), nil, "%s stopped with %s of %s open: %s", q.endpointName(e), count(len(cut), "request"),
				count(len(clients), "client"), some(each(cut, func(u model.Unanswered) string { return u.API })))
			f.Subject.Node, f.Severity, f.Cause = e.Addr.String(), notice, "connection-closed"
			all = slices.DeleteFunc(all, isCut)
		}
	}
	return all
}

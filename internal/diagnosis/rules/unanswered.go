package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// wasDropped returns a function that reports whether a request went into a connection that
// something between client and broker had forgotten. That either discards it or sends a reset.
func (q *inquiry) wasDropped(e *model.Endpoint) func(model.Unanswered) bool {
	return func(u model.Unanswered) bool {
		discarded := u.Waited >= time.Second && u.ClosedBy != capture.Broker
		reset := u.ClosedBy == capture.Broker && u.Waited < time.Second
		paused := slices.ContainsFunc(e.Pauses, func(p *model.Pause) bool { return p.From.Before(u.At.Add(time.Second)) && p.To.After(u.At) })
		if u.Quiet < 5*time.Second || paused || !reset && !discarded || u.ClosedBy == "" && u.Waited < 3*time.Second {
			return false
		}
		later, n := u.At.Add(min(u.Waited, 3*time.Second)), q.NodeAt(e)
		return e.Responses.Last.After(later) || discarded && n != nil && n.Fetched.At.After(later) // some clients never open another connection
	}
}

func idleDrop(q *inquiry) {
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

// wasIgnored reports whether a client has waited in vain for a response.
func wasIgnored(u model.Unanswered) bool {
	if u.ClosedBy == "" {
		return u.Waited >= 10*time.Second
	}
	return u.Waited >= 2*time.Second
}

func unanswered(q *inquiry) {
	type key struct {
		client  *model.Client
		ignored bool
	}
	for _, e := range q.Endpoints() {
		dropped, lacksSASL := q.wasDropped(e), q.lacksSASL(e)
		others := where(e.Unanswered, func(u model.Unanswered) bool {
			return !u.Client.IsNode && !dropped(u) && !(lacksSASL(u) && (u.Greeted || q.unauthenticated[u.Client])) && (wasIgnored(u) || u.ClosedBy == capture.Broker)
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

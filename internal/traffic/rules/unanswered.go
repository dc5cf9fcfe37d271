package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/traffic/model"
)

// wasDropped returns a function that reports whether a request went into a connection that
// something between client and broker had forgotten. That either discards it or sends a reset.
func wasDropped(e *model.Endpoint) func(model.Unanswered) bool {
	return func(u model.Unanswered) bool {
		discarded := u.Waited >= time.Second && u.ClosedBy != capture.Broker
		reset := u.ClosedBy == capture.Broker && u.Waited < time.Second
		return u.Quiet >= 5*time.Second && (discarded || reset) && e.Responses.Last.After(u.At.Add(u.Waited))
	}
}

func idleDrop(q *inquiry) {
	for _, e := range q.Endpoints() {
		for _, all := range groupBy(where(e.Unanswered, wasDropped(e)), unansweredClient) {
			quiet := each(all, func(u model.Unanswered) time.Duration { return u.Quiet })
			waited := each(all, func(u model.Unanswered) time.Duration { return u.Waited })
			v := seenAt(each(all, unansweredSeen)...)
			f := q.add(v, all[0].Client, "%s got no response on a connection that had been idle, %s", describe(all[0].Client), times(v.Count)).on(e.Addr.String())
			f.say("It sent %s after %s or more without traffic, and lost up to %s. %s served a new connection afterwards",
				all[0].API, duration(slices.Min(quiet)), duration(slices.Max(waited)), capital(q.endpointName(e)))
			if v.Count == 1 && all[0].ClosedBy == capture.Broker && !all[0].Reset {
				f.Severity = notice // brokers close idle connections too, and can cross with a request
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

func unanswered(q *inquiry) {
	type key struct {
		client  *model.Client
		ignored bool
	}
	for _, e := range q.Endpoints() {
		dropped, lacksSASL := wasDropped(e), q.lacksSASL(e)
		others := where(e.Unanswered, func(u model.Unanswered) bool {
			return !u.Client.IsNode && !dropped(u) && !(lacksSASL(u) && u.Greeted) && (wasIgnored(u) || u.ClosedBy == capture.Broker)
		})
		for _, all := range groupBy(others, func(u model.Unanswered) key { return key{u.Client, wasIgnored(u)} }) {
			v, client := seenAt(each(all, unansweredSeen)...), all[0].Client
			apis := some(each(all, func(u model.Unanswered) string { return u.API }))
			if wasIgnored(all[0]) {
				waited := slices.Max(each(all, func(u model.Unanswered) time.Duration { return u.Waited }))
				f := q.add(v, client, "%s waited in vain for a response of %s, %s: %s", describe(client), q.endpointName(e), times(v.Count), apis)
				f.on(e.Addr.String()).say("The longest wait was %s", duration(waited))
				f.Subject.Topic = all[0].Topic
				continue
			}
			f := q.add(v, client, "%s closed the connection of %s instead of responding, %s: %s", q.endpointName(e), describe(client), times(v.Count), apis)
			if f.on(e.Addr.String()).Cause = "connection-closed"; v.Count < 3 {
				f.Severity = notice
			}
		}
	}
}

package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

var authenticationMissing = &rule{
	name:     "authentication-missing",
	severity: failure,
	cause:    "sasl-required",
	needs:    traffic.Messages,
	doc:      doc("A broker closes connections without SASL at their first request after ApiVersions, and serves no such connection."),
	find:     findAuthenticationMissing,
}

func findAuthenticationMissing(q *inquiry) {
	for _, all := range unauthenticated.of(q) {
		u, e := all[0], all[0].Endpoint
		v := seenAt(each(all, unansweredSeen)...)
		f := q.add(v, u.Client, "%s does not authenticate, but %s requires SASL", describe(u.Client), q.endpointName(e)).on(e.Addr.String())
		f.say("The broker closed the connection at the first %s request, %s", u.API, howOften(v))
		if others := where(all, func(o model.Unanswered) bool { return o.Endpoint != e }); len(others) > 0 {
			f.say("That includes %s", some(each(others, func(o model.Unanswered) string { return q.endpointName(o.Endpoint) })))
		}
		if m := e.Mechanisms.V; len(m) > 0 {
			f.say("The listener offers %s", prose.List(m))
		}
	}
}

// unauthenticated has the requests that brokers dropped for lack of SASL, by their client.
var unauthenticated = &fact[map[*model.Client][]model.Unanswered]{func(q *inquiry) map[*model.Client][]model.Unanswered {
	var dropped []model.Unanswered
	for _, e := range q.Endpoints() {
		dropped = append(dropped, where(e.Unanswered, q.lacksSASL(e))...)
	}
	clients := map[*model.Client][]model.Unanswered{}
	for _, all := range groupBy(dropped, unansweredClient) { // clients try one broker after the other
		if u := all[0]; len(all) > 1 || u.Endpoint.Authenticated || u.Greeted {
			clients[u.Client] = all
		}
	}
	return clients
}}

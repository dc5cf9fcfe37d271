package rules

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/bounded"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row"
)

func connectionRules() []*rule {
	return []*rule{
		{
			name: "refused-version", severity: failure, cause: "unsupported-version", rows: true,
			about: "A request has a version that the release of `--release`, or the newest one, has removed.",
			count: &counter{text: "{who} uses {what}, which Kafka {release} does not support", start: refusedVersion, nodes: true},
		},
		{
			name: "tls-failed", severity: failure, cause: "untrusted-certificate",
			about: "A TLS handshake ends with an alert or a closed connection, or a broker responds to a plain request with TLS.",
			count: &counter{text: "connections from {who} to {nodes} failed {times}: {what}", start: tlsFailed},
		},
		{
			name: "certificate-expires", severity: warning, cause: "certificate-expired",
			about: "A certificate ends within 30 days. With TLS 1.3, certificates are only visible with `--keylog`.",
			count: &counter{text: "the certificate of {who} expires within 30 days: {what}", start: certificateExpires},
		},
		{
			name: "authentication-rejected", severity: failure, cause: "bad-credentials",
			errors: []string{"SASL_AUTHENTICATION_FAILED", "UNSUPPORTED_SASL_MECHANISM", "ILLEGAL_SASL_STATE"},
			about:  "A SASL exchange fails. The error and the offered mechanisms tell wrong credentials from a wrong mechanism or listener.",
			count:  &counter{text: "brokers rejected {who}: {what}", start: authenticationRejected, finish: explainRejection, nodes: true},
		},
		{
			name: "authentication-missing", severity: failure, cause: "sasl-required", find: authenticationMissing,
			about: "A broker closes connections without SASL at their first request after ApiVersions, and serves no such connection.",
		},
		{
			name: "authentication-expired", severity: warning, cause: "reauthentication",
			about: "A request follows the end of its SASL session, or a broker closes the connection of a client that cannot authenticate again.",
			count: &counter{text: "{who} sent {requests} after its authentication had expired", start: authenticationExpired},
		},
		{
			name: "unmatched-response", severity: failure, cause: "wrong-correlation",
			about: "A response has no request, on a connection of which nothing is missing.",
			count: &counter{text: "{who} responded {times} without a matching request, to {what}", start: unmatchedResponse},
		},
		{
			name: "malformed-request", severity: failure, cause: "malformed-message", rows: true,
			about: "A request contradicts the schema of its version. A message whose end was not captured does not.",
			count: &counter{text: "{who} sent a malformed request {times}: {what}", start: malformed(row.MalformedRequest), nodes: true},
		},
		{
			name: "malformed-response", severity: failure, cause: "malformed-message", rows: true,
			about: "A response contradicts the schema of its version.",
			count: &counter{text: "{who} got a malformed response from {nodes} {times}: {what}", start: malformed(row.MalformedResponse), nodes: true},
		},
	}
}

// refusedVersion looks for versions that are older than those of the release. Clients lower
// newer ones themselves. APIs that are gone were for brokers only. Inferred versions are no
// evidence, because responses of several versions can look the same.
func refusedVersion(r *Report, t *tally) watcher {
	oldest, modern := map[int]int{}, 0 // all APIs still have the versions from that one on
	for _, api := range r.codec.Catalog.APIs() {
		if span, ok := api.Request.At(r.release); ok && span.Versions.Lo > 0 {
			oldest[api.Key], modern = int(span.Versions.Lo), max(modern, int(span.Versions.Lo))
		}
	}
	return watcher{exchange: func(e *event) {
		if e.Version < modern && e.IsRequest() && e.Sent > 0 && e.Version < oldest[e.Key] {
			e.hit(t, fmt.Sprintf("%s v%d", e.API, e.Version))
		}
	}}
}

// tlsFailed looks for connections on which client and broker do not agree on TLS.
func tlsFailed(_ *Report, t *tally) watcher {
	return watcher{ended: func(c *capture.Conn) {
		what, cause := "the broker uses TLS, but not the client", "tls-required"
		if !c.NeedsTLS {
			if !c.MayHideKafka() || c.TLS.Failure() == nil || c.TLS.Closed && c.ClosedBy == capture.Client { // it did not wait
				return
			}
			what, cause = c.TLS.Failure().Error(), tlsCause(c.TLS)
		}
		found := t.hit(party{name: c.Client.Addr().String(), cause: cause}, what, model.Seen{At: c.First}, 1)
		found.at(c.Broker.String(), finding.Subject{Host: found.name})
	}}
}

// tlsCause returns the usual cause of a failed handshake.
func tlsCause(f *tls.Facts) string {
	const expired, unknownName = 45, 112
	switch a, isAlert := errors.AsType[tls.Alert](f.Failure()); {
	case f.Closed:
		return "tls-not-offered"
	case !isAlert:
	case a.Code == expired:
		return "certificate-expired"
	case a.Code == unknownName:
		return "hostname-mismatch"
	case a.From == tls.Server:
		return "client-certificate"
	}
	return "untrusted-certificate"
}

// soon is how long before its end a certificate should be replaced.
const soon = 30 * 24 * time.Hour

func certificateExpires(_ *Report, t *tally) watcher {
	return watcher{ended: func(c *capture.Conn) {
		if !c.MayHideKafka() {
			return
		}
		host, node := c.Client.Addr().String(), c.Broker.String()
		subjects := [...]finding.Subject{tls.Client: {Host: host}, tls.Server: {Node: node}}
		for side, who := range []string{tls.Client: "the client at " + host, tls.Server: "broker " + node} {
			if cert := c.TLS.Certificates[side]; cert != nil && cert.Expires.Before(c.Last.Add(soon)) {
				t.hit(party{name: who}, cert.Subject+" on "+cert.Expires.Format(time.DateOnly), model.Seen{At: c.First}, 1).subject = subjects[side]
			}
		}
	}}
}

// authenticationRejected reports each connection once.
func authenticationRejected(_ *Report, t *tally) watcher {
	known := bounded.New[int, struct{}](maxCases)
	return watcher{exchange: func(e *event) {
		a := e.Exchange.Conn.SASL
		if a == nil || a.State != exchange.Rejected {
			return
		}
		if _, added := known.At(e.Conn); !added {
			return
		}
		p, what := party{client: e.client}, a.Error
		if a.User != "" {
			p.name = "user " + a.User + " of " + describe(e.client)
		}
		switch offered := e.Body(true).Get("Mechanisms"); {
		case slices.Contains(e.Error, "ILLEGAL_SASL_STATE") && offered.Exists() && offered.Len() == 0:
			p.cause, what = "sasl-not-offered", "the listener does not use SASL, but the client asks for "+a.Mechanism
		case slices.Contains(e.Error, "UNSUPPORTED_SASL_MECHANISM"):
			p.cause = "sasl-mechanism"
		}
		t.hit(p, what, e.seen(), e.Weight).at(e.BrokerAddr, finding.Subject{Client: e.client.Name(), Host: e.Host, User: a.User})
	}}
}

func explainRejection(f *entry, c *evidence) {
	f.say("The listener at %s did so %s", some(c.nodes), howOften(&c.Evidence))
}

func authenticationMissing(q *inquiry) {
	q.unauthenticated = map[*model.Client]bool{}
	var dropped []model.Unanswered
	for _, e := range q.Endpoints() {
		dropped = append(dropped, where(e.Unanswered, q.lacksSASL(e))...)
	}
	for _, all := range groupBy(dropped, unansweredClient) { // clients try one broker after the other
		u, e := all[0], all[0].Endpoint
		if len(all) < 2 && !e.Authenticated && !u.Greeted {
			continue
		}
		q.unauthenticated[u.Client] = true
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
func unansweredSeen(u model.Unanswered) model.Seen      { return u.Seen }

// slack is how much later than the end of its session a request may begin. Clocks of a
// capture and a broker are not the same.
const slack = time.Second

// authenticationExpired compares requests with the lifetime of their session. Version 0 of
// SaslAuthenticate does not have it, but a broker closes a connection at once for no other reason
// than a request that it cannot parse.
func authenticationExpired(_ *Report, t *tally) watcher {
	type session struct {
		began   time.Time
		version int
	}
	sessions := bounded.New[int, session](maxCases)
	return watcher{exchange: func(e *event) {
		c := e.Exchange.Conn
		if c.SASL == nil || c.SASL.State != exchange.Accepted || e.API == "SaslHandshake" {
			return
		}
		if e.API == "SaslAuthenticate" || e.Exchange.Token {
			s, _ := sessions.At(e.Conn)
			*s = session{e.End(), e.Version}
		}
		s := sessions.Get(e.Conn)
		if s == nil {
			return
		}
		dropped := e.Outcome == string(exchange.Lost) && c.ClosedBy == capture.Broker && c.Closed.Sub(e.End()).Abs() < 100*time.Millisecond
		if age := e.At.Sub(s.began); c.SASL.Lifetime > 0 && age > c.SASL.Lifetime && (dropped || age > c.SASL.Lifetime+slack) || s.version == 0 && dropped && age > slack {
			e.hit(t, "")
		}
	}}
}

// unmatchedResponse looks for responses without a request on connections of which nothing is
// missing.
func unmatchedResponse(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		if c := e.Exchange.Conn; e.Sent == 0 && c.Complete && c.Skipped == 0 && c.Requests > 0 {
			t.hit(party{name: "broker " + e.Broker}, e.ClientAddr, e.seen(), e.Weight).subject.Node = e.BrokerAddr
		}
	}}
}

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

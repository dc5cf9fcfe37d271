package rules

import (
	"slices"

	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/bounded"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var authenticationRejected = &rule{
	name:     "authentication-rejected",
	severity: failure,
	cause:    "bad-credentials",
	needs:    traffic.Messages,
	errors:   []string{"SASL_AUTHENTICATION_FAILED", "UNSUPPORTED_SASL_MECHANISM", "ILLEGAL_SASL_STATE"},
	doc:      doc("A SASL exchange fails. The error and the offered mechanisms tell wrong credentials from a wrong mechanism or listener."),
	count:    &counter{text: "brokers rejected {who}: {what}", start: watchAuthenticationRejected, finish: explainRejection, nodes: true},
}

// watchAuthenticationRejected reports each connection once.
func watchAuthenticationRejected(_ *Report, t *tally) watcher {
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

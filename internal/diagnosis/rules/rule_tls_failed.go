package rules

import (
	"errors"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var tlsFailed = &rule{
	name:     "tls-failed",
	title:    "TLS fails",
	severity: failure,
	cause:    "untrusted-certificate",
	needs:    traffic.Messages,
	doc:      doc("A TLS handshake ends with an alert or a closed connection, or a broker responds to a plain request with TLS."),
	count:    &counter{text: "TLS handshakes of {who} with {nodes} fail", start: watchTLSFailed, finish: explainHandshakes},
}

// watchTLSFailed looks for connections on which client and broker do not agree on TLS.
func watchTLSFailed(_ *Report, t *tally) watcher {
	return watcher{ended: func(c *capture.Conn) {
		host := c.Client.Addr().String()
		p, what := party{name: "the client at " + host}, ""
		listener := party{name: c.Broker.String()}
		if c.TLS != nil && c.TLS.Version != 0 {
			t.clear(listener, 1)
		}
		switch {
		case c.NeedsTLS:
			p.cause, p.text = "tls-required", "the broker at {nodes} expects TLS, but a client sends plaintext"
			what = "the broker responded to a plaintext request with a TLS alert, so this is a TLS listener"
		case !c.MayHideKafka(), c.TLS.Failure() == nil:
			return // it has no TLS, is for another protocol, or works
		case c.TLS.Closed && c.ClosedBy == capture.Client:
			return // the client did not wait for the response
		case c.TLS.Closed && t.cleared.Peek(listener) != nil:
			p.cause, p.text = "broker-down", "{nodes} closes new connections before the TLS handshake"
			what = "earlier handshakes there got a response, so the broker may be down behind a router, or at its limit of connections"
		case c.TLS.Closed:
			p.cause, p.text = "tls-not-offered", "a client uses TLS, but the listener at {nodes} seems not to"
			what = "the " + c.TLS.Failure().Error()
		default:
			p.cause, what = tlsCause(c.TLS), "the "+c.TLS.Failure().Error()
		}
		t.hit(p, what, model.Seen{At: c.First}, 1).at(c.Broker.String(), finding.Subject{Host: host})
	}}
}

// tlsCause returns the usual cause of a failed handshake.
func tlsCause(f *tls.Facts) string {
	const expired, version, weakCipher, unknownName = 45, 70, 71, 112
	a, _ := errors.AsType[tls.Alert](f.Failure()) // without an alert, the client has closed the connection
	switch {
	case a.Code == expired:
		return "certificate-expired"
	case a.Code == version, a.Code == weakCipher:
		return "tls-parameters"
	case a.Code == unknownName:
		return "hostname-mismatch"
	case a.From == tls.Server:
		return "client-certificate"
	}
	return "untrusted-certificate"
}

func explainHandshakes(f *entry, c *evidence) {
	f.say("%s", capital(c.details()))
	f.say("Connections from %s failed %s", c.subject.Host, howOften(&c.Evidence))
}

package rules

import (
	"cmp"
	"errors"
	"strings"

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
		if isAccepted(c) {
			for _, trust := range trustIn(c) {
				t.clear(trust, 1)
			}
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
		v := t.hit(p, what, model.Seen{At: c.First}, 1)
		v.at(c.Broker.String(), finding.Subject{Host: host})
		if p.cause == "untrusted-certificate" && c.TLS.Certificates[tls.Server] != nil {
			v.explain = explainRefusal(t, c)
		}
	}}
}

// isAccepted reports whether the client has gone on after it got the certificate of the broker.
func isAccepted(c *capture.Conn) bool {
	hasCertificate := c.TLS != nil && c.TLS.Certificates[tls.Server] != nil
	hasLeft := c.ClosedBy == capture.Client && c.Closed.Sub(c.First) < atOnce // some send no alert
	return hasCertificate && !hasLeft && c.TLS.Failure() == nil
}

// trustIn returns the names under which a host is counted that accepts a certificate: with its issuer, and with both that and the broker.
func trustIn(c *capture.Conn) [2]party {
	name := c.Client.Addr().String() + " " + c.TLS.Certificates[tls.Server].Issuer
	return [2]party{{name: name}, {name: name, text: c.Broker.String()}}
}

// explainRefusal returns a function that adds what a refused certificate shows. Most alerts do not tell a wrong name
// from an unknown authority, and the connections that show the trust in that can end later.
func explainRefusal(t *tally, c *capture.Conn) func(*entry) {
	const unknownAuthority = 48
	cert, trust, name, broker := *c.TLS.Certificates[tls.Server], trustIn(c), c.TLS.ServerName, c.Broker
	wanted := cmp.Or(name, c.Broker.Addr().String())
	alert, _ := errors.AsType[tls.Alert](c.TLS.Failure())
	accepted := func(p party) int64 { return *cmp.Or(t.cleared.Peek(p), new(int64)) }
	return func(f *entry) {
		if alert.Code == unknownAuthority {
			return // the client has told the reason
		}
		isTrusted := accepted(trust[0]) > accepted(trust[1])
		if isTrusted {
			f.Cause = "odd-certificate"
			f.say("That host accepts the certificates of other brokers from the same issuer, %s", quoted(cert.Issuer))
		}
		if cert.Names == "" || cert.IsFor(wanted) {
			return // the client can go by its subject, or the name is right
		}
		f.say("The certificate of %s is for %s, but not for %s", broker, some(each(strings.Fields(cert.Names), quoted)), quoted(wanted))
		if isTrusted || name != "" { // some clients do not send the name that they want
			f.Cause = "hostname-mismatch"
		}
	}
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
	if c.explain != nil {
		c.explain(f)
	}
}

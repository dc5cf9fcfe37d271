package connect

import (
	"cmp"
	gotls "crypto/tls"
	"errors"
	"strings"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

var TLSFailed = &check.Rule{
	Name:     "tls-failed",
	Title:    "TLS fails",
	Severity: check.Error,
	Cause:    "untrusted-certificate",
	Needs:    check.Certificates,
	Doc: check.Doc("A TLS handshake ends with an alert or a closed connection, or a broker responds to a plain request with TLS. "+
		"A client that gives up after %v is a notice below %v times.", leastSetup, signs.LeastClosed),
	Cases: []*check.Case{
		casePlaintext, caseHandshakeTimeout, caseListenerGone, caseNoTLS, caseExpired, caseParameters,
		caseClientRefused, caseForeignIssuer, caseOddCertificate, caseWrongName, caseFewTimeouts, caseCanceled,
	},
	Find: findRefusedVisits,
	Count: &check.Counter{
		Text: "TLS handshakes of {who} with {nodes} {fail|failed}", Start: watchTLSFailed, Finish: explainHandshakes,
	},
}

var (
	casePlaintext = &check.Case{
		Cause: "tls-required",
		When:  check.Doc("The broker responds to a plain request with TLS."),
	}
	caseHandshakeTimeout = &check.Case{
		Cause: "connect-timeout",
		When:  check.Doc("The client gives up after %v.", leastSetup),
	}
	caseListenerGone = &check.Case{
		Cause: "broker-down",
		When:  check.Doc("A listener that had responded to handshakes closes them."),
	}
	caseNoTLS = &check.Case{
		Cause: "tls-not-offered",
		When:  check.Doc("The listener closes all handshakes without a response."),
	}
	caseExpired = &check.Case{
		Cause: "certificate-expired",
		When:  check.Doc("The alert is about an expired certificate."),
	}
	caseParameters = &check.Case{
		Cause: "tls-parameters",
		When:  check.Doc("The alert is about the version or the cipher."),
	}
	caseClientRefused = &check.Case{
		Cause: "client-certificate",
		When:  check.Doc("The broker sends another alert."),
	}
	caseForeignIssuer = &check.Case{
		Cause: "foreign-certificate",
		When:  check.Doc("The host accepts other brokers, whose certificates have another issuer."),
	}
	caseOddCertificate = &check.Case{
		Cause: "odd-certificate",
		When:  check.Doc("The host accepts other certificates from the same issuer."),
	}
	caseWrongName = &check.Case{
		Cause: "hostname-mismatch",
		When:  check.Doc("The certificate is not for the name that the client wants."),
	}
	caseFewTimeouts = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The client gives up fewer than %v times.", signs.LeastClosed),
	}
	caseCanceled = &check.Case{
		Severity: check.Notice,
		When: check.Doc("The client cancels fewer than %v handshakes, or closes them without an alert while its host completes others.",
			signs.LeastClosed),
	}
)

// findRefusedVisits adds the handshakes of kscope itself. That with the first broker has worked.
func findRefusedVisits(q *check.Pass) {
	cases := map[traffic.Refusal]*check.Case{
		traffic.Expired: caseExpired, traffic.WrongName: caseWrongName, traffic.Untrusted: caseForeignIssuer,
		traffic.NoAgreement: caseParameters, traffic.ClientRefused: caseClientRefused, traffic.NoTLS: caseNoTLS,
	}
	for _, n := range neverReached(q) {
		h := n.Visit.Handshake
		if cases[h.Refusal] == nil {
			continue
		}
		f := addVisit(q, n, "TLS handshakes with %s at %s {fail|failed}", words.NodeName(n), n.Visit.Addr).Is(cases[h.Refusal])
		if h.Refusal == traffic.NoTLS {
			f.Writes = nil // they belong to the remedy that this one replaces
			f.Remedy = "Give that listener TLS like those of the other brokers. If it has TLS, check its limit of " +
				"connections, and whether a router at that address reaches the broker."
		}
		if h.Refusal == traffic.WrongName {
			f.Explain("its certificate {is|was} for another name")
		}
		if c := h.Broker; c != nil {
			f.Say("The certificate is for %s, issued by %s", words.Quoted(c.Subject), words.Quoted(c.Issuer))
			if h.Refusal == traffic.Expired && c.Expires.Before(q.Now) {
				f.Retitle("%s: its certificate expired on %s", f.Text, c.Expires.Format(time.DateOnly))
			}
		}
	}
}

// watchTLSFailed looks for connections on which client and broker do not agree on TLS.
func watchTLSFailed(_ *check.Pass, t *check.Tally) check.Watcher {
	return check.Watcher{Ended: func(c *capture.Conn) {
		host := c.Client.Addr().String()
		p, what := check.Party{Name: "the client at " + host}, ""
		listener := check.Party{Name: c.Broker.String()}
		if c.TLS != nil && c.TLS.Version != 0 {
			t.Clear(listener, 1)
		}
		if isAccepted(c) || c.TLS != nil && c.Requests > 0 {
			for _, trust := range trustIn(c) {
				t.Clear(trust, 1)
			}
		}
		switch {
		case c.NeedsTLS:
			p.Case, p.Text = casePlaintext, "the broker at {nodes} expects TLS, but a client {sends|sent} plaintext"
			what = "the broker responded to a plaintext request with a TLS alert, so this is a TLS listener"
		case c.MayHideKafka() && timesOut(c):
			p.Case, p.Text = caseHandshakeTimeout, "{who} {gives|gave} up TLS handshakes with {nodes}"
			what = "the client closed the connection before its first request, without an alert"
		case !c.MayHideKafka(), c.TLS.Failure() == nil:
			return // it has no TLS, is for another protocol, or works
		case c.TLS.Closed && c.ClosedBy == capture.Client:
			return // the client did not wait for the response
		case c.TLS.Closed && t.Cleared(listener) > 0:
			p.Case, p.Text = caseListenerGone, "{nodes} {closes|closed} new connections before the TLS handshake"
			what = "earlier handshakes there got a response, so the broker may be down behind a router, or at its limit of connections"
		case c.TLS.Closed:
			p.Case, p.Text = caseNoTLS, "a client {uses|used} TLS, but the listener at {nodes} {seems|seemed} not to"
			what = "the " + c.TLS.Failure().Error()
		default:
			p.Case, what = alertCase(c.TLS), "the "+c.TLS.Failure().Error()
		}
		v := t.Hit(p, what, model.Seen{At: c.First}, 1)
		v.At(c.Broker.String(), finding.Subject{Host: host})
		if p.Case == nil && isCanceled(c.TLS) {
			v.Explain = explainCanceled(t, v, c)
		} else if p.Case == nil && c.TLS.Certificates[tls.Server] != nil {
			v.Explain = explainRefusal(t, c)
		} else if p.Case == caseParameters {
			v.Explain = explainVersions(c.TLS)
		} else if p.Case == caseHandshakeTimeout {
			v.Max = max(v.Max, c.Closed.Sub(c.First))
		}
	}}
}

// leastSetup is a little less than the shortest time that a library allows for connecting, which is 1 s in KafkaJS.
const leastSetup = 900 * time.Millisecond

// timesOut reports whether a client has waited for a handshake, and has then closed the connection unused.
func timesOut(c *capture.Conn) bool {
	isUnused := c.Complete && c.Holes == 0 && !c.TLS.HasData
	isClosed := c.ClosedBy == capture.Client && c.Closed.Sub(c.First) >= leastSetup
	hasNoReason := c.TLS.Closed || c.TLS.Failure() == nil
	return isUnused && isClosed && hasNoReason
}

// isAccepted reports whether the client has gone on after it got the certificate of the broker.
func isAccepted(c *capture.Conn) bool {
	hasCertificate := c.MayHideKafka() && c.TLS.Version != 0                        // TLS 1.3 encrypts it
	hasLeft := c.ClosedBy == capture.Client && c.Closed.Sub(c.First) < signs.AtOnce // some send no alert
	return hasCertificate && !hasLeft && c.TLS.Failure() == nil
}

// trustIn returns the names under which a host is counted that accepts a certificate: with its issuer, and with both that and the broker.
// The same two follow for any issuer.
func trustIn(c *capture.Conn) [4]check.Party {
	host, broker := c.Client.Addr().String(), c.Broker.String()
	name := host + " " + cmp.Or(c.TLS.Certificates[tls.Server], &tls.Certificate{}).Issuer
	return [4]check.Party{{Name: name}, {Name: name, Text: broker}, {Name: host}, {Name: host, Text: broker}}
}

// explainRefusal returns a function that adds what a refused certificate shows. Most alerts do not tell a wrong name
// from an unknown authority, and the connections that show the trust in that can end later.
func explainRefusal(t *check.Tally, c *capture.Conn) func(*check.Draft) {
	cert, trust, name, broker := *c.TLS.Certificates[tls.Server], trustIn(c), c.TLS.ServerName, c.Broker
	wanted := cmp.Or(name, c.Broker.Addr().String())
	isUnknown := hasUnknownAuthority(c.TLS)
	accepted := t.Cleared
	return func(f *check.Draft) {
		worksElsewhere := accepted(trust[2]) > 0 && accepted(trust[3]) == 0
		if isUnknown && worksElsewhere && accepted(trust[0]) == 0 {
			f.Is(caseForeignIssuer)
			f.Say("That host accepts the certificates of other brokers. This address presents one for %s, issued by %s",
				words.Quoted(cert.Subject), words.Quoted(cert.Issuer))
		}
		if isUnknown && accepted(trust[3]) > 0 && accepted(trust[0]) == 0 {
			f.Say("That host has accepted a certificate of another issuer at %s; the refused one is issued by %s",
				broker, words.Quoted(cert.Issuer))
			f.Say("Before you trust it, check that the broker has it, and not something on the path that intercepts TLS")
		}
		if isUnknown {
			return // the client has told the reason
		}
		isTrusted := accepted(trust[0]) > accepted(trust[1])
		if isTrusted {
			f.Is(caseOddCertificate)
			f.Say("That host accepts the certificates of other brokers from the same issuer, %s", words.Quoted(cert.Issuer))
		}
		if cert.Names == "" || cert.IsFor(wanted) {
			return // the client can go by its subject, or the name is right
		}
		f.Say("The certificate of %s is for %s, but not for %s",
			broker, words.Some(lists.Map(strings.Fields(cert.Names), words.Quoted)), words.Quoted(wanted))
		if isTrusted || name != "" { // some clients do not send the name that they want
			f.Is(caseWrongName)
		}
	}
}

// The alerts that name no fault. Package tls has the second code for any alert that it cannot decrypt.
const userCanceled, encryptedAlert = 90, 255

// isCanceled reports whether the client has ended a handshake without a fault that the traffic shows.
func isCanceled(f *tls.Facts) bool {
	a, hasAlert := errors.AsType[tls.Alert](f.Failure())
	return !hasAlert || a.Code == userCanceled || a.Code == encryptedAlert
}

// explainCanceled returns a function that weighs such handshakes. Some libraries refuse a certificate like that, but
// so does any client that is closed while it connects. One that refuses tries again.
func explainCanceled(t *check.Tally, v *check.Hits, c *capture.Conn) func(*check.Draft) {
	host, explain := trustIn(c)[2], func(*check.Draft) {}
	if c.TLS.Certificates[tls.Server] != nil {
		explain = explainRefusal(t, c)
	}
	hasOneReason := len(v.What.Sorted()) == 1
	alert, hasAlert := errors.AsType[tls.Alert](c.TLS.Failure())
	return func(f *check.Draft) {
		if !hasOneReason || f.Count >= signs.LeastClosed {
			explain(f)
			return
		}
		hasOthers := t.Cleared(host) > 0
		if !hasOthers && !hasAlert || alert.Code == encryptedAlert {
			explain(f)
			hedge(f)
			return
		}
		f.Is(caseCanceled)
		f.Retitle("the client at %s closed a connection during the TLS handshake", host.Name)
		f.Evidence, f.Writes = nil, nil // they are about a refused certificate
		if hasOthers {
			f.Say("Other handshakes of that host worked, so the client may only have been closed at that moment")
		} else {
			f.Say("Its alert was user_canceled, so the client may only have been closed at that moment")
		}
		f.Remedy = "If the client logs a failed handshake, check the certificate of that broker. Otherwise nothing is needed."
	}
}

// hedge replaces a remedy that takes a closed connection for a refused certificate, unless more has shown the reason.
func hedge(f *check.Draft) {
	if f.Result().Cause != f.Rule.Cause {
		return
	}
	f.Writes = nil
	f.Remedy = "If the client logs a failed handshake, add the authority that signed the certificate to {ssl.truststore.location}. " +
		"Otherwise it was only closed at that moment."
}

// explainVersions returns a function that adds the versions of a client, if the broker has refused them.
func explainVersions(f *tls.Facts) func(*check.Draft) {
	const version = 70
	known := lists.Where(f.Offered, func(v uint16) bool { return v >= gotls.VersionTLS10 && v <= gotls.VersionTLS13 })
	if known == nil || f.Failure() != (tls.Alert{From: tls.Server, Code: version}) {
		return nil // the ciphers or the keys can be at fault
	}
	return func(f *check.Draft) {
		f.Say("The client offers only %s", words.Some(lists.Map(known, gotls.VersionName)))
		f.Remedy = "Compare that with ssl.enabled.protocols of the listener, and add the newer version, TLS 1.2 or 1.3, " +
			"on the side that lacks it."
	}
}

// alertCase returns the case of a handshake that has failed, or nil if the client does not trust the certificate.
func alertCase(f *tls.Facts) *check.Case {
	const expired, version, weakCipher, unknownName = 45, 70, 71, 112
	a, _ := errors.AsType[tls.Alert](f.Failure()) // without an alert, the client has closed the connection
	switch {
	case a.Code == expired:
		return caseExpired
	case a.Code == version, a.Code == weakCipher:
		return caseParameters
	case a.Code == unknownName:
		return caseWrongName
	case a.From == tls.Server:
		return caseClientRefused
	}
	return nil
}

func explainHandshakes(_ *check.Pass, f *check.Draft, c *check.Hits) {
	f.Say("%s", words.Capital(c.Details()))
	f.Note("Connections from %s failed %s", c.Subject.Host, words.HowOften(&c.Evidence))
	if c.Max > 0 {
		f.Say("It waited up to %s for each", words.Duration(c.Max))
	}
	if c.Max > 0 && c.Count < signs.LeastClosed {
		f.Is(caseFewTimeouts)
	}
	if c.Explain != nil {
		c.Explain(f)
	}
}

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
	severity: failure,
	cause:    "untrusted-certificate",
	needs:    traffic.Messages,
	doc:      doc("A TLS handshake ends with an alert or a closed connection, or a broker responds to a plain request with TLS."),
	count:    &counter{text: "connections from {who} to {nodes} failed {times}: {what}", start: watchTlsFailed},
}

// watchTlsFailed looks for connections on which client and broker do not agree on TLS.
func watchTlsFailed(_ *Report, t *tally) watcher {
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

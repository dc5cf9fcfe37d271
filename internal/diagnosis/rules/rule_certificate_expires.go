package rules

import (
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var certificateExpires = &rule{
	name:     "certificate-expires",
	severity: warning,
	cause:    "certificate-expired",
	needs:    traffic.Messages,
	doc:      doc("A certificate ends within 30 days. With TLS 1.3, certificates are only visible with `--keylog`."),
	count:    &counter{text: "the certificate of {who} expires within 30 days: {what}", start: watchCertificateExpires},
}

func watchCertificateExpires(_ *Report, t *tally) watcher {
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

// soon is how long before its end a certificate should be replaced.
const soon = 30 * 24 * time.Hour

package rules

import (
	"strings"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// renewalDays is how long before its end a certificate should be replaced.
const renewalDays = 30

var certificateExpires = &rule{
	name:     "certificate-expires",
	title:    "A certificate expires soon",
	severity: warning,
	cause:    "certificate-expired",
	needs:    traffic.Messages,
	timeless: true,
	doc:      doc("A certificate ends within %v days. With TLS 1.3, certificates are only visible with `--keylog`.", renewalDays),
	count:    &counter{why: "Its subject is {what}", start: watchCertificateExpires, finish: explainCertificate},
}

func watchCertificateExpires(_ *Report, t *tally) watcher {
	return watcher{ended: func(c *capture.Conn) {
		if !c.MayHideKafka() {
			return // it has no TLS, or is for another protocol
		}
		host := c.Client.Addr().String()
		for side, owner := range []string{tls.Client: "the client at " + host, tls.Server: "the broker at {nodes}"} {
			cert := c.TLS.Certificates[side]
			if cert == nil || cert.Expires.After(c.Last.AddDate(0, 0, renewalDays)) {
				continue // it is encrypted, or has time
			}
			if tls.Side(side) == tls.Server && hasUnknownAuthority(c.TLS) && cert.Expires.After(c.Last) {
				continue // nothing shows that it is the broker's
			}
			// Brokers can share a certificate.
			p := party{name: cert.Subject, text: "the certificate of " + owner + " expires on " + cert.Expires.Format(time.DateOnly)}
			v := t.hit(p, cert.Subject, model.Seen{At: c.First}, 1)
			if tls.Side(side) == tls.Server {
				v.at(c.Broker.String(), finding.Subject{})
			} else {
				v.subject.Host = host
			}
			v.max = max(v.max, c.Last.Sub(cert.Expires))
		}
	}}
}

func explainCertificate(_ *inquiry, f *entry, c *evidence) {
	if c.max > 0 { // the time since its end
		f.Text = strings.Replace(f.Text, " expires on ", " expired on ", 1)
	}
}

package connect

import (
	"cmp"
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

// renewalDays is how long before its end a certificate should be replaced.
const renewalDays = 30

var CertificateExpires = &check.Rule{
	Name:     "certificate-expires",
	Title:    "A certificate expires soon",
	Severity: check.Warning,
	Cause:    "certificate-expired",
	Needs:    check.Certificates,
	Role:     check.RoleTimeless,
	Doc: check.Doc("A certificate ends within %v days. With TLS 1.3, certificates are only visible with `--keylog`.",
		renewalDays),
	Find: findVisitedCertificates,
	Count: &check.Counter{
		Text: "the certificate of {who}", Why: "Its subject is {what}", Start: watchCertificateExpires,
	},
}

func watchCertificateExpires(_ *check.Pass, t *check.Tally) check.Watcher {
	return check.Watcher{Ended: func(c *capture.Conn) {
		if !c.MayHideKafka() {
			return // it has no TLS, or is for another protocol
		}
		host, node := c.Client.Addr().String(), c.Broker.String()
		subjects := [...]finding.Subject{tls.Client: {Host: host}, tls.Server: {Node: node}}
		for side, owner := range []string{tls.Client: "the client at " + host, tls.Server: "the broker at " + node} {
			cert := c.TLS.Certificates[side]
			if cert == nil || !isDue(cert.Expires, c.Last) {
				continue // it is encrypted, or has time
			}
			if tls.Side(side) == tls.Server && hasUnknownAuthority(c.TLS) && cert.Expires.After(c.Last) {
				continue // nothing shows that it is the broker's
			}
			verb := " expires on "
			if c.Last.After(cert.Expires) {
				verb = " expired on "
			}
			p := check.Party{Name: owner + verb + cert.Expires.Format(time.DateOnly)}
			t.Hit(p, cert.Subject, model.Seen{At: c.First}, 1).Subject = subjects[side]
		}
	}}
}

func isDue(expires, now time.Time) bool { return !expires.After(now.AddDate(0, 0, renewalDays)) }

// findVisitedCertificates adds the expiring certificates in the handshakes of kscope itself.
func findVisitedCertificates(q *check.Pass) {
	reached := lists.Where(signs.Brokers.Of(q), func(n *model.Node) bool { return n.Visit.Err == nil })
	var own *traffic.Certificate
	for _, n := range reached {
		addCertificate(q, n.Visit.Handshake.Broker, "of "+words.NodeName(n), n.Visit.Addr)
		own = cmp.Or(own, n.Visit.Handshake.Own)
	}
	addCertificate(q, own, "that kscope presents", "")
}

func addCertificate(q *check.Pass, c *traffic.Certificate, owner, node string) {
	if c == nil || !isDue(c.Expires, q.Now) {
		return // there is none, or it has time
	}
	end := "expired"
	if left := c.Expires.Sub(q.Now); left > 0 {
		end = "expires in " + words.Duration(left) + ","
	}
	f := q.Report(signs.Present(q), nil, "the certificate %s %s on %s", owner, end, c.Expires.Format(time.DateOnly)).On(node)
	f.Say("The first one of its chain to end is %s, issued by %s", words.Quoted(c.Subject), words.Quoted(c.Issuer))
}

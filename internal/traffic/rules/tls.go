package rules

import (
	"fmt"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/tls"
)

// tlsFailed looks for connections on which client and broker do not agree on TLS.
func tlsFailed(_ *Report, t *tally) watcher {
	return watcher{ended: func(c *capture.Conn) {
		who := accusation{fmt.Sprintf("%s to %s", c.Client.Addr(), c.Broker), ""}
		switch {
		case c.NeedsTLS:
			t.hit(who, "the broker uses TLS, but not the client", 0, c.First)
		case c.MayHideKafka() && c.TLS.Failure() != nil:
			t.hit(who, c.TLS.Failure().Error(), 0, c.First)
		}
	}}
}

// soon is how long before its end a certificate should be replaced.
const soon = 30 * 24 * time.Hour

func certificateExpires(_ *Report, t *tally) watcher {
	return watcher{ended: func(c *capture.Conn) {
		if !c.MayHideKafka() {
			return
		}
		for side, who := range []string{tls.Client: "the client at " + c.Client.Addr().String(), tls.Server: "broker " + c.Broker.String()} {
			if cert := c.TLS.Certificates[side]; cert != nil && cert.Expires.Before(c.Last.Add(soon)) {
				t.hit(accusation{who, ""}, cert.Subject+" on "+cert.Expires.Format(time.DateOnly), 0, c.First)
			}
		}
	}}
}

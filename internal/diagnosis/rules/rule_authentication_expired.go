package rules

import (
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/bounded"
	"github.com/kscope/kscope/internal/traffic"
)

var authenticationExpired = &rule{
	name:     "authentication-expired",
	severity: warning,
	cause:    "reauthentication",
	needs:    traffic.Messages,
	doc:      doc("A request follows the end of its SASL session, or a broker closes the connection of a client that cannot authenticate again."),
	count:    &counter{text: "{who} sent {requests} after its authentication had expired", start: watchAuthenticationExpired},
}

// watchAuthenticationExpired compares requests with the lifetime of their session. Version 0 of
// SaslAuthenticate does not have it, but a broker closes a connection at once for no other reason
// than a request that it cannot parse.
func watchAuthenticationExpired(_ *Report, t *tally) watcher {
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

// slack is how much later than the end of its session a request may begin. Clocks of a
// capture and a broker are not the same.
const slack = time.Second

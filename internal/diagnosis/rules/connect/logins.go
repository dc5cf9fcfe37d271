package connect

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var caseLoginDiffers = &check.Case{
	Cause: "broker-differs",
	When:  check.Doc("Other brokers accept the same login at that time."),
}

// sameLogin is the time in which a client that starts logs in at all of its brokers.
const sameLogin = 2 * time.Second

// logins are the logins of a client with one mechanism.
type logins struct {
	accepted, rejected login    // the last ones
	meanwhile          []string // the brokers that have accepted one between or next to rejected ones
}

// loginBook has the logins of up to MaxCases clients, and then begins again.
type loginBook map[check.Party]*logins

func (b loginBook) of(e *check.Observation) *logins {
	key := check.Party{Client: e.Sender, Text: e.Exchange.Conn.SASL.Mechanism}
	if b[key] == nil && len(b) == check.MaxCases {
		clear(b)
	}
	if b[key] == nil {
		b[key] = &logins{}
	}
	return b[key]
}

type login struct {
	at           time.Time
	broker, user string
}

func loginOf(e *check.Observation) login { return login{e.At, e.BrokerAddr, e.Exchange.Conn.SASL.User} }

func (l *logins) accept(e *check.Observation) {
	l.accepted = loginOf(e)
	if e.At.Sub(l.rejected.at) < sameLogin {
		l.compare()
	}
}

func (l *logins) reject(e *check.Observation) {
	isBetween := !l.rejected.at.IsZero() && l.accepted.at.After(l.rejected.at)
	l.rejected = loginOf(e)
	if isBetween || e.At.Sub(l.accepted.at) < sameLogin {
		l.compare()
	}
}

func (l *logins) compare() {
	isSame := l.rejected.user == "" || l.rejected.user == l.accepted.user // a refused mechanism has no user
	if isSame && len(l.meanwhile) < check.MaxNodes {
		l.meanwhile = lists.AppendNew(l.meanwhile, l.accepted.broker)
	}
}

// contrast blames the brokers that reject the logins, if only others have accepted them.
func (l *logins) contrast(f *check.Draft, rejecting []string) {
	rejects := func(broker string) bool { return slices.Contains(rejecting, broker) }
	if l.meanwhile == nil || slices.ContainsFunc(l.meanwhile, rejects) {
		return // the client can be at fault
	}
	f.Is(caseLoginDiffers)
	f.Say("At that time, the client logged in the same way at %s, so %s differs from the other brokers",
		words.Some(l.meanwhile), check.SomeOfMany(rejecting))
}

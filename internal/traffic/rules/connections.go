package rules

import (
	"net/netip"
	"strconv"
	"time"

	"github.com/kscope/kscope/exchange"
)

// authenticationRejected reports each connection once.
func authenticationRejected(_ *Report, t *tally) watcher {
	known := memory[int, bool]{}
	return watcher{exchange: func(e *event) {
		a := e.exchange.Conn.SASL
		if a == nil || a.State != exchange.Rejected || known[e.Conn] {
			return
		}
		known.set(e.Conn, true)
		who := e.client
		if a.User != "" {
			who = "user " + a.User + " of " + who
		}
		e.hit(t, who, a.Error)
	}}
}

// slack is how much later than the end of its session a request may begin. Clocks of a
// capture and a broker are not the same.
const slack = time.Second

func authenticationExpired(_ *Report, t *tally) watcher {
	until := memory[int, time.Time]{}
	return watcher{exchange: func(e *event) {
		a := e.exchange.Conn.SASL
		if a == nil || a.Lifetime == 0 || a.State != exchange.Accepted {
			return
		}
		if e.API == "SaslAuthenticate" {
			until.set(e.Conn, e.exchange.Response.Last.Add(a.Lifetime))
		}
		if end, ok := until[e.Conn]; ok && e.API != "SaslHandshake" && e.At.After(end.Add(slack)) {
			e.hit(t, e.client, "")
		}
	}}
}

// unmatchedResponse looks for responses without a request on connections of which nothing is
// missing.
func unmatchedResponse(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		if c := e.exchange.Conn; e.exchange.Request.Frame == nil && c.Complete && c.Skipped == 0 {
			e.hit(t, "broker "+e.Broker, e.ClientAddr)
		}
	}}
}

// isLocal reports whether a host is the machine itself.
func isLocal(host string) bool {
	a, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && a.IsLoopback()
}

// addresses calls add for each address that the client learned from a response.
func (e *event) addresses(add func(host string, port int)) {
	m := e.Message(true)
	for i := range m.Addresses {
		if a := &m.Addresses[i]; len(a.Host) > 0 {
			add(string(a.Host), int(a.Port))
		}
	}
}

func localAddress(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		if isLocal(e.Host) || isLocal(e.exchange.Conn.Broker.Addr().String()) {
			return
		}
		e.addresses(func(host string, port int) {
			if isLocal(host) {
				e.hit(t, e.client, host+":"+strconv.Itoa(port))
			}
		})
	}}
}

// unreachableAddress remembers which exchange told a client an address. Names cannot be
// compared with the addresses in packets, so their port must do.
func unreachableAddress(_ *Report, t *tally) watcher {
	type target struct {
		client, host string
		port         int
	}
	type source struct {
		who, address string
		number       int
		at           time.Time
	}
	learned := memory[target, source]{}
	return watcher{
		exchange: func(e *event) {
			e.addresses(func(host string, port int) {
				s := source{e.client, host + ":" + strconv.Itoa(port), e.Number, e.At}
				if _, err := netip.ParseAddr(host); err != nil {
					host = ""
				}
				if key := (target{e.Host, host, port}); learned[key].number == 0 {
					learned.set(key, s)
				}
			})
		},
		refused: func(client, server netip.AddrPort) {
			host, port := client.Addr().String(), int(server.Port())
			s, ok := learned[target{host, server.Addr().String(), port}]
			if !ok {
				s, ok = learned[target{host, "", port}]
			}
			if ok {
				t.hit(accusation{s.who, ""}, s.address, s.number, s.at)
			}
		},
	}
}

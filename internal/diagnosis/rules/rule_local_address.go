package rules

import (
	"net"
	"net/netip"
	"strconv"

	"github.com/kscope/kscope/internal/traffic"
)

var localAddress = &rule{
	name:     "local-address",
	severity: failure,
	cause:    "advertised-listener",
	needs:    traffic.Messages,
	doc:      doc("A client on another machine learns a loopback address."),
	count:    &counter{text: "{who} learned the address {what}, which is its own machine", start: watchLocalAddress, finish: worksAnyway},
}

func watchLocalAddress(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		m, c := e.Message(true), e.Exchange.Conn
		if len(m.Addresses) == 0 || c.Client.Addr().IsLoopback() || c.Broker.Addr().IsLoopback() {
			return
		}
		for _, a := range m.Addresses {
			if host := string(a.Host); isLocal(host) {
				e.hit(t, net.JoinHostPort(host, strconv.Itoa(int(a.Port))))
			}
		}
	}}
}

// isLocal reports whether a host is the machine itself.
func isLocal(host string) bool {
	a, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && a.IsLoopback()
}

// worksAnyway lowers the severity if the client has reached leaders or coordinators, as one outside
// of a container does through its published ports.
func worksAnyway(f *entry, c *evidence) {
	if c.client.Work.Count > 0 {
		f.Severity = notice
		f.say("It reaches brokers all the same, as through the published ports of a container")
	}
}

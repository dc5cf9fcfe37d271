package proxy

import (
	"cmp"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kscope/kscope/client"
)

// OpenAny listens for clients that bootstrap. It forwards each to the first of the brokers that
// accepts the connection. The listener is not that of any broker, so its address replaces none
// in responses. With one broker, OpenAny is Open.
func (p *Proxy) OpenAny(brokers []string) (net.Addr, error) {
	if len(brokers) == 1 {
		return p.Open(brokers[0])
	}
	return p.open(&route{Route: Route{Broker: strings.Join(brokers, " or ")}, choice: &choice{brokers: slices.Clone(brokers)}})
}

// choice is a list of brokers of which any will do.
type choice struct {
	brokers []string
	working atomic.Int64 // index of the one that accepted the last connection
}

// choiceTimeout bounds the wait for a broker if others remain, since clients give up after about
// ten seconds.
const choiceTimeout = 3 * time.Second

// dial connects to the broker of a route.
func (p *Proxy) dial(r *route) (net.Conn, error) {
	if r.choice == nil {
		return client.Open(p.ctx, r.dial, p.settings(r.Broker))
	}
	all, start := r.choice.brokers, int(r.choice.working.Load())
	first := error(nil)
	for n := range all {
		i := (start + n) % len(all)
		cfg := p.settings(all[i])
		if n < len(all)-1 {
			cfg.ConnectTimeout = min(cmp.Or(cfg.ConnectTimeout, choiceTimeout), choiceTimeout)
			cfg.Timeout = min(cmp.Or(cfg.Timeout, choiceTimeout), choiceTimeout)
		}
		conn, err := client.Open(p.ctx, all[i], cfg)
		if err == nil {
			r.choice.working.Store(int64(i))
			return conn, nil
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

package proxy

import (
	"fmt"
	"net"
	"time"

	"github.com/kscope/kscope/internal/base/pace"
)

// Refuse closes the listeners, so that new connections are refused as by brokers that are down, and opens them again
// after a time. Existing connections stay. It does not wait.
func (p *Proxy) Refuse(d time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.routes {
		if !p.closed && p.closers[r.Listener] { // routes can share a listener
			delete(p.closers, r.Listener)
			r.Listener.Close()
			p.running.Go(func() { p.reopen(r, d) })
		}
	}
}

// reopen serves a route again after a time. If another program has taken its port, it waits for that.
func (p *Proxy) reopen(r *route, after time.Duration) {
	for pace.Wait(p.ctx, after); p.ctx.Err() == nil; pace.Wait(p.ctx, time.Second) {
		l, err := net.Listen("tcp", r.Route.Addr.String())
		if err != nil {
			p.fail(fmt.Errorf("listen again for clients of %s: %w", r.Broker, err))
			continue
		}
		if !p.track(l) {
			l.Close()
			return
		}
		p.mu.Lock()
		r.Listener = l
		p.mu.Unlock()
		p.accept(r, l)
		return
	}
}

package brokers

import (
	"sync"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/traffic"
)

// outlet passes exchanges and visits to the feed, with the times of the cluster's clock. It holds them back until the clock
// skew is known. It is safe for concurrent use.
type outlet struct {
	feed *traffic.Feed // if feed is nil, the outlet never opens

	mu     sync.Mutex
	isOpen bool
	skew   time.Duration // the time by which the local clock is behind
	held   []func()
	closed []*capture.Conn
}

// open sets the skew, unless it is set.
func (o *outlet) open(skew time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.isOpen || o.feed == nil {
		return
	}
	o.isOpen, o.skew = true, skew
	o.feed.SetSkew(skew)
	for _, pass := range o.held {
		pass()
	}
	o.held = nil
}

func (o *outlet) whenOpen(pass func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.isOpen {
		pass()
	} else if o.feed != nil {
		o.held = append(o.held, pass)
	}
}

func (o *outlet) exchange(x *capture.Exchange) {
	o.whenOpen(func() {
		for _, t := range []*time.Time{&x.Request.First, &x.Request.Last, &x.Response.First, &x.Response.Last} {
			*t = t.Add(o.skew)
		}
		o.feed.Exchange(x)
	})
}

func (o *outlet) visit(v traffic.Visit) {
	now := time.Now()
	o.whenOpen(func() {
		v.At = now.Add(o.skew)
		o.feed.Visit(v)
	})
}

// retire notes a closed connection. Its last exchanges can still follow in this poll.
func (o *outlet) retire(c *capture.Conn) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.closed = append(o.closed, c)
}

// forgetRetired lets the feed release the closed connections.
func (o *outlet) forgetRetired() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, c := range o.closed {
		o.feed.Forget(c)
	}
	o.closed = nil
}

package client

import (
	"context"
	"time"

	"github.com/kscope/kscope/exchange"
)

// WaitWhileBytesArrive makes the timeout begin again whenever a few kilobytes have arrived, so that a large response can take
// longer on a slow link.
func (c *Conn) WaitWhileBytesArrive() { c.bulk.progress = c.extend }

// ExchangeAll is like Exchange for several requests, which it sends without waiting for the responses to the earlier ones.
// A broker handles them in their order. With an error, it returns the exchanges before the one that has failed.
func (c *Conn) ExchangeAll(ctx context.Context, requests [][]byte) (all []*exchange.Exchange, _ error) {
	// A broker does not read while its response waits. If the requests fit the buffers of the sockets, writes do not wait for it.
	const window = 32 << 10
	if len(requests) == 1 {
		x, err := c.Exchange(ctx, requests[0])
		if err != nil {
			return nil, err
		}
		return append(all, x), nil
	}
	if c.session.isDue(time.Now()) {
		if err := c.Reauthenticate(ctx); err != nil {
			return nil, err
		}
	}
	for answered, pending := 0, 0; answered < len(requests); answered++ {
		for _, request := range requests[len(all):] {
			if pending > 0 && pending+len(request) > window {
				break
			}
			x := c.open(request)
			if err := c.run(ctx, Send, func() (Step, error) { return Send, c.send(&x.Request) }); err != nil {
				return all[:answered], err
			}
			all, pending = append(all, x), pending+len(request)
		}
		x := all[answered]
		response, err := c.Receive(ctx, x.Request.Frame)
		if err != nil {
			return all[:answered], err
		}
		x.Response, x.Outcome, pending = response, exchange.Answered, pending-len(x.Request.Frame)
	}
	return all, nil
}

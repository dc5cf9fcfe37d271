package client

import (
	"context"
	"iter"
	"time"

	"github.com/kscope/kscope/exchange"
)

// WaitWhileBytesArrive makes the timeout begin again whenever a few kilobytes have arrived, so that a large response can take
// longer on a slow link.
func (c *Conn) WaitWhileBytesArrive() { c.bulk.progress = c.extend }

// ExpectThrottle lets the timeout begin after the throttle time of a response, for which the broker reads no request (KIP-219).
func (c *Conn) ExpectThrottle(d time.Duration) { c.throttled = time.Now().Add(d) }

// ExchangeAll is like Exchange for several requests, which it sends without waiting for the responses to the earlier ones.
// A broker handles them in their order. An error is the last value. If the caller stops before the end, the connection is closed.
func (c *Conn) ExchangeAll(ctx context.Context, requests [][]byte) iter.Seq2[*exchange.Exchange, error] {
	return func(yield func(*exchange.Exchange, error) bool) {
		if len(requests) == 1 {
			yield(c.Exchange(ctx, requests[0]))
			return
		}
		err := c.run(ctx, Send, func() (Step, error) { return Send, nil }) // the writer needs a usable connection and its deadline
		if err == nil && c.session.isDue(time.Now()) {
			err = c.Reauthenticate(ctx)
		}
		if err != nil {
			yield(nil, err)
			return
		}
		sent := c.sendAll(requests)
		for i, request := range requests {
			response, err := c.Receive(ctx, request)
			if err != nil {
				c.abandon(sent)
				yield(nil, err)
				return
			}
			x := <-sent
			x.Response, x.Outcome = response, exchange.Answered
			if goOn := yield(x, nil); !goOn && i+1 < len(requests) {
				c.abandon(sent)
				return
			}
		}
	}
}

// sendAll writes beside the reading, because a broker does not read while its response waits. The channel gets an exchange
// for each request. After a failed write, the responses show what is lost.
func (c *Conn) sendAll(requests [][]byte) <-chan *exchange.Exchange {
	sent := make(chan *exchange.Exchange, len(requests))
	go func() {
		defer close(sent)
		var err error
		for _, request := range requests {
			x := c.open(request)
			if err == nil {
				err = c.send(&x.Request)
			}
			sent <- x
		}
	}()
	return sent
}

// abandon closes a connection with pending requests, and waits for its writer.
func (c *Conn) abandon(sent <-chan *exchange.Exchange) {
	_ = c.net.SetDeadline(time.Now()) // TLS would wait to send its alert
	_ = c.Close()
	for range sent {
		continue
	}
}

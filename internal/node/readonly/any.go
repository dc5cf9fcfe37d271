package readonly

import (
	"context"
	"errors"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/message"
)

// headStart is the time after which a node that does not respond no longer holds up the next one.
const headStart = 2 * time.Second

// DialAny is Dial for the first of some addresses that responds. If none does, it returns the error of the last address.
func DialAny(ctx context.Context, c *message.Codec, addrs []string, cfg client.Config) (*Conn, error) {
	return dialAny(ctx, addrs, headStart, func(ctx context.Context, addr string) (*Conn, error) { return Dial(ctx, c, addr, cfg) })
}

func dialAny(ctx context.Context, addrs []string, lead time.Duration, dial func(context.Context, string) (*Conn, error)) (*Conn, error) {
	type attempt struct {
		index int
		conn  *Conn
		err   error
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var first *Conn
	results, err := make(chan attempt), errors.New("there is no address")
	for next, open, failed := 0, 0, -1; ; {
		var due <-chan time.Time
		// An address that has not been tried in time must not get the blame.
		if next < len(addrs) && (ctx.Err() == nil || next == 0) {
			go func(index int) {
				conn, err := dial(ctx, addrs[index])
				results <- attempt{index, conn, err}
			}(next)
			next, open, due = next+1, open+1, time.After(lead)
		}
		if open == 0 {
			break
		}
		select {
		case <-due:
		case a := <-results:
			open--
			switch {
			case a.err == nil && first == nil:
				first = a.conn
				cancel()
			case a.err == nil:
				a.conn.Close()
			case a.index > failed:
				failed, err = a.index, a.err
			}
		}
	}
	if first != nil {
		return first, nil
	}
	return nil, err
}

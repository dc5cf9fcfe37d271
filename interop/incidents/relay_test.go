package incidents_test

import (
	"bytes"
	"io"
	"net"
	"sync/atomic"
	"time"
)

const (
	// forgetAfter is the time without traffic after which a relay discards all of a connection.
	forgetAfter = 7 * time.Second
	// loseResponse in a value makes a relay discard the responses of the connection, unless it
	// has done so for the last such request.
	loseResponse = "lose the response"
)

// relay is a load balancer with faults in front of a broker.
type relay struct {
	net.Listener
	marked atomic.Int64 // requests with loseResponse
}

func (r *relay) serve(addr string) {
	for {
		c, err := r.Accept()
		if err != nil {
			return
		}
		go r.pass(c, addr)
	}
}

func (r *relay) pass(c net.Conn, addr string) {
	defer c.Close()
	broker, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	defer broker.Close()
	var mute atomic.Bool
	go func() {
		defer c.Close()
		_, _ = io.Copy(writerFunc(func(b []byte) (int, error) {
			if mute.Load() {
				return len(b), nil
			}
			return c.Write(b)
		}), broker)
	}()
	last, forgotten := time.Now(), false
	_, _ = io.Copy(writerFunc(func(b []byte) (int, error) {
		if forgotten = forgotten || time.Since(last) > forgetAfter; forgotten {
			return len(b), nil
		}
		if last = time.Now(); bytes.Contains(b, []byte(loseResponse)) && r.marked.Add(1)%2 == 1 {
			mute.Store(true)
		}
		return broker.Write(b)
	}), c)
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

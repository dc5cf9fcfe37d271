package main

import (
	"encoding/hex"
	"net"
	"sync"
	"time"

	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/message"
)

// exchange is a line of a recording. The frames are in hex.
type exchange struct {
	Time      time.Time `json:"time"`
	Responded time.Time `json:"responded,omitzero"`
	Request   string    `json:"request"`
	Response  string    `json:"response,omitempty"`
}

// relay passes connections on to a node, and keeps their exchanges.
type relay struct {
	open sync.WaitGroup // connections

	mu        sync.Mutex
	exchanges []*exchange
}

// serve accepts connections until the listener is closed.
func (r *relay) serve(l net.Listener, node string) {
	for {
		client, err := l.Accept()
		if err != nil {
			return
		}
		r.open.Go(func() { r.pass(client, node) })
	}
}

func (r *relay) pass(client net.Conn, addr string) {
	defer client.Close()
	node, err := net.Dial("tcp", addr)
	if err != nil {
		return // the client tries again
	}
	var waiting []*exchange // a node responds in the order of the requests
	r.open.Go(func() {
		r.copyFrames(client, node, func(response string) {
			waiting[0].Responded = time.Now().UTC()
			waiting[0].Response = response
			waiting = waiting[1:]
		})
	})
	r.copyFrames(node, client, func(request string) {
		x := &exchange{Time: time.Now().UTC(), Request: request}
		waiting = append(waiting, x)
		r.exchanges = append(r.exchanges, x)
	})
}

// copyFrames copies frames until one side fails, and closes dst. It calls keep with the lock held.
func (r *relay) copyFrames(dst, src net.Conn, keep func(digits string)) {
	defer dst.Close()
	frames := frame.NewReader(src, message.MaxFrame)
	for {
		data, err := frames.Next()
		if err != nil {
			return
		}
		r.mu.Lock()
		keep(hex.EncodeToString(data))
		r.mu.Unlock()
		if _, err := dst.Write(data); err != nil {
			return
		}
	}
}

// take waits until all connections are closed, and returns the exchanges since the last call.
func (r *relay) take() []*exchange {
	r.open.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	all := r.exchanges
	r.exchanges = nil
	return all
}

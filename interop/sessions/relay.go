package main

import (
	"encoding/hex"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/message"
)

// exchange is a line of a recording. The frames are in hex.
type exchange struct {
	Time      time.Time `json:"time"`
	Responded time.Time `json:"responded,omitzero"`
	Node      int       `json:"node,omitempty"` // the id of the receiver, if there are several
	Request   string    `json:"request"`
	Response  string    `json:"response,omitempty"`
}

// relay passes connections on to nodes, and keeps their exchanges.
type relay struct {
	open sync.WaitGroup // connections

	mu        sync.Mutex
	exchanges []*exchange
	isCut     func(*exchange) bool // selects the exchanges whose connections break; may be nil
}

// serve accepts connections for the node with an id until the listener is closed.
func (r *relay) serve(l net.Listener, node string, id int) {
	for {
		client, err := l.Accept()
		if err != nil {
			return
		}
		r.open.Go(func() { r.pass(client, node, id) })
	}
}

func (r *relay) pass(client net.Conn, addr string, id int) {
	defer client.Close()
	node, err := net.Dial("tcp", addr)
	if err != nil {
		return // the client tries again
	}
	var waiting []*exchange // a node responds in the order of the requests
	r.open.Go(func() {
		r.copyFrames(client, node, func(response string) bool {
			if !r.passes(waiting[0]) {
				return false
			}
			waiting[0].Responded = time.Now().UTC()
			waiting[0].Response = response
			waiting = waiting[1:]
			return true
		})
	})
	r.copyFrames(node, client, func(request string) bool {
		x := &exchange{Time: time.Now().UTC(), Node: id, Request: request}
		if !r.passes(x) {
			return false
		}
		waiting = append(waiting, x)
		r.exchanges = append(r.exchanges, x)
		return true
	})
}

func (r *relay) passes(x *exchange) bool { return r.isCut == nil || !r.isCut(x) }

// copyFrames copies frames until one side fails or keep returns false, and closes dst. It calls keep with the lock held.
func (r *relay) copyFrames(dst, src net.Conn, keep func(digits string) bool) {
	defer dst.Close()
	frames := frame.NewReader(src, message.MaxFrame)
	for {
		data, err := frames.Next()
		if err != nil {
			return
		}
		r.mu.Lock()
		isKept := keep(hex.EncodeToString(data))
		r.mu.Unlock()
		if !isKept {
			return
		}
		if _, err := dst.Write(data); err != nil {
			return
		}
	}
}

// cut breaks the connections of the exchanges that isCut selects from now on. nil selects none.
func (r *relay) cut(isCut func(*exchange) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isCut = isCut
}

// count returns the number of exchanges that have a response and meet a condition.
func (r *relay) count(meets func(*exchange) bool) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(slices.DeleteFunc(slices.Clone(r.exchanges), func(x *exchange) bool { return x.Response == "" || !meets(x) }))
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

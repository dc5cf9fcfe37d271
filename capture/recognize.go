package capture

import (
	"bytes"
	"slices"

	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/message"
)

// A connection is Kafka's, and one of its sides the client, only when there is proof. Parts of
// responses and the messages of other protocols can look like requests, so frames that leave a doubt
// wait as candidates until a response or another request confirms them.

// grade is how sure it is that a frame is a request.
type grade uint8

const (
	unlikely grade = iota
	possible       // only its head and its place fit
	likely         // its fields fit too, but it has no client id or is truncated
	certain
)

// candidate is a frame that may be a request.
type candidate struct {
	exchange.Message
	head  message.RequestHead
	grade grade
}

// Limits on the candidates of a stream.
const (
	maxCandidates = 16
	maxCandidate  = 64 << 10 // bytes; longer frames are confirmed by their length
	maxGraded     = 1 << 20  // bytes of a frame that are read for its grade
)

// recognize looks at a chunk of a connection whose protocol is unknown. It reports whether the
// chunk can contain frames.
func (c *conn) recognize(s side, b []byte) bool {
	t := &c.streams[s]
	first := t.look == unseen
	if first {
		t.look = lookOf(b)
	}
	if c.confirms(s, b) {
		return true
	}
	if c.flow.ends[s].accepts {
		if t.solid && len(b) >= 2*frame.SizeLen && len(c.streams[s.other()].candidates) > 0 {
			c.state = foreign // the server's first bytes are no response
		}
		t.Lose() // unless the first request was not captured
		c.doubtful = true
		return false
	}
	if !t.solid || !first {
		return true
	}
	switch a := c.assembler; { // these are the client's first bytes
	case exchange.IsToken(b), named(b) && a.request(b):
		c.accept(s)
	case !a.request(b):
		c.state = foreign
	}
	return c.state != foreign
}

// confirms reports whether a chunk is the response to a candidate of the other side, and accepts the
// connection if it is.
func (c *conn) confirms(s side, b []byte) bool {
	t, candidates := &c.streams[s], c.streams[s.other()].candidates
	size := t.size
	t.size = nil
	if len(candidates) == 0 {
		return false
	}
	isAlert := t.solid && isPartOfAlert(b)
	if len(b) == frame.SizeLen && !isAlert { // some servers write it separately
		t.size = bytes.Clone(b)
		return false
	}
	if size != nil {
		b = append(size, b[:min(len(b), maxProbe)]...)
	}
	id, ok := correlation(b)
	ok = ok && slices.ContainsFunc(candidates, func(x candidate) bool {
		return x.head.CorrelationID == id && c.assembler.answers(x.head, b)
	})
	if !ok && !isAlert && !(t.solid && tls.IsAlert(b)) {
		return false
	}
	c.accept(s.other())
	t.first = t.now
	t.Add(size)
	return true
}

// alertLen is the length of an alert of TLS without encryption.
const alertLen = 7

// isPartOfAlert reports whether b is only the beginning of such an alert. A client that takes the first four bytes for a
// size reads no more, so the calls of its program do not show the rest.
func isPartOfAlert(b []byte) bool {
	if len(b) < frame.SizeLen || len(b) >= alertLen {
		return false
	}
	whole := [alertLen]byte{4: 2} // the length of the body
	copy(whole[:], b)
	return tls.IsAlert(whole[:])
}

// grade rates a frame that no earlier request of its side leads to.
func (c *conn) grade(s side, m *exchange.Message) grade {
	t, a := &c.streams[s], c.assembler
	aligned := t.aligned
	t.aligned = false
	switch {
	case t.solid && exchange.IsToken(m.Frame):
		return certain
	case len(m.Frame) < headLen && !t.solid || !a.request(m.Frame):
		return unlikely
	case t.solid && named(m.Frame):
		return certain
	case !a.decodes(m.Frame[:min(len(m.Frame), maxGraded)], m.Size):
		if aligned || t.solid {
			return possible
		}
		return unlikely
	case t.solid || len(m.Frame) > maxCandidate || named(m.Frame) && len(m.Frame) >= min(m.Size, maxProbe):
		return certain
	}
	return likely
}

// consider processes a frame of a connection whose protocol is unknown.
func (c *conn) consider(s side, m exchange.Message) {
	t, server := &c.streams[s], &c.flow.ends[s.other()]
	x := candidate{Message: m, grade: c.grade(s, &m)}
	x.head, _ = message.Head(m.Frame, message.Frame)
	switch {
	case x.grade == unlikely && t.solid:
		c.state = foreign
	case x.grade == unlikely:
		t.Lose()
	case x.grade == certain, x.grade == likely && (server.accepts || x.follows(t.candidates)),
		t.solid && c.assembler.isBroker(server.addr):
		c.accept(s)
		t.solid = true
		c.request(&m)
	default:
		x.Frame = bytes.Clone(m.Frame[:min(len(m.Frame), maxCandidate)])
		x.Missing += len(m.Frame) - len(x.Frame)
		t.candidates = append(t.candidates[max(len(t.candidates)+1-maxCandidates, 0):], x)
	}
}

// follows reports whether an earlier candidate is of the same type and has a lower correlation id.
// Responses differ in what would be their type, which is their correlation id.
func (x *candidate) follows(earlier []candidate) bool {
	return slices.ContainsFunc(earlier, func(e candidate) bool {
		step := x.head.CorrelationID - e.head.CorrelationID
		return e.grade == likely && e.head.APIKey == x.head.APIKey && e.head.Version == x.head.Version && step > 0 && step < 1<<16
	})
}

// lastChance decides about a connection that ends without a proof.
func (c *conn) lastChance() {
	client := c.guessClient()
	t, server := &c.streams[client], &c.flow.ends[client.other()]
	// Brokers close the connection if they cannot read a request.
	rejected := t.solid && server.sent == 0
	known := c.assembler.isBroker(server.addr)
	switch {
	case slices.ContainsFunc(t.candidates, func(x candidate) bool { return x.grade == likely || rejected || known }),
		t.solid && !t.Between() && known: // the first request is incomplete
		c.accept(client)
	}
}

// guessClient returns the side that has opened the connection, or most likely has.
func (c *conn) guessClient() side {
	ends := &c.flow.ends
	for s := range side(2) {
		if ends[s].accepts {
			return s.other()
		}
	}
	for s := range side(2) {
		if c.assembler.isBroker(ends[s].addr) {
			return s.other()
		}
	}
	if ends[0].addr.Port() > ends[1].addr.Port() { // systems give high ports to clients
		return 0
	}
	return 1
}

package traffic

import (
	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/exchange"
)

// relay passes the results of the assembler to another goroutine, which decodes them and calls the
// sinks, in the same order. Its methods belong to the goroutine that holds Feed.mu.
//
// The assembler reuses its memory and keeps changing its connections, so a batch has copies of both.
type relay struct {
	feed    *Feed
	current *batch
	spare   []*batch
	full    chan *batch
	done    chan *batch
	calls   chan func() // that the other goroutine needs while this one stands still
	away    int         // batches that it has

	mirrors map[int]*mirror // by number; used only while a batch is handled
}

// A batch fits into the cache of a processor, and takes much longer than to wake one.
const (
	batchItems = 256
	batchBytes = 128 << 10
	batches    = 4
)

type batch struct {
	items  []item
	frames []byte
}

// item is an exchange, the end of a connection, or a failed attempt to open one.
type item struct {
	exchange capture.Exchange // its Number is 0 for the others
	conn     capture.Conn     // its Number is 0 for an attempt
	sasl     exchange.Authentication
	attempt  *capture.Attempt
	weight   int64
}

// mirror is a connection as sinks see it. Its address stays the same, because they use it as a key.
type mirror struct {
	capture.Conn
	sasl exchange.Authentication
}

func newRelay(f *Feed) *relay {
	r := &relay{feed: f, full: make(chan *batch, batches), done: make(chan *batch, batches), calls: make(chan func()), mirrors: map[int]*mirror{}}
	r.current = &batch{}
	for range batches - 1 {
		r.spare = append(r.spare, &batch{})
	}
	go func() {
		for b := range r.full {
			r.handle(b, true)
			r.done <- b
		}
	}()
	return r
}

// add appends an item with the state of a connection, which may be nil.
func (r *relay) add(c *capture.Conn) *item {
	if len(r.current.items) == batchItems {
		r.send()
	}
	r.current.items = append(r.current.items, item{})
	it := &r.current.items[len(r.current.items)-1]
	if c == nil {
		return it
	}
	if it.conn = *c; c.SASL != nil {
		it.sasl = *c.SASL
	}
	if c.TLS != nil {
		facts := *c.TLS
		it.conn.TLS = &facts
	}
	return it
}

func (r *relay) exchange(x *capture.Exchange, weight int64) {
	size := len(x.Request.Frame) + len(x.Response.Frame)
	isLarge := size > batchBytes/2
	if !isLarge && len(r.current.frames)+size > batchBytes {
		r.send()
	}
	it := r.add(x.Conn)
	if it.exchange, it.weight = *x, weight; isLarge { // copying would take longer than decoding
		r.drain()
		return
	}
	it.exchange.Request.Frame, it.exchange.Response.Frame = r.keep(x.Request.Frame), r.keep(x.Response.Frame)
}

// keep copies a frame to the current batch.
func (r *relay) keep(frame []byte) []byte {
	if frame == nil {
		return nil
	}
	b := r.current
	if b.frames == nil {
		b.frames = make([]byte, 0, batchBytes)
	}
	b.frames = append(b.frames, frame...)
	return b.frames[len(b.frames)-len(frame) : len(b.frames) : len(b.frames)]
}

func (r *relay) ended(c *capture.Conn) { r.add(c) }

func (r *relay) refused(a capture.Attempt) { r.add(nil).attempt = &a }

// send passes the current batch on.
func (r *relay) send() {
	r.full <- r.current
	if r.away++; len(r.spare) == 0 {
		r.receive()
	}
	last := len(r.spare) - 1
	r.current, r.spare = r.spare[last], r.spare[:last]
}

// receive waits until a batch was handled.
func (r *relay) receive() {
	for {
		select {
		case b := <-r.done:
			r.away, r.spare = r.away-1, append(r.spare, b)
			return
		case call := <-r.calls:
			call()
		}
	}
}

// drain returns when the sinks have everything. The relay may be nil.
func (r *relay) drain() {
	if r == nil {
		return
	}
	for r.away > 0 {
		r.receive()
	}
	r.handle(r.current, false)
}

// close ends the other goroutine. The relay may be nil.
func (r *relay) close() {
	if r.drain(); r != nil {
		close(r.full)
	}
}

// handle passes the items of a batch to the feed, on the other goroutine or on this one.
func (r *relay) handle(b *batch, other bool) {
	f := r.feed
	if f.alone = nil; other {
		f.alone = r.alone
	}
	for i := range b.items {
		switch it := &b.items[i]; {
		case it.attempt != nil:
			f.refused(*it.attempt)
		case it.exchange.Number == 0:
			f.ended(r.mirror(it))
			delete(r.mirrors, it.conn.Number)
		default:
			it.exchange.Conn = r.mirror(it)
			f.decode(&it.exchange, it.weight)
		}
	}
	b.items, b.frames = b.items[:0], b.frames[:0]
}

// alone calls a function while the source is not being read.
func (r *relay) alone(do func()) {
	done := make(chan struct{})
	r.calls <- func() {
		do()
		close(done)
	}
	<-done
}

func (r *relay) mirror(it *item) *capture.Conn {
	m := r.mirrors[it.conn.Number]
	if m == nil {
		m = &mirror{}
		r.mirrors[it.conn.Number] = m
	}
	if m.Conn = it.conn; m.SASL != nil {
		m.sasl, m.SASL = it.sasl, &m.sasl
	}
	return &m.Conn
}

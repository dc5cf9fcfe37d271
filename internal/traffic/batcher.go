package traffic

import (
	"runtime"
	"slices"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/base/contain"
)

// batcher collects the results of the assembler in batches. Each one gets a goroutine, which skims it at
// once, and decodes it and calls the sinks when the one before has ended. The methods of a batcher belong
// to the goroutine that holds Feed.mu.
//
// The assembler reuses its memory and keeps changing its connections, so a batch has copies of both.
type batcher struct {
	feed    *Feed
	current *batch
	spare   []*batch
	last    chan struct{} // is closed when all batches that are away were handled
	done    chan *batch
	calls   chan func() // that the goroutine of a batch needs while this one stands still
	away    int         // batches with a goroutine

	links  map[*capture.Conn]*link
	recent [256]*link // by the number of the connection
}

// link is a connection of the assembler.
type link struct {
	of     *capture.Conn
	sent   state  // what its mirror will have after all items so far
	name   string // likewise
	mirror *mirror
}

// state is a copy of a connection that shares nothing with it.
type state struct {
	capture.Conn
	sasl exchange.Authentication
}

// mirror is a connection as sinks see it. Its address stays the same, because they use it as a key.
type mirror struct {
	state
	name string // see exchange.Exchange.Conn
}

func newBatcher(f *Feed) *batcher {
	r := &batcher{feed: f, last: make(chan struct{}), done: make(chan *batch, batches), calls: make(chan func()), links: map[*capture.Conn]*link{}}
	close(r.last)
	r.next()
	return r
}

// add appends an item with the state of a connection, which may be nil.
func (r *batcher) add(c *capture.Conn) *item {
	if len(r.current.items) == batchItems {
		r.send()
	}
	r.current.items = append(r.current.items, item{})
	it := &r.current.items[len(r.current.items)-1]
	if c == nil {
		return it
	}
	l := r.link(c)
	it.mirror, it.requests, l.sent.Requests = l.mirror, c.Requests, c.Requests
	// The facts of TLS count bytes, so they always change.
	if *c != l.sent.Conn || c.SASL != nil && *c.SASL != l.sent.sasl || c.TLS != nil {
		l.sent.Conn = *c
		if c.SASL != nil {
			l.sent.sasl = *c.SASL
		}
		changed := l.sent
		it.rare = (&rare{state: &changed})
		if c.TLS != nil {
			facts := *c.TLS
			changed.TLS = &facts
		}
	}
	return it
}

func (r *batcher) link(c *capture.Conn) *link {
	recent := &r.recent[uint8(c.Number)]
	if *recent == nil || (*recent).of != c {
		*recent = r.links[c]
		if *recent == nil {
			*recent = &link{of: c, mirror: &mirror{}}
			r.links[c] = *recent
		}
	}
	return *recent
}

func (r *batcher) exchange(x *capture.Exchange, weight int64) {
	size := len(x.Request.Frame) + len(x.Response.Frame)
	isLarge := size > batchBytes/4
	if !isLarge && len(r.current.frames)+size > batchBytes {
		r.send()
	}
	it := r.add(x.Conn)
	it.number, it.weight = x.Number, weight
	// The first exchange of a connection tells its mirror the name.
	l := r.link(x.Conn)
	isMirrored := it.rare == nil && l.name == x.Exchange.Conn
	l.name = x.Exchange.Conn
	if !isLarge && isMirrored && hasBriefs(&x.Exchange) {
		it.service = x.Service
		if r.feed.needs&Transport != 0 {
			r.current.transits = append(r.current.transits, x.Transit)
		}
		r.current.shorten(&it.request, &x.Request)
		r.current.shorten(&it.response, &x.Response)
		return
	}
	if it.rare == nil {
		it.rare = &rare{}
	}
	whole := *x
	it.rare.exchange = &whole
	if isLarge { // copying would take longer than decoding
		r.drain()
		return
	}
	r.current.frames = CopyFrames(r.current.frames, &whole.Exchange)
}

func (r *batcher) ended(c *capture.Conn) {
	r.add(c)
	r.forget(c)
}

func (r *batcher) forget(c *capture.Conn) {
	r.recent[uint8(c.Number)] = nil
	delete(r.links, c)
}

func (r *batcher) observed(v *capture.Interval) {
	it := r.add(v.Conn)
	if it.rare == nil {
		it.rare = &rare{}
	}
	b := r.current
	b.intervals = append(b.intervals, *v)
	it.rare.interval = &b.intervals[len(b.intervals)-1]
	if v.Conn.Number < 0 { // its end is not reported
		r.forget(v.Conn)
	}
}

func (r *batcher) refused(a capture.Attempt) { r.add(nil).rare = &rare{attempt: &a} }

func (r *batcher) control(c *pcap.Control) {
	const most = 1500 // bytes, so that a batch stays small
	copied := *c
	copied.Payload = slices.Clone(c.Payload[:min(len(c.Payload), most)])
	r.add(nil).rare = &rare{control: &copied}
}

// send passes the current batch to a new goroutine.
func (r *batcher) send() {
	b, before, ended := r.current, r.last, make(chan struct{})
	r.last = ended
	r.away++
	go func() {
		growStack()
		b.skim()
		<-before
		r.handle(b, true)
		r.done <- b
		close(ended) // last, so that the next batch gets this processor, whose cache has the state of the sinks
	}()
	// The new goroutine takes over this processor, whose cache has the batch, and the source goes on with
	// the next idle one. So all of them do the same work, however it is divided among the stages.
	runtime.Gosched()
	r.next()
}

// growStack gives a new goroutine the stack that sinks need. Otherwise it would be copied several times for each
// batch, with many frames on it.
//
//go:noinline
func growStack() {
	var room [12 << 10]byte
	runtime.KeepAlive(&room)
}

// next takes the batch that was handled last, probably by this processor.
func (r *batcher) next() {
	for r.away == batches || len(r.done) > 0 {
		r.receive()
	}
	if len(r.spare) == 0 {
		r.current = newBatch(r.feed)
		return
	}
	last := len(r.spare) - 1
	r.current, r.spare = r.spare[last], r.spare[:last]
}

// receive waits until a batch was handled.
func (r *batcher) receive() {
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

// drain returns when the sinks have everything. The batcher may be nil.
func (r *batcher) drain() {
	if r == nil {
		return
	}
	for r.away > 0 {
		r.receive()
	}
	r.current.skim()
	r.handle(r.current, false)
}

// handle passes the items of a batch to the feed, on its own goroutine or on this one.
func (r *batcher) handle(b *batch, other bool) {
	f := r.feed
	f.alone = nil
	if other {
		f.alone = r.alone
	}
	b.panics = f.panics
	if b.skimErr != nil { // decoding each exchange by itself shows the one with the panic
		f.contain(at(f.position(), b.skimErr))
		b.skimErr = nil
	}
	for items := range slices.Chunk(b.items, warmItems) {
		b.warm(items)
		for i := range items {
			b.pass(&items[i], f)
		}
	}
	f.release()
	b.items, b.frames, b.intervals = b.items[:0], b.frames[:0], b.intervals[:0]
	b.transits, b.passed = b.transits[:0], 0
}

// alone calls a function while the source is not being read.
func (r *batcher) alone(do func()) {
	done := make(chan error)
	r.calls <- func() { done <- new(contain.Guard).Do(do) }
	if err := <-done; err != nil {
		r.feed.contain(at(r.feed.position(), err))
	}
}

package traffic

import (
	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/exchange"
)

// The limits of a queue. Its events keep the memory of their largest exchanges.
const (
	queuedEvents     = 12       // fit into the first level of the cache for data
	queuedBytes      = 16 << 10 // of an exchange
	queuedPartitions = 1024     // likewise; a fetch session has many in few bytes
)

// queue has exchanges that are decoded, and wait for the sinks. The code of decoding and that of the sinks do not
// fit into the cache for instructions together, so each is faster for several small exchanges in a row.
type queue struct {
	events  []*Event // each has an Exchange and a reader of its own; empty if exchanges must not wait
	waiting int
}

func (f *Feed) makeQueue() {
	if f.needs&Bodies == 0 || f.options.Filter != nil || f.options.Conn != 0 {
		return // the last event of the queue could be left out; see Event.More
	}
	for range queuedEvents {
		f.queue.events = append(f.queue.events, &Event{Exchange: &capture.Exchange{}, decoded: f.rows.Twin()})
	}
}

// room returns the memory for the next exchange, or nil if that cannot wait. The Skimmer may be nil.
func (q *queue) room(size int, k *exchange.Skimmer) *capture.Exchange {
	if len(q.events) == 0 || size > queuedBytes || k == nil {
		return nil
	}
	if k.MayNameTopics() {
		return nil // the events before it would get these names too early
	}
	return q.events[q.waiting].Exchange
}

// enqueue decodes the exchange in the room of the queue, which is also next in a Skimmer.
func (f *Feed) enqueue(weight int64, k *exchange.Skimmer) {
	q := &f.queue
	e := q.events[q.waiting]
	if !f.read(e, e.Exchange, weight, k) {
		return
	}
	q.waiting++
	switch {
	case len(e.Partition) > queuedPartitions:
		f.release()
		q.close() // such exchanges gain nothing
	case q.waiting == len(q.events), e.decoded.LacksNames(): // see learnAhead
		f.release()
	}
}

// release delivers the events that wait.
func (f *Feed) release() {
	q := &f.queue
	for i, e := range q.events[:q.waiting] {
		e.More = i+1 < q.waiting && len(f.sinks) == 1 // other sinks can ask for the results so far
		f.event.Number = e.Number
		f.complete(e)
	}
	q.waiting = 0
}

// close frees the events, to which sinks can still point.
func (q *queue) close() {
	for _, e := range q.events {
		*e = Event{}
	}
	q.events = nil
}

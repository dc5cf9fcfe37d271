package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
)

// Add implements traffic.Sink.
func (r *Report) Add(x *traffic.Event) error { return r.AddAll([]*traffic.Event{x}) }

// AddAll implements traffic.BulkSink. The account of time and the counters get several exchanges in a row, after the model and the
// account of records, because the code of all does not fit into the cache for instructions.
func (r *Report) AddAll(all []*traffic.Event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.result = nil
	for _, x := range all {
		part := r.route(x)
		if r.history != nil {
			r.record(part, x)
			continue
		}
		e := part.begin(x)
		r.behind = append(r.behind, e)
		if !e.isOrdinary || timing.NeedsModel(x) {
			r.catchUp()
		}
	}
	r.catchUp()
	return nil
}

// begin adds an exchange to the model and the account of records.
func (r *Report) begin(x *traffic.Event) event {
	client := r.cluster.Add(x)
	r.book.Add(x, client)
	return event{Event: x, part: r, client: client, isOfNode: client.IsNode, isOrdinary: isOrdinary(x)}
}

// finish adds an exchange to the account of time and the counters.
func (e *event) finish() {
	e.part.times.Add(e.Event, e.client, e.isOfNode)
	for _, watch := range e.part.watching(e) {
		watch(e)
	}
}

// catchUp finishes all exchanges that have begun.
func (r *Report) catchUp() {
	for i := range r.behind {
		r.behind[i].finish()
	}
	r.behind = r.behind[:0]
}

// selection has the functions of the watchers for an API, with or without messages.
type selection struct {
	api      string
	messages bool
	watch    []func(*event)
}

// watching returns the functions of the watchers that get an exchange.
func (r *Report) watching(x *event) []func(*event) {
	s, ordinary := &r.selections[uint8(x.Key)][0], x.isOrdinary
	if ordinary {
		s = &r.selections[uint8(x.Key)][1]
	}
	if messages := x.Exchange != nil; s.watch == nil || s.api != x.API || s.messages != messages {
		s.api, s.messages, s.watch = x.API, messages, s.watch[:0]
		for _, w := range r.watchers {
			wanted := w.exchange != nil && (w.api == "" || w.api == x.API)
			isSpared, isBlind := w.rare && ordinary, !w.rows && !messages
			if wanted && !isSpared && !isBlind {
				s.watch = append(s.watch, w.exchange)
			}
		}
	}
	return s.watch
}

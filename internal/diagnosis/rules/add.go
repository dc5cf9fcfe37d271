package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
)

// Add implements traffic.Sink.
func (r *Report) Add(x *traffic.Event) error { return r.AddAll([]*traffic.Event{x}) }

// AddAll implements traffic.BulkSink. The model, the account of records, and that of time with the counters each get several
// exchanges in a row, because the code of all does not fit into the cache for instructions.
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
		e := r.begin(part, x)
		r.behind = append(r.behind, e)
		if !e.isOrdinary || timing.NeedsModel(x) {
			r.catchUp()
		}
	}
	r.catchUp()
	return nil
}

// begin adds an exchange to the model of a part, and to its account of records unless that can wait.
func (r *Report) begin(part *Report, x *traffic.Event) event {
	canWait := part.book.CanWait(x)
	if !canWait {
		r.bookWrites()
	}
	client := part.cluster.Add(x)
	if p := part.cluster.SharedPartition(); canWait && p != nil {
		r.writes = append(r.writes, write{part.book, x, client, p})
	} else {
		r.bookWrites()
		part.book.Add(x, client)
	}
	return event{Event: x, part: part, client: client, isOfNode: client.IsNode, isOrdinary: isOrdinary(x)}
}

// write is an exchange that only the model has.
type write struct {
	book      *audit.Book
	event     *traffic.Event
	client    *model.Client
	partition *model.Partition
}

func (r *Report) bookWrites() {
	for _, w := range r.writes {
		w.book.AddWrite(w.event, w.client, w.partition)
	}
	r.writes = r.writes[:0]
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
	r.bookWrites()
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

package rules

import (
	"fmt"

	"github.com/kscope/kscope/internal/contain"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
)

// Add implements traffic.Sink. The model and the account of records get an exchange at once. The account of time and the
// counters get several in a row if they can, because the code of all does not fit into the cache for instructions.
func (r *Report) Add(x *traffic.Event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.result = nil
	part := r.route(x)
	if r.history != nil {
		r.record(part, x)
		return nil
	}
	e := part.begin(x)
	r.behind = append(r.behind, e)
	if x.More && e.isOrdinary && !timing.NeedsModel(x) {
		return nil
	}
	return r.catchUp()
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

// catchUp finishes all exchanges that have begun. The error is for a panic.
func (r *Report) catchUp() error {
	all, done := r.behind, 0
	r.behind = all[:0]
	err := contain.Call(func() error {
		for ; done < len(all); done++ {
			all[done].finish()
		}
		return nil
	})
	if err != nil && done+1 < len(all) {
		return fmt.Errorf("exchange %d: %w", all[done].Number, err) // traffic.Run would name the last one
	}
	return err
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

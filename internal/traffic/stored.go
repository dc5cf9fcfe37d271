package traffic

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/row"
)

// PartsField stands for Event.AllParts among the names of fields.
const PartsField = "parts"

// RunSink is a Sink that can add many similar rows at once, and reads only some fields. A source of rows
// uses this if all sinks are RunSinks.
type RunSink interface {
	// Fields returns the fields that must be the same in all rows of a run, and the others that the sink
	// reads. They have the names of row.Fields, or PartsField.
	Fields() (keys, measures []string)
	// AddRun adds the rows of a run. The event is the first one.
	AddRun(*Event, *row.Run)
}

// Distinct is a RunSink that passes at least one event with each combination of values of some fields
// to a function.
type Distinct struct {
	Func
	Keys []string
}

// Fields implements RunSink.
func (d Distinct) Fields() (keys, measures []string) { return d.Keys, nil }

// AddRun implements RunSink.
func (d Distinct) AddRun(first *Event, _ *row.Run) { d.Do(first) }

// RunFields returns the results of RunSink.Fields for all sinks. If one is no RunSink, ok is false.
func (f *Feed) RunFields() (keys, measures []string, ok bool) {
	for _, s := range f.sinks {
		to, ok := s.Sink.(RunSink)
		if !ok {
			return nil, nil, false
		}
		k, m := to.Fields()
		keys, measures = append(keys, k...), append(measures, m...)
	}
	return keys, measures, true
}

// Filter returns the filter of the run, or nil.
func (f *Feed) Filter() *row.Filter { return f.options.Filter }

// SetParts sets the result of AllParts for an event without messages.
func (e *Event) SetParts(parts []row.Part) { e.parts, e.hasParts = parts, true }

// Rows receives the events of a source without messages.
type Rows struct {
	feed     *Feed
	selected bool // the last event
}

// Rows calls a function that adds events. Tickers wait until it returns.
func (f *Feed) Rows(add func(*Rows) error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return nil
	}
	return add(&Rows{feed: f})
}

// Selects reports whether the filter selects the next event. If repeats is true, its fields have the same
// values as in the call before.
func (r *Rows) Selects(e *Event, repeats bool) bool {
	if !repeats && !r.feed.Done() {
		defer r.feed.recoverExchange(e)
		r.selected = false
		r.selected = r.feed.selects(e)
	}
	return r.selected
}

// Add adds the event of Selects, or a run that begins with it unless run is nil. It reports whether more
// events are wanted.
func (r *Rows) Add(e *Event, run *row.Run) bool {
	f := r.feed
	if f.Done() {
		return false
	}
	n, last := int64(1), e.At
	if run != nil {
		n, last = int64(run.To-run.From), time.UnixMicro(slices.Max(run.At[run.From:run.To]))
	}
	if f.summary.Exchanges += n; last.After(f.summary.Now) {
		f.summary.Now = last
	}
	if !r.selected {
		return true
	}
	f.selected += n
	if run == nil {
		f.pass(e)
		return true
	}
	each(f, e.name, func(to RunSink) error {
		to.AddRun(e, run)
		return nil
	})
	return true
}

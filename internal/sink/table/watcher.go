package table

import (
	"slices"

	"github.com/kscope/kscope/internal/row"
)

// watcher finds the rows in which some fields are the same as in the row before, so that a filter need
// not run again, or a group stays the same. Similar rows follow each other. Nil watches no fields.
type watcher struct {
	columns selection
	changed []bool // for each row of the batch, in the columns of exchanges

	// The fields that partitions add to, if the filter has them.
	hasTopics, hasPartitions, hasErrors bool
	topics, errors                      row.Names
	partitions                          row.Ints
}

func newWatcher(s selection) *watcher {
	has := func(name string) bool { return slices.Contains(s.partitions, name) }
	return &watcher{columns: s, hasTopics: has("topic"), hasPartitions: has("topic_partition"), hasErrors: has("error")}
}

// begin compares the rows of a batch.
func (w *watcher) begin(x *exchanges, rows int) {
	if w == nil {
		return
	}
	w.changed = append(append(w.changed[:0], true), make([]bool, rows)...) // one more, for skip
	for _, t := range only(x, w.columns.exchanges) {
		if t.Texts != nil {
			markChanges(w.changed, (*t.Texts)[:rows])
		} else {
			markChanges(w.changed, (*t.Numbers)[:rows])
		}
	}
}

func markChanges[T comparable](changed []bool, values []T) {
	for i := 1; i < len(values); i++ {
		if values[i] != values[i-1] {
			changed[i] = true
		}
	}
}

// skip leaves out a row of the batch.
func (w *watcher) skip(i int) {
	if w != nil && w.changed[i] {
		w.changed[i+1] = true
	}
}

// continues reports whether a row without errors is known to have the values of the one before,
// without a look at its partitions.
func (w *watcher) continues(i int) bool {
	return w == nil || !w.changed[i] && !w.hasTopics && !w.hasPartitions
}

// repeats reports whether a row of the batch has the values of the last one that was not left out.
func (w *watcher) repeats(i int, r *row.Row) bool {
	if w == nil {
		return false
	}
	changed := w.changed[i]
	changed = w.hasTopics && update(&w.topics, r.Topic) || changed
	changed = w.hasPartitions && update(&w.partitions, r.Partition) || changed
	changed = w.hasErrors && update(&w.errors, r.Error) || changed
	return !changed
}

// update copies a list, and reports whether that was a change.
func update[S ~[]E, E comparable](last *S, now S) bool {
	if slices.Equal(*last, now) {
		return false
	}
	*last = append((*last)[:0], now...)
	return true
}

package totals

import (
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

var _ traffic.RunSink = (*View)(nil)

// Fields implements traffic.RunSink.
func (v *View) Fields() (keys, measures []string) {
	measures = []string{
		"time", "requestBytes", "responseBytes", "missingBytes", "serviceMs", "wait", "throttleMs", "outcome", "failures",
		"records", "batches", "batchBytes", "compression",
	}
	for _, name := range v.table.By {
		if row.PartValue(name) != nil {
			measures = append(measures, traffic.PartsField)
		} else {
			keys = append(keys, row.Canonical(name))
		}
	}
	return keys, measures
}

// AddRun implements traffic.RunSink.
func (v *View) AddRun(first *traffic.Event, run *row.Run) { v.table.AddRun(&first.Row, run) }

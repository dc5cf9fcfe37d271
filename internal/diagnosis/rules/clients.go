package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/row"
)

// perBatch returns the start of a counter about the partitions of Produce requests with records.
func perBatch(bad func(*event, *row.Part) bool) func(*Report, *tally) watcher {
	return func(_ *Report, t *tally) watcher {
		return watcher{api: "Produce", exchange: func(e *event) {
			parts := e.AllParts()
			for i := range parts {
				if p := &parts[i]; !p.Response && p.Count > 0 && bad(e, p) {
					e.hit(t, p.Topic)
				}
			}
		}}
	}
}

// clients returns the clients for which a condition holds, without nodes.
func (q *inquiry) clients(holds func(*model.Client) bool) []*model.Client {
	return where(q.Clients(), func(c *model.Client) bool { return !c.IsNode && holds(c) })
}

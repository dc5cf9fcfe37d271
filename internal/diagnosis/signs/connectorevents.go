package signs

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// Events returns the pauses of a connector, and the failures of it and its tasks, in the order of their times.
func (c *Connector) Events() (all []groupevents.Event) {
	add := func(subject, state string, p model.Period) {
		all = append(all, groupevents.Event{Kind: groupevents.Halted, At: p.From, Lasted: p.To, Job: subject, State: state})
		if !p.To.IsZero() {
			all = append(all, groupevents.Event{Kind: groupevents.Released, At: p.To, Pause: p.To.Sub(p.From), Job: subject, State: state})
		}
	}
	name := "Connector " + words.Name(c.Connector)
	for _, pause := range c.Pauses {
		add(name, pause.State(), pause.Period)
	}
	for _, o := range c.Outages {
		add(name, "FAILED", o.Period)
	}
	for _, task := range c.Tasks {
		for _, o := range task.Outages {
			add("Task "+words.Name(task.Name()), "FAILED", o.Period)
		}
	}
	slices.SortStableFunc(all, func(a, b groupevents.Event) int { return a.At.Compare(b.At) })
	return all
}

// ConnectorEvents has the events of the connectors by the names of their groups: those of the sinks, and of the workers.
var ConnectorEvents = check.NewSign(func(q *check.Pass) map[string][]groupevents.Event {
	all := map[string][]groupevents.Event{}
	for _, c := range Connectors.Of(q) {
		events := c.Events()
		if c.Sink != nil {
			all[c.Sink.Name] = append(all[c.Sink.Name], events...)
		}
		if c.Workers.Name != "" {
			all[c.Workers.Name] = append(all[c.Workers.Name], events...)
		}
	}
	return all
})

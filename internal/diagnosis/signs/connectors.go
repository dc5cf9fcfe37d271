package signs

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Connector is a connector of Kafka Connect that has not been deleted.
type Connector struct {
	*model.JobStatus // its own, and not that of a task
	Workers          Workers
	Sink             *model.Group // in which its tasks consume; nil for a source
}

// Connectors has the connectors in all status topics.
var Connectors = check.NewSign(func(q *check.Pass) (all []*Connector) {
	for _, w := range ConnectClusters.Of(q) {
		for _, s := range w.Jobs {
			if s.Task < 0 && s.State != "" {
				all = append(all, &Connector{s, w, SinkGroup(q, s.Connector)})
			}
		}
	}
	return all
})

// SinkGroup returns the group of a sink, or nil. A connector can override its name, and is then known by its clients.
func SinkGroup(q *check.Pass, connector string) *model.Group {
	if g := q.Group("connect-" + connector); g != nil {
		return g
	}
	return groupsOfSinks.Of(q)[connector]
}

var groupsOfSinks = check.NewSign(func(q *check.Pass) map[string]*model.Group {
	all := map[string]*model.Group{}
	for _, g := range q.Groups() {
		for _, m := range Members(g) {
			if connector, ok := connectorOfConsumer(m.Name()); ok {
				all[connector] = g
			}
		}
	}
	return all
})

// connectorOfConsumer returns the connector in the client id that Connect gives the consumer of a task.
func connectorOfConsumer(client string) (connector string, ok bool) {
	task, ok := strings.CutPrefix(client, "connector-consumer-")
	end := strings.LastIndexByte(task, '-')
	if !ok || end < 0 {
		return "", false
	}
	return task[:end], true
}

// SinkOf returns the connector whose tasks consume in a group, or nil.
func SinkOf(q *check.Pass, g *model.Group) *Connector {
	return lists.Find(Connectors.Of(q), func(c *Connector) bool { return g != nil && c.Sink == g })
}

// WriterOf returns a source connector that has written to a topic, or nil. A check of named groups lacks the other groups, and so
// cannot tell a source from a sink.
func WriterOf(q *check.Pass, topic string) *Connector {
	if len(q.Summary.Groups) > 0 && q.Summary.Topics != nil {
		return nil
	}

	return lists.Find(Connectors.Of(q), func(c *Connector) bool { return c.Sink == nil && slices.Contains(c.Topics, topic) })
}

// PauseIn returns the pause of a connector that has lasted for most of a period, and whether there is one.
func (c *Connector) PauseIn(p model.Period) (model.JobPause, bool) {
	for _, pause := range c.Pauses {
		overlap := model.Earlier(pause.To, p.To).Sub(model.Later(pause.From, p.From))
		if 2*overlap > p.To.Sub(p.From) {
			return pause, true
		}
	}
	return model.JobPause{}, false
}

// OfferResume adds the commands for a connector that is paused.
func (c *Connector) OfferResume(f *check.Draft) {
	if api := c.Workers.API(c.Connector); api != "" {
		f.Repair("the connector goes on where it has stopped", "curl", "-X", "PUT", api+"/resume")
	}
}

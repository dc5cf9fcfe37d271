package inventory

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// Connector is a connector of Kafka Connect, as its status topic has it.
type Connector struct {
	Name    string   `json:"connector"`
	State   string   `json:"state"`
	Failed  int      `json:"failedTasks"`
	Workers string   `json:"workers,omitempty"` // their group
	Group   string   `json:"group,omitempty"`   // in which a sink consumes
	Topics  []string `json:"topics"`            // that it has written or read
}

// addConnectors adds the connectors, and names the sources in the topics that they have written.
func (c *Cluster) addConnectors(q *check.Pass) {
	for _, x := range signs.Connectors.Of(q) {
		isFailedTask := func(s *model.JobStatus) bool { return s.Connector == x.Connector && s.Task >= 0 && s.Failure.Known() }
		connector := Connector{Name: x.Connector, State: x.State, Workers: x.Workers.Name, Topics: append([]string{}, x.Topics...)}
		connector.Failed = len(lists.Where(x.Workers.Jobs, isFailedTask))
		slices.Sort(connector.Topics)
		if x.Sink != nil {
			connector.Group = x.Sink.Name
		}
		c.Connectors = append(c.Connectors, connector)
		for _, name := range x.Topics {
			if t := c.Topic(name); t != nil && x.Sink == nil && !c.LacksGroups {
				t.Writers = append(t.Writers, x.Connector)
			}
		}
	}
}

package signs

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// Connector is a connector of Kafka Connect that has not been deleted.
type Connector struct {
	*model.JobStatus // its own, and not that of a task
	Tasks            []*model.JobStatus
	Workers          Workers
	Sink             *model.Group // in which its tasks consume; nil if none is known
	// IsSource reports that it writes its topics. The status topic lacks the type, so that can be unknown.
	IsSource bool
}

// Connectors has the connectors in all status topics.
var Connectors = check.NewSign(func(q *check.Pass) (all []*Connector) {
	for _, w := range ConnectClusters.Of(q) {
		for _, jobs := range lists.GroupBy(w.Jobs, func(s *model.JobStatus) string { return s.Connector }) {
			if own := jobs[0]; own.Task < 0 && own.State != "" {
				c := &Connector{JobStatus: own, Tasks: jobs[1:], Workers: w, Sink: SinkGroup(q, own.Connector)}
				c.IsSource = c.Sink == nil && (c.hasHeartbeat() || c.isGroupless(q) && c.wouldHaveGroup(q))
				all = append(all, c)
			}
		}
	}
	return all
})

func (c *Connector) hasHeartbeat() bool { return slices.ContainsFunc(c.Topics, traffic.IsHeartbeat) }

// isGroupless reports whether the check would have seen the group of a connector, if that had one.
func (c *Connector) isGroupless(q *check.Pass) bool {
	if len(q.Summary.Groups) > 0 && q.Summary.Topics != nil {
		return slices.Contains(q.Summary.Groupless, c.Connector)
	}
	return !q.Summary.CanLackGroups()
}

// shortestRetention is the time after which old brokers delete a group without members.
const shortestRetention = 24 * time.Hour

// wouldHaveGroup reports whether a sink in the state of a connector still has its group. That expires without running tasks,
// and is deleted when the offsets of a stopped connector are reset.
func (c *Connector) wouldHaveGroup(q *check.Pass) bool {
	holdsGroup := func(s *model.JobStatus) bool {
		isMember := s.Task >= 0 && (s.State == "RUNNING" || s.State == "PAUSED")
		return isMember || q.Now.Sub(s.Since) < shortestRetention
	}
	return c.State != "STOPPED" && (holdsGroup(c.JobStatus) || slices.ContainsFunc(c.Tasks, holdsGroup))
}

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
			if connector, ok := model.ConnectorOfConsumer(m.Name()); ok {
				all[connector] = g
			}
		}
	}
	return all
})

// SinkOf returns the connector whose tasks consume in a group, or nil.
func SinkOf(q *check.Pass, g *model.Group) *Connector { return sinks.Of(q)[g] }

var sinks = check.NewSign(func(q *check.Pass) map[*model.Group]*Connector {
	all := lists.Where(Connectors.Of(q), func(c *Connector) bool { return c.Sink != nil })
	return lists.ByKey(all, func(c *Connector) *model.Group { return c.Sink })
})

// resumeTime is the time in which a connector works again after a pause. It commits once a minute.
const resumeTime = 90 * time.Second

// halts reports whether the state of a sink keeps a cursor from advancing: its task has failed, or the sink is paused, or has yet to
// commit after its pause.
func (c *Connector) halts(q *check.Pass, u *model.Cursor) bool {
	hasFailed := func(s *model.JobStatus) bool { return s.Failure.Known() }
	if u.Owner == nil && slices.ContainsFunc(c.Tasks, hasFailed) {
		return true
	}
	if len(c.Pauses) == 0 {
		return false
	}
	pause := c.Pauses[len(c.Pauses)-1]
	if pause.To.IsZero() {
		return true
	}
	wasStop := pause.To.Sub(u.Moved) >= consumerlag.Default
	return wasStop && q.Now.Sub(pause.To) < resumeTime
}

// haltedFor returns the longest part of a period in which a connector was paused, or one of its tasks had failed.
func (c *Connector) haltedFor(p model.Period) (longest time.Duration) {
	halts := lists.Map(c.Pauses, func(pause model.JobPause) model.Period { return pause.Period })
	for _, task := range c.Tasks {
		halts = append(halts, lists.Map(task.Outages, func(o model.JobOutage) model.Period { return o.Period })...)
	}
	for _, halt := range halts {
		longest = max(longest, model.Earlier(halt.To, p.To).Sub(model.Later(halt.From, p.From)))
	}
	return longest
}

// lastRestart returns when a task of a connector has last begun to run after a failure, or zero.
func (c *Connector) lastRestart() (last time.Time) {
	for _, task := range c.Tasks {
		if n := len(task.Outages); n > 0 {
			last = model.Later(last, task.Outages[n-1].To)
		}
	}
	return last
}

// WriterOf returns the connector that has written to a topic until a time, or nil. That is a source, or else a connector without a
// group that was stopped just then.
func WriterOf(q *check.Pass, topic string, last time.Time) *Connector {
	endsWriting := func(p model.JobPause) bool { return p.From.Sub(last).Abs() <= SilentTime }
	return lists.Find(Connectors.Of(q), func(c *Connector) bool {
		isWriter := c.IsSource || c.Sink == nil && c.isGroupless(q) && slices.ContainsFunc(c.Pauses, endsWriting)
		return isWriter && slices.Contains(c.Topics, topic)
	})
}

// PauseIn returns the pause of a connector that explains a period without progress, and whether there is one. It has lasted for
// most of the period, or goes on, and the period has not lasted long beyond it.
func (c *Connector) PauseIn(p model.Period) (model.JobPause, bool) {
	for _, pause := range c.Pauses {
		overlap := model.Earlier(pause.To, p.To).Sub(model.Later(pause.From, p.From))
		isOutlasted := !pause.To.IsZero() && p.To.Sub(pause.To) >= resumeTime
		hasBegunIt := pause.To.IsZero() && overlap > 0 && pause.From.Sub(p.From) < resumeTime // the last commit precedes the pause
		if hasBegunIt || !isOutlasted && 2*overlap > p.To.Sub(p.From) {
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

package signs

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Productions are the clients with each topic that they write to.
var Productions = check.NewSign(func(q *check.Pass) []*guarantees.Production {
	if HasSeveralClusters(q) {
		return nil
	}
	return q.Book.Productions()
})

// A production has ended if it was steady, and is then silent for much longer than ever before.
const (
	SteadyBatches = 10
	SteadyTime    = 3 * time.Second
	SilentTime    = 8 * time.Second
	SilentPauses  = 5
)

// HasEnded reports whether a steady producer has been silent for much longer than usual.
func HasEnded(q *check.Pass, f *guarantees.Production) bool {
	if f.Count < SteadyBatches || f.Span() < SteadyTime {
		return false // jobs write a few batches and end
	}
	return q.Now.Sub(f.Last) >= max(SilentTime, SilentPauses*f.LongestPause) && q.Book.IsComplete(f)
}

// TopicUse is who writes and reads a topic.
type TopicUse struct {
	Productions []*guarantees.Production
	Readings    []*guarantees.Reading // that have fetched it
}

// LastWrite returns the time of the last batch of any client.
func (u TopicUse) LastWrite() (last time.Time) {
	for _, f := range u.Productions {
		last = model.Later(last, f.Last)
	}
	return last
}

// Uses has the writers and readers of each topic.
var Uses = check.NewSign(func(q *check.Pass) map[string]TopicUse {
	all := map[string]TopicUse{}
	for _, f := range Productions.Of(q) {
		u := all[f.Topic.Name]
		u.Productions = append(u.Productions, f)
		all[f.Topic.Name] = u
	}
	for _, same := range Readings.Of(q) {
		name := ReadingPlace(same[0]).Topic
		u := all[name]
		u.Readings = append(u.Readings, lists.Where(same, func(r *guarantees.Reading) bool {
			return r.Position.Known() && !r.Log.Partition.IsReplaced()
		})...)
		all[name] = u
	}
	return all
})

// GroupReadings has the readings of each group.
var GroupReadings = check.NewSign(func(q *check.Pass) map[*model.Group][]*guarantees.Reading {
	all := lists.Where(slices.Concat(Readings.Of(q)...), func(r *guarantees.Reading) bool { return r.Group != nil })
	return lists.IndexBy(all, func(r *guarantees.Reading) *model.Group { return r.Group })
})

// ClientFlows has the flows of each client.
var ClientFlows = check.NewSign(func(q *check.Pass) map[*model.Client][]*guarantees.Production {
	return lists.IndexBy(Productions.Of(q), func(f *guarantees.Production) *model.Client { return f.Client })
})

// TopicLogs has the logs of each topic.
var TopicLogs = check.NewSign(func(q *check.Pass) map[string][]*guarantees.Log {
	current := lists.Where(Logs.Of(q), func(l *guarantees.Log) bool { return !l.Partition.IsReplaced() })
	return lists.IndexBy(current, func(l *guarantees.Log) string { return l.Partition.Topic })
})

// FlowsPromptly reports whether the traffic has records whose delay would be a finding.
func FlowsPromptly(q *check.Pass) bool {
	if q.Book.Partial {
		return false
	}
	isRead := slices.ContainsFunc(slices.Concat(Readings.Of(q)...), func(r *guarantees.Reading) bool { return r.WasPrompt })
	return isRead || slices.ContainsFunc(Productions.Of(q), func(f *guarantees.Production) bool { return f.WasPrompt })
}

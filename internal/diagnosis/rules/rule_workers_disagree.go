package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// A worker that joins is behind once or twice, until it has read its config topic.
const (
	disagreements = 4
	disagreeTime  = 3 * time.Second
)

var workersDisagree = &rule{
	name:     "workers-disagree",
	title:    "Workers of Connect disagree",
	severity: failure,
	cause:    "connect-shared-group",
	needs:    traffic.Messages,
	doc: doc("In %v assignments over %v, a worker of Connect has another offset of the config topic than its group, and neither changes.",
		disagreements, disagreeTime),
	find: findWorkersDisagree,
}

func findWorkersDisagree(q *inquiry) {
	for _, w := range connectClusters.of(q) {
		if w.group == nil {
			continue // only assignments show it
		}
		behind := where(members(w.group), func(m *model.Member) bool {
			return m.Worker != nil && m.Worker.Disagrees.Count >= disagreements && m.Worker.Disagrees.Span() >= disagreeTime
		})
		if len(behind) == 0 {
			continue
		}
		m := behind[0]
		f := q.add(&m.Worker.Disagrees, m.Client, "the workers of %s seem to read different config topics", groupName(w.group)).in(w.group)
		f.say("The worker %s stays at offset %d of its config topic, while the group is at %d", quoted(workerID(m)), m.Worker.Read, m.Worker.Agreed)
		f.say("It starts no tasks in this state, and asks for one rebalance after the other")
		f.seeMembers(w.group)
	}
}

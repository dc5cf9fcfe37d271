package apps

import (
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const restartWaitTime = 15 * time.Second

var RestartDelayed = &check.Rule{
	Name:     "restart-delayed",
	Title:    "A restart of Kafka Streams is slow",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "streams-restart",
	Needs:    check.Requests,
	Doc: check.Doc("A new thread of Kafka Streams waits %v for its group, until the session of a stopped instance has ended.",
		restartWaitTime),
	Find: findRestartDelayed,
}

func findRestartDelayed(q *check.Pass) {
	for _, g := range applications.Of(q) {
		all := lists.Where(g.Rebalances, func(r *model.Rebalance) bool {
			return r.At.Sub(r.Pause.From) >= restartWaitTime && awaited(r) != nil
		})
		if len(all) == 0 {
			continue // no join has waited for a stopped instance
		}
		r := all[len(all)-1]
		m, v := awaited(r), check.SeenAt(lists.Map(all, func(r *model.Rebalance) model.Seen { return r.Seen })...)
		v.First = all[0].Pause.From
		f := q.Report(v, m.Client, "%s waited %s for the session of a stopped instance%s",
			applicationName(g), words.Duration(r.At.Sub(r.Pause.From)), words.Repeatedly(v.Count)).In(g)
		f.Say("Its thread %s ended at %s without leaving the group, as Kafka Streams does by default",
			words.MemberName(m), words.Clock(m.Closed))
		f.Say("The coordinator held the next join until its session of %s had ended", words.Duration(m.Session))
		if len(m.Tasks.Active) > 0 {
			f.Say("No instance ran the %s in that time", taskNames(m.Tasks.Active))
		}
		signs.SeeMembers(f, g)
	}
}

// awaited returns a member that a rebalance has removed, and whose program had ended, or nil.
func awaited(r *model.Rebalance) *model.Member {
	return lists.Find(r.Changes, func(c model.Change) bool {
		return c.Kind == model.Vanished && !c.Member.Closed.IsZero() && c.Member.Session > 0
	}).Member
}

package apps

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	delayedTime    = 15 * time.Second // that the other workers have waited, which is more than a stop of all takes
	workerlessTime = 30 * time.Second
)

var TasksUnassigned = &check.Rule{
	Name:     "tasks-unassigned",
	Title:    "Tasks of Connect do not run",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "connect-rebalance-delay",
	Needs:    check.Members | check.Records,
	State:    check.OfClients,
	Doc: check.Doc("Some connectors or tasks are assigned to no worker, while others keep running. They are "+
		"reported after %v of the delay that follows the departure of a worker, or after %v in the state "+
		"UNASSIGNED. If doctor finds such a delay, it need only be as long.",
		delayedTime, workerlessTime),
	Cases: []*check.Case{caseNoDelay, caseOldStatus},
	Find:  findTasksUnassigned,
}

var (
	caseNoDelay = &check.Case{
		Cause: "connect-workers",
		When:  check.Doc("The leader announces no delay."),
	}
	caseOldStatus = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The status is older than the traffic."),
	}
)

func findTasksUnassigned(q *check.Pass) {
	for _, w := range signs.ConnectClusters.Of(q) {
		if w.Group == nil {
			continue // nothing shows that other workers run
		}
		all := lists.Where(signs.Members(w.Group), func(m *model.Member) bool {
			return m.Worker != nil && m.Worker.Jobs.Known() && m.Left.How != model.Unlisted
		})
		if len(all) == 0 {
			continue // the traffic has no assignment
		}
		last := slices.MaxFunc(all, func(a, b *model.Member) int { return a.Worker.Jobs.At.Compare(b.Worker.Jobs.At) })
		if lost := lostJobs(w, last); last.Worker.Delay >= delayedTime {
			addDelay(q, w, last, lost)
		} else {
			addUnassigned(q, w, last, lost)
		}
	}
}

// lostJobs returns the jobs that no worker had after the last assignment of one, as far as the traffic shows.
func lostJobs(w signs.Workers, last *model.Member) (lost []model.Job) {
	at, settled := last.Worker.Jobs.At, map[model.Job]bool{}
	all := lists.Where(signs.Members(w.Group), func(m *model.Member) bool { return m.Worker != nil })
	for _, m := range all {
		if !m.Left.Known() || m.Left.At.After(at) {
			for _, j := range m.Worker.Jobs.V {
				settled[j] = true
			}
		} else if last.Worker.Delay > 0 {
			lost = append(lost, m.Worker.Jobs.V...)
		}
	}
	isWhole := w.Group.OnlyDescribed() && len(w.Running()) == len(w.Group.Members())
	for _, s := range w.Jobs {
		switch {
		case s.State == "": // it was deleted
			settled[s.Job] = true
		case s.State == "UNASSIGNED", isWhole && last.Worker.Delay > 0: // a worker that has crashed leaves its states as they are
			lost = append(lost, s.Job)
		}
	}
	slices.SortStableFunc(lost, model.Job.Compare)
	return lists.Where(slices.Compact(lost), func(j model.Job) bool { return !settled[j] })
}

// addDelay adds a group whose leader waits for a worker that has left.
func addDelay(q *check.Pass, w signs.Workers, last *model.Member, lost []model.Job) {
	assigned, delay := last.Worker.Jobs.Seen, last.Worker.Delay
	waited := last.Heard.At.Sub(assigned.At)
	if waited < delayedTime && !w.Group.OnlyDescribed() {
		return // the others stop too, or the traffic ends
	}
	what := "the tasks of a worker that has left"
	if len(lost) > 0 {
		what = words.Some(lists.Map(lost, jobName))
	} else if len(w.Jobs) > 0 && w.Group.HasAllMembers() {
		return // the worker had none
	}
	f := addLost(q, w, check.SeenAt(assigned, last.Heard), what, lost)
	f.Say("The leader {waits|waited} for up to %s in case that the worker returns (scheduled.rebalance.max.delay.ms)",
		words.Duration(delay))
	if !w.Group.OnlyDescribed() {
		f.Say("It announced this delay %s, and the other workers waited for at least %s",
			words.Moment(assigned), words.Duration(waited))
	}
}

// addUnassigned adds the jobs that stay without a worker although there is no delay.
func addUnassigned(q *check.Pass, w signs.Workers, last *model.Member, lost []model.Job) {
	stopped := lists.Where(w.Jobs, func(s *model.JobStatus) bool {
		_, isLost := slices.BinarySearchFunc(lost, s.Job, model.Job.Compare)
		return isLost && last.Heard.At.Sub(s.Since) >= workerlessTime
	})
	if len(stopped) == 0 {
		return // they are only being moved
	}
	lost = lists.Map(stopped, func(s *model.JobStatus) model.Job { return s.Job })
	f := addLost(q, w, check.SeenAt(stopped[0].Seen, last.Heard), words.Some(lists.Map(lost, jobName)), lost)
	f.Say("The state {has been|was} UNASSIGNED for %s, and the leader {announces|announced} no delay",
		words.Duration(last.Heard.At.Sub(stopped[0].Since)))
	f.Is(caseNoDelay)
	if stopped[0].Since.Before(q.Start) {
		f.Is(caseOldStatus)
		f.Say("The status is older than the traffic. Before Kafka 2.5, it also stayed when a task was removed")
	}
}

func addLost(q *check.Pass, w signs.Workers, v *model.Evidence, what string, lost []model.Job) *check.Draft {
	f := q.Report(v, nil, "no worker of %s {runs|ran} %s", words.GroupName(w.Group), what).In(w.Group)
	f.Keys = []string{w.Group.Name}
	for _, j := range lost {
		f.In(signs.SinkGroup(q, j.Connector)) // so that it explains the lag there
	}
	if len(lost) > 0 && w.API("") != "" {
		f.Run("curl", w.API(lost[0].Connector)+"/status")
	}
	return f
}

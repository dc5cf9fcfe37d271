package groups

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const slowPollsForError = 2

var SlowPoll = &check.Rule{
	Name:     "slow-poll",
	Title:    "A consumer polls too late",
	Severity: check.Warning,
	Cause:    "max-poll-exceeded",
	Needs:    check.Requests,
	OrNeeds:  check.Members,
	Doc: check.Doc("A consumer loses its place in the group because it does not poll within max.poll.interval.ms. " +
		"It names the poll timeout when it leaves, or it leaves after that time while its process goes on, or it " +
		"misses a rebalance although it sends heartbeats. Or the history of its group shows that it has left twice, " +
		"each time one poll interval after its last progress."),
	Cases: []*check.Case{caseLateAgain},
	Find:  findSlowPoll,
}

var caseLateAgain = &check.Case{
	Severity: check.Error,
	When:     check.Doc("It happens %v times.", slowPollsForError),
}

func findSlowPoll(q *check.Pass) {
	for _, g := range q.Groups() {
		all := lists.Where(g.Former, signs.PollsSlowly)
		if len(all) == 0 {
			continue // its members poll in time
		}
		f, m := departed(q, g, all, "%s polled too late, and dropped out of %s", words.ConsumerNames(all), words.GroupName(g))
		if m.Poll > 0 {
			f.Say("The limit for the time between two polls (max.poll.interval.ms) is %s", words.Duration(m.Poll))
		}
		switch {
		case m.Left.Overdue:
			f.Say("Each membership of the consumer at %s ended about that long after its start or its last commit. "+
				"The coordinator stores no reason, so the late poll is inferred", m.Client.Host)
		case m.Left.How == model.Expired:
			f.Say("The consumer sent heartbeats, but did not join a rebalance in time, so the coordinator removed it")
		case m.Left.Reason != "":
			f.Say("The consumer left with the reason %s", words.Quoted(m.Left.Reason))
		case m.Rejoined.IsZero():
			f.Say("The consumer left without a reason, and its process went on. The traffic lacks its join, " +
				"so the late poll is only inferred")
		case m.Left.Returned:
			f.Say("The consumer left, and the same process joined again")
		}
		if refused := lists.Where(all, func(m *model.Member) bool { return m.Left.Refused }); len(refused) > 0 {
			f.Say("The coordinator then refused its commit %s, so those records are processed again", words.Times(len(refused)))
		}
		if len(all) >= slowPollsForError {
			f.Is(caseLateAgain)
		}
		if m.Left.Overdue && staysInLoop(q, g, m) {
			f.Last = q.Now
		}
	}
}

// longestAbsence is how long a consumer that has dropped out is expected to return, when it has finished its records.
// Polls can miss its next memberships, so that is longer than the time between two readings of the history.
const longestAbsence = 10 * time.Minute

// staysInLoop reports whether a group still gains and loses members without a commit, after one has polled too late.
// Only the history shows why they leave, and a watch reads that minutes apart.
func staysInLoop(q *check.Pass, g *model.Group, late *model.Member) bool {
	hasCommitted := func(u *model.Cursor) bool {
		return u.Commits.Last.After(late.Left.At) || g.LastCommit(u.Partition.Place).After(late.Left.At)
	}
	if q.IsReplay || slices.ContainsFunc(signs.GroupCursors.Of(q)[g], hasCommitted) {
		return false
	}
	return q.Now.Sub(g.Former.Last().Left.At) < longestAbsence
}

package incident

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/testkit/state"
)

func TestNeighboursWorkUnlessManyAreIdleOrBehind(t *testing.T) {
	for n, want := range map[neighbourhood]bool{
		{all: 24, working: 8, behind: 5}: true,
		{all: 24, working: 7, behind: 5}: false,
		{all: 24, working: 8, behind: 6}: false,
	} {
		if got := n.isWorking(); got != want {
			t.Errorf("%+v: got %t", n, got)
		}
	}
}

func TestCrowdNeedsConsumersThatWork(t *testing.T) {
	const idle = "repeat 12\ntool committed orders/0=1 group=g{{i}}\nend"
	var q *check.Pass
	f := warning("stalled", 0, 0)
	f.Subject.Group = "billing"
	vary(t, func() { q = passAfter(t, crowd) }, func() bool { return isInCrowd(q, f) }, "true", variants{
		"false: the user has named the group":    func() { q.Named = []string{"billing"} },
		"false: a pattern has the group":         func() { q.Named = []string{"bill*"} },
		"true: a pattern has other groups":       func() { q.Named = []string{"ship*"} },
		"false: the fetches are those of doctor": func() { q.Asked = true },
		"true: too early for commits":            func() { q = passAfter(t, idle) },
		"false: no commits":                      func() { q = passAfter(t, idle, "wait 20s", idle) },
	})
}

func TestFaultThatIsOverWithoutHarmIsFoldedInACrowd(t *testing.T) {
	q := passAfter(t, "app metadata", "wait 100s", crowd)
	var f *item
	vary(t, func() { f = outage("slow-broker"); f.Outage.To = state.At(1) }, func() string {
		triage(q, f)
		return fmt.Sprint(f.triage.State, " ", f.Severity)
	}, "over notice", variants{
		"over warning: harm":                         func() { f.Kind = finding.Harm },
		"over warning: node was down":                func() { f.Rule.Name = "node-down" },
		"ongoing warning: no end":                    func() { f.Outage.To = time.Time{} },
		"ongoing warning: node without an outage":    func() { f.Rule.Name, f.Outage = "node-down", nil },
		"ongoing warning: its only client is silent": func() { f.Outage.Only = q.Clients()[:1] },
	})
}

func TestShortDelayOfAMovingConsumerIsExcused(t *testing.T) {
	q := passAfter(t, crowd)
	var f *item
	vary(t, func() { f = warning("lag-growing", 0, 40) }, func() bool { return excuseOf(q, f).Folded }, "true", variants{
		"true: late records":    func() { f.Rule.Name, f.Cause = "records-late", "lag-growing" },
		"false: a minute":       func() { f.Last = state.At(60) },
		"false: unknown length": func() { f.Last = f.First },
	})
}

func TestGroupWithoutMembersIsUsualIfLongAbandoned(t *testing.T) {
	q := passAfter(t, "repeat 12\ntool committed orders/0=500 group=g{{i}}\nend")
	f := warning("no-members", 0, 0)
	f.Subject.Group = "g0"
	w := flowOf(q, f)
	if len(w.cursors) != 1 {
		t.Fatalf("got %d cursors for a finding without partitions, want that of its group", len(w.cursors))
	}
	u, alone := w.cursors[0], passAfter(t, "tool metadata")
	committed := u.Committed
	reset := func() {
		q.Asked, alone.Asked, w.waited, u.Committed, u.Partition.Start.V = true, true, 0, committed, 900
		w.group.Status.Empty.From, w.group.Heard = q.Start, model.Seen{}
	}
	vary(t, reset, func() bool { return absenceOf(q, f, w).Folded }, "true", variants{
		"false: its next record is still there": func() { u.Partition.Start.V = 500 },
		"false: no offset":                      func() { u.Committed = model.Value[int64]{} },
	})
	vary(t, reset, func() bool { return absenceOf(alone, f, w).Folded }, "false", variants{
		"true: doctor finds an old record":   func() { w.waited = dormantTime },
		"false: a capture shows a long wait": func() { w.waited, alone.Asked = dormantTime, false },
	})
	vary(t, reset, w.wasNeverThere, "true", variants{
		"false: a member has sent a request": func() { w.group.Heard.At = q.Start },
	})
}

func TestStayOfAConsumerIncludesHandovers(t *testing.T) {
	var first, last model.Member
	w := flow{group: &model.Group{Former: []*model.Member{&first, &last}}}
	vary(t, func() {
		first.Joined.At, first.Left.At, last.Joined.At, last.Left.At = state.At(0), state.At(40), state.At(45), state.At(50)
		last.Left.How = model.Left
	}, func() string {
		if stay, ok := w.lastStay(nil); ok {
			return stay.String()
		}
		return "none"
	}, "50s", variants{
		"5s: separate runs": func() { first.Left.At = state.At(5) },
		"none: crash":       func() { last.Left.How, last.Left.Silence = model.Vanished, time.Minute },
	})
}

func TestOutageIsOverWithItsEffects(t *testing.T) {
	q := passAfter(t, "app metadata", "wait 100s", "app metadata")
	var head, effect *item
	vary(t, func() {
		head, effect = outage("node-down"), warning("under-replicated", 0, 100)
		head.Outage.To, effect.parent, effect.Rule.State = state.At(1), head, check.OfNodes
	}, func() string {
		return strings.Join(strings.Fields(courseOf(q, head, []*item{head, effect}).Reason)[:3], " ")
	}, "The outage ended", variants{
		"It ended at: the replicas are back": func() { effect.Restored = true },
		"It ended at: the evidence is old":   func() { effect.Last = state.At(1) },
		"It shows from: the node is down":    func() { head.Outage.To, effect.Restored = time.Time{}, true },
		"It shows from: another cause":       func() { head.Rule.Name = "slow-broker" },
	})
}

package rules_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

// TestCourseOfPastIncidents has one record in each second, so a stop of 300 s has a peak of about 300 records.
func TestCourseOfPastIncidents(t *testing.T) {
	members := func(left, joined int) func(int) string {
		return func(s int) string { return inSpan(left, joined, "", inSpan(0, left, "a", "b")(s))(s) }
	}
	skip := func(s, end, last int) int {
		return inSpan(1290, 1291, last+1, commitsEvery(5, 1000, 1300)(s, end, last))(s)
	}
	for want, n := range map[string]night{
		"billing was stuck, for 5 min; commits-resumed; 0 lost":        {commits: commitsEvery(5, 1000, 1300)},
		"billing had no consumers, for 5 min; consumer-joined; 0 lost": {members: members(996, 1299)},
		"billing was stuck, for 295 s; offset-moved; 1 lost":           {members: members(1280, 1298), commits: skip, set: 1290},
	} {
		n.present = presentOf(n.history())
		all := n.findings(t)
		noteCases(t, all)
		urgent, _ := finding.Urgent(incidentsOf(all))
		if len(urgent) != 1 {
			t.Errorf("%s: got %d incidents: %+v", want, len(urgent), urgent)
			continue
		}
		in, c := urgent[0], &urgent[0].Course
		if got := fmt.Sprintf("%s; %s; %d lost", in.Summary(), c.EndedBy.Kind, c.Lost); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		const margin = 10
		if max(c.Peak.Lag-300, 300-c.Peak.Lag) > margin || (c.Peak.Wait-c.Length()).Abs() > margin*time.Second {
			t.Errorf("%s: got the peak %+v in %v", want, c.Peak, c.Length())
		}
	}
}

// presentOf returns the statements of a round in which the group of a history has its last member and its last commit.
func presentOf(h *traffic.History) string {
	commits, changes := h.Groups[0].Cursors[0].Commits, h.Groups[0].Changes
	return fmt.Sprintf("partition orders/0 | tool call ListGroups@4 | tool members %s=orders/0 | tool committed orders/0=%d | tool offsets orders/0=%d",
		changes[len(changes)-1].Members[0].ID, commits[len(commits)-1].Offset, h.Logs[0].End)
}

// Each group is stuck from second 1000 to 1300, and its member is replaced once.
func TestJoinOnlyEndsAStopIfItsMemberGoesOn(t *testing.T) {
	for joined, want := range map[int]finding.EndingKind{
		1297: finding.ConsumerJoined,
		1220: finding.CommitsResumed, // the new member was stuck too
		1304: finding.CommitsResumed,
	} {
		n := night{members: inSpan(0, joined, "a", "b"), commits: commitsEvery(5, 1000, 1300)}
		n.present = presentOf(n.history())
		urgent, _ := finding.Urgent(incidentsOf(n.findings(t)))
		if len(urgent) != 1 || urgent[0].Course.EndedBy.Kind != want {
			t.Errorf("with a join at %d: got %+v, want one incident with %s", joined, urgent, want)
		}
	}
}

// A member keeps rejoining from before the first stop until after the second one.
func TestTwoStopsDuringALoopAreTwoIncidents(t *testing.T) {
	n := night{members: rejoining(900, 1800), commits: func(s, end, last int) int {
		return inSpan(1500, 1700, last, commitsEvery(5, 1000, 1200)(s, end, last))(s)
	}}
	n.present = presentOf(n.history())
	var got []string
	for _, f := range n.findings(t) {
		if c := &f.Of.Course; f.Rule == "stalled" && f.Severity > finding.Notice {
			start := time.UnixMilli(nightTime(0))
			got = append(got, fmt.Sprintf("%.0f-%.0f", c.Onset.Sub(start).Seconds(), c.End.Sub(start).Seconds()))
		}
	}
	if want := "[995-1200 1495-1700]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

// The group has stood still since second 1000, and repeats that commit. A cut history begins with such a repetition.
func TestStopAtTheBeginningOfAHistoryIsALowerBound(t *testing.T) {
	for complete, want := range map[int]string{0: "billing is stuck, for 43 min", 3000: "billing is stuck, for at least 10 min"} {
		n := night{commits: commitsEvery(5, 1000, 2*nightSeconds), complete: complete}
		n.present = presentOf(n.history())
		if all := incidentsOf(n.findings(t)); len(all) != 1 || all[0].Summary() != want {
			t.Errorf("got %q, want %q", lists.Map(all, (*finding.Incident).Summary), want)
		}
	}
}

func TestPauseWithinTheToleranceIsOnlyANotice(t *testing.T) {
	const from = nightSeconds - 30
	for rule, n := range map[string]night{
		"stalled":    {commits: commitsEvery(5, from, 2*nightSeconds)},
		"no-members": {members: inSpan(from, 2*nightSeconds, "", "a")},
	} {
		all := n.findings(t)
		noteCases(t, all)
		if len(all) != 1 || all[0].Rule != rule || all[0].Severity != finding.Notice {
			t.Errorf("got %+v, want a notice of %s", all, rule)
		}
	}
}

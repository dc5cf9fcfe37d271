package rules_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
)

// polls returns some of a watch, five seconds apart, in which orders/0 gets a record in each second from an offset on.
func polls(n int, members string, end int, committed string) string {
	return fmt.Sprintf(`repeat %d every 5s as i
  tool call ListGroups@4
  tool members %s
  tool committed orders/0=%s
  tool offsets orders/0={{%d + 5 * i}}
end
`, n, members, committed, end)
}

// watchOf returns the lines of a watch, and the history of billing at its end.
func watchOf(t *testing.T, phases ...string) (lines, history string) {
	d := asking(newReport(), `{"Watch":60,"Backlog":{"Method":"fetch","Every":1}}`)
	feed.Packets(t, codec, state.Play(t, codec, "partition orders/0\n"+strings.Join(phases, "wait 5s\n")), d)
	var texts []string
	for _, l := range groupevents.Summarize(d.Report.Groups()[0].Events) {
		texts = append(texts, l.Bound.Moment(string(l.Kind)))
	}
	return strings.Join(d.events, ", "), strings.Join(texts, ", ")
}

func TestNewMemberGetsTimeForItsFirstCommit(t *testing.T) {
	lines, history := watchOf(t,
		polls(10, "app=orders/0", 0, "{{5 * i}}"), polls(20, "state=Empty", 50, "45"),
		polls(2, "other=orders/0", 150, "45"), polls(20, "other=orders/0", 160, "{{160 + 5 * i}}"))
	if want := "begin no-members, end no-members"; lines != want {
		t.Errorf("got the lines %q, want %q", lines, want)
	}
	if want := "cut, about stopped, about left, about joined, about resumed"; history != want {
		t.Errorf("got the history %q, want %q", history, want)
	}
}

func TestNewMemberGetsTimeForItsAssignment(t *testing.T) {
	lines, _ := watchOf(t,
		polls(10, "app=orders/0", 0, "{{5 * i}}"), polls(20, "state=Empty", 50, "45"),
		polls(2, "state=CompletingRebalance other=", 150, "45"), polls(20, "other=orders/0", 160, "{{160 + 5 * i}}"))
	if want := "begin no-members, end no-members"; lines != want {
		t.Errorf("got the lines %q, want %q", lines, want)
	}
}

// A slow group reads unevenly, so some polls show no trend. That is no sign of a recovery.
func TestDeclineOutlastsAPollWithoutATrend(t *testing.T) {
	rounds := "partition orders/0\n"
	for i, committed := range []int{0, 14, 15, 16, 17, 33, 34, 35, 36} {
		rounds += "wait 15s\n" + polls(1, "app=orders/0", 15*i, fmt.Sprint(committed))
	}
	d := asking(newReport(), `{"Watch":60,"Backlog":{"Method":"fetch","Every":1}}`)
	feed.Packets(t, codec, state.Play(t, codec, rounds), d)
	if got, want := strings.Join(d.changes, ", "), "warning lag-growing"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPollsContinueTheHistoryOfAGroup(t *testing.T) {
	_, history := watchOf(t,
		polls(10, "app=orders/0", 0, "{{5 * i}}"), polls(20, "app=orders/0", 50, "45"),
		polls(10, "app=orders/0", 150, "{{150 + 5 * i}}"), polls(1, "app=orders/0", 200, "7"))
	if want := "cut, about stopped, about resumed, about went-back"; history != want {
		t.Errorf("got %q, want %q", history, want)
	}
}

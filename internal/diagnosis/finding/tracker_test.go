package finding_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
)

func TestTracker(t *testing.T) {
	stalled := finding.Finding{Rule: "stalled", Subject: finding.Subject{Group: "g", Topic: "t", Partition: "0"}, Keys: []string{"t"}}
	worse, wider, other := stalled, stalled, stalled
	worse.Severity, wider.Subject.Partition, other.Keys = finding.Warning, "", []string{"u"}
	renamed := wider
	renamed.Subject.Client = "new"
	down := finding.Finding{Rule: "node-down", Subject: finding.Subject{Node: "1"}}
	again := down
	again.First = time.Unix(1, 0)
	moved := finding.Finding{Rule: "leaders-moved", EffectOf: "node-down"}
	alone, shrunk := finding.Finding{Rule: moved.Rule}, finding.Finding{Rule: "shrunk", EffectOf: "node-down"}
	type list = []finding.Finding
	var tracker finding.Tracker
	for i, step := range []struct {
		all        list
		sight      finding.Sight
		want, open string
	}{
		{all: list{stalled}, sight: finding.Unseen},
		{all: list{stalled, other}, sight: finding.Partly, want: "begin stalled 1, begin stalled 2"},
		{all: list{stalled}, want: "end stalled 2"},
		{all: list{worse}, sight: finding.Unseen},
		{all: list{worse}, want: "change stalled 1"},
		{all: list{wider}, want: "change stalled 1"},
		{sight: finding.Partly, open: "stalled"},
		{all: list{renamed}},
		{all: list{down, moved}, want: "begin node-down 3, begin leaders-moved 4 of node-down, end stalled 1"},
		{all: list{down, stalled}, sight: finding.Partly, want: "begin stalled 5", open: "node-down leaders-moved stalled"},
		{all: list{again, down}, want: "begin node-down 6, end leaders-moved 4 of node-down, end stalled 5"},
		{all: list{again, moved}, want: "change node-down 6, begin leaders-moved 7 of node-down, end node-down 3"},
		{all: list{down, down}, want: "begin node-down 8, end leaders-moved 7 of node-down"},
		{all: list{down, alone}, want: "begin leaders-moved 9, end node-down 8"},
		{all: list{down, moved}, want: "change node-down 6, change leaders-moved 9 of node-down"},
		{all: list{down, moved}},
		{all: list{down, moved, shrunk}, want: "change node-down 6, begin shrunk 10 of node-down"},
		{all: list{moved, shrunk}, want: "end node-down 6"},
		{all: list{moved, shrunk}},
	} {
		var got, open []string
		for _, c := range tracker.Update(step.all, time.Unix(int64(i), 0), func(*finding.Finding) finding.Sight { return step.sight }) {
			got = append(got, strings.TrimSuffix(fmt.Sprintf("%s %s %d of %s", c.Event, c.Rule, c.ID, c.EffectOf), " of "))
		}
		if text := strings.Join(got, ", "); text != step.want {
			t.Errorf("step %d: got %q, want %q", i, text, step.want)
		}
		for _, f := range tracker.Open() {
			open = append(open, f.Rule)
		}
		if text := strings.Join(open, " "); step.open != "" && text != step.open {
			t.Errorf("step %d: %q are open, want %q", i, text, step.open)
		}
	}
}

func TestOnsets(t *testing.T) {
	var tracker finding.Tracker
	all := []finding.Finding{{Keys: []string{"a"}}, {Keys: []string{"b"}, Triage: finding.Triage{State: finding.Over}}}
	for i := range int64(2) {
		tracker.Update(all, time.Unix(i, 0), func(*finding.Finding) finding.Sight { return finding.Checked })
	}
	for keys, want := range map[string]time.Time{"a": time.Unix(0, 0), "c a d": time.Unix(0, 0), "b": {}, "c": {}} {
		if got := tracker.Onsets()(&finding.Finding{Keys: strings.Fields(keys)}); !got.Equal(want) {
			t.Errorf("%s: got %v, want %v", keys, got, want)
		}
	}
}

func checked(*finding.Finding) finding.Sight { return finding.Checked }

func TestEachCauseIsToldOnce(t *testing.T) {
	var tracker finding.Tracker
	got := ""
	for i, cause := range strings.Fields("a a b a b c") {
		for _, c := range tracker.Update([]finding.Finding{{Cause: cause}}, time.Unix(int64(i), 0), checked) {
			got += fmt.Sprintf("%d %s %s; ", i, c.Event, c.Cause)
		}
	}
	if got != "0 begin a; 2 change b; 5 change c; " {
		t.Error(got)
	}
}

func TestRecoveryIsToldOnce(t *testing.T) {
	for severity, want := range map[finding.Severity]string{finding.Warning: "[2 0 1 0]", finding.Notice: "[2 0 0 0]"} {
		var tracker finding.Tracker
		var got []int
		all := []finding.Finding{{Rule: "a", Severity: severity}, {Rule: "b", Severity: severity, EffectOf: "a"}}
		for i, state := range []finding.State{finding.New, finding.New, finding.Over, finding.Over} {
			all[0].Triage.State, all[1].Triage.State = state, state
			got = append(got, len(tracker.Update(all, time.Unix(int64(i), 0), checked)))
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v events, want %s", severity, got, want)
		}
	}
}

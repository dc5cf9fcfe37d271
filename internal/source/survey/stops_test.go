package survey_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// lives say whether the group billing has its member in a round.
var lives = map[string]func(round int) bool{
	"hangs":    func(int) bool { return true },
	"exits":    func(round int) bool { return round < 4 },
	"restarts": func(round int) bool { return round%6 < 4 },
}

// stopAt watches a group that stands after 50 values of JSON, before the given ones. From round 50 on, it is past them if
// it skips. The result has the events, and the finding at round 45.
func stopAt(t *testing.T, isAlive func(int) bool, skips bool, unread ...string) (events string, f *finding.Finding) {
	c, p, s := withLog(t, 50)
	p.write(plain, values(50, `{"id":1}`)...)
	p.write(plain, unread...)
	events = c.events(s, 80, func(v service, round int) {
		g := c.groups["billing"]
		switch {
		case !isAlive(round) && g.offsets[0] == 50:
			g.state, g.members = "Empty", nil
		case g.members == nil:
			g.state, g.members, c.starts = "Stable", [][]any{{0}}, c.starts+1
		}
		if round == 45 {
			all := v.Incidents()
			if len(all) != 1 {
				t.Errorf("got %d incidents", len(all))
			}
			f = all[0].Root()
		}
		if skips && round == 50 {
			g.offsets[0] = p.end
		}
	})
	return events, f
}

func hasSkip(f *finding.Finding) bool { return strings.Contains(fmt.Sprint(f.Steps), "kscope seek") }

func TestStopIsOneIncidentWhateverItsMembersDo(t *testing.T) {
	for name, isAlive := range lives {
		events, f := stopAt(t, isAlive, true, slices.Concat([]string{"POISON"}, values(50, `{"id":1}`))...)
		if f.Cause != "poison-record" || f.Offset == nil || *f.Offset != 50 || !hasSkip(f) {
			t.Errorf("%s: got %s with %+v", name, f.Text, f.Steps)
		}
		if strings.Count(events, " warning ") != 2 || !strings.Contains(events, ": end 1 warning ") {
			t.Errorf("%s: want one warning that ends, got\n%s", name, events)
		}
	}
}

func TestNewFormatIsNotSkipped(t *testing.T) {
	for name, isAlive := range lives {
		_, f := stopAt(t, isAlive, false, values(50, "a,1")...)
		if f.Cause != "poison-record" || hasSkip(f) || !strings.Contains(f.Remedy, "do not skip") {
			t.Errorf("%s: got %s with %+v", name, f.Text, f.Steps)
		}
	}
}

func TestWhatKeepsStartingNeedsNoStart(t *testing.T) {
	_, f := stopAt(t, lives["restarts"], false, values(50, `{"id":1}`)...)
	if f.Rule != "stalled" || !strings.Contains(f.Headline.Now, "crashes at each start") || strings.Contains(f.Remedy, "Start") {
		t.Errorf("got %s: %q with %q", f.Rule, f.Headline.Now, f.Remedy)
	}
}

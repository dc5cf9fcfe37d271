package finding_test

import (
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
)

func TestShortFormOnlyHasEventsThatTellMore(t *testing.T) {
	pill, loss := stall("billing"), stall("billing")
	pill.NamesCause = true
	loss.Kind, loss.Flow = finding.Damage, finding.Flow{}
	for name, c := range map[string]struct {
		finding.Finding
		events []groupevents.Kind
		want   bool
	}{
		"a member leaves before a stop": {stall("billing"), []groupevents.Kind{groupevents.Left}, true},
		"only the pauses of a state":    {stall("billing"), []groupevents.Kind{groupevents.Stopped, groupevents.Resumed}, false},
		"the cause is known":            {pill, []groupevents.Kind{groupevents.Left}, false},
		"a loss with its commit":        {loss, []groupevents.Kind{groupevents.Left, groupevents.Joined, groupevents.Resumed}, true},
		"a loss without one":            {loss, []groupevents.Kind{groupevents.Left}, false},
		"more than the room":            {loss, []groupevents.Kind{groupevents.Left, groupevents.Moved, groupevents.Joined, groupevents.Resumed}, false},
	} {
		all := afterFiveMinutes(c.Finding)
		for _, kind := range c.events {
			all[0].History = append(all[0].History, groupevents.Line{Event: groupevents.Event{Kind: kind, At: noon}, Text: "It happened"})
		}
		text := shortOf(t, all)
		if strings.Contains(text, "\n  12:00:00  It happened.\n") != c.want || !strings.Contains(text, "It stands at 7.") {
			t.Errorf("%s: got\n%s", name, text)
		}
	}
}

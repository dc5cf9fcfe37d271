package finding_test

import (
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/chronicle"
	"github.com/kscope/kscope/internal/diagnosis/finding"
)

func TestShortFormOnlyHasEventsThatTellMore(t *testing.T) {
	pill, loss := stall("billing"), stall("billing")
	pill.NamesCause = true
	loss.Kind, loss.Flow = finding.Damage, finding.Flow{}
	for name, c := range map[string]struct {
		finding.Finding
		events []chronicle.Kind
		want   bool
	}{
		"a member leaves before a stop": {stall("billing"), []chronicle.Kind{chronicle.Left}, true},
		"only the pauses of a state":    {stall("billing"), []chronicle.Kind{chronicle.Stopped, chronicle.Resumed}, false},
		"the cause is known":            {pill, []chronicle.Kind{chronicle.Left}, false},
		"a loss with its commit":        {loss, []chronicle.Kind{chronicle.Left, chronicle.Joined, chronicle.Resumed}, true},
		"a loss without one":            {loss, []chronicle.Kind{chronicle.Left}, false},
		"more than the room":            {loss, []chronicle.Kind{chronicle.Left, chronicle.Moved, chronicle.Joined, chronicle.Resumed}, false},
	} {
		all := afterFiveMinutes(c.Finding)
		for _, kind := range c.events {
			all[0].History = append(all[0].History, chronicle.Line{Event: chronicle.Event{Kind: kind, At: noon}, Text: "It happened"})
		}
		text := shortOf(t, all)
		if strings.Contains(text, "\n  12:00:00  It happened.\n") != c.want || !strings.Contains(text, "It stands at 7.") {
			t.Errorf("%s: got\n%s", name, text)
		}
	}
}

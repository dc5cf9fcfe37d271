package lagtable

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/report"
)

// Total describes the partitions of a group together.
type Total struct {
	Trend     string        // the worst one, for JSON
	Age       time.Duration // of the oldest unread record that is known
	AgeText   string
	Seconds   *float64 // nil if a partition can have an older one
	FromStart bool     // some partitions count from the start of their logs
	BeyondEnd bool     // see MarkBeyondEnd
}

// TotalOf returns the total of a group.
func TotalOf(g report.Group) Total {
	oldest, isCertain := oldestOf(g)
	t := Total{Age: oldest.Backlog.Age, AgeText: ageText(oldest), FromStart: countsFromStart(g)}
	t.BeyondEnd = slices.ContainsFunc(g.Partitions, isBeyondEnd)
	if isCertain {
		t.Seconds = backlogOf(oldest).LagSeconds
	} else if t.AgeText != "" {
		t.AgeText = "at least " + report.DurationText(t.Age)
	}
	for _, worse := range []string{"shrinking", "growing", "stalled"} {
		if slices.ContainsFunc(g.Partitions, func(l report.Lag) bool { return l.Trend == worse }) {
			t.Trend = worse
		}
	}
	return t
}

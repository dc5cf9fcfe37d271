package inventory

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// longestWait returns the wait of a group. It is a lower limit if a partition can have a longer one.
func longestWait(g report.Group) (longest model.TimeLag) {
	atLeast := hasUnknownLag(g)
	isSurvey := slices.ContainsFunc(g.Partitions, func(l report.Lag) bool { return l.Wait.Method != "" }) // traffic examines none
	for _, l := range g.Partitions {
		atLeast = atLeast || l.Wait.AtLeast || isSurvey && !l.Wait.IsExamined()
		mayBeMarkers := l.Wait.Method == "" && l.Records <= flow.Markers
		if !mayBeMarkers && l.Wait.Duration >= longest.Duration {
			longest = l.Wait
		}
	}
	longest.AtLeast = atLeast
	return longest
}

// secondsOf returns a wait for JSON, or nil if it is not certain.
func secondsOf(w model.TimeLag) *float64 {
	if !w.IsExamined() {
		return nil
	}
	return new(w.Round(time.Millisecond).Seconds())
}

// hasUnknownLag reports whether the lag of a group lacks partitions that can have records.
func hasUnknownLag(g report.Group) bool {
	return slices.ContainsFunc(g.Unknown, func(l report.Lag) bool { return l.End != 0 })
}

// partitionsOf returns all partitions of a group in their order.
func partitionsOf(g report.Group) []report.Lag {
	all := slices.Concat(g.Partitions, g.Unknown)
	slices.SortStableFunc(all, func(x, y report.Lag) int { return cmp.Or(cmp.Compare(x.Topic, y.Topic), cmp.Compare(x.Index, y.Index)) })
	return all
}

// lagOf adds up some partitions.
func lagOf(all ...report.Lag) LagSum {
	var g report.Group
	for _, l := range all {
		if l.Records < 0 {
			g.Unknown = append(g.Unknown, l)
		} else {
			g.Partitions, g.Lag = append(g.Partitions, l), g.Lag+l.Records
		}
	}
	if g.Partitions == nil {
		return LagSum{}
	}
	wait := longestWait(g)
	sum := LagSum{
		Records: new(g.Lag), Partial: hasUnknownLag(g), Wait: wait.Duration, WaitText: signs.WaitText(wait), Seconds: secondsOf(wait),
		FromStart: slices.ContainsFunc(g.Partitions, func(l report.Lag) bool { return l.FromStart && l.Records > 0 }),
		BeyondEnd: slices.ContainsFunc(g.Partitions, isBeyondEnd),
	}
	for _, worse := range []string{"shrinking", "growing", "stalled"} {
		if slices.ContainsFunc(g.Partitions, func(l report.Lag) bool { return l.Trend == worse }) {
			sum.Trend = worse
		}
	}
	return sum
}

package incident

import (
	"math"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// isFarAbove reports whether a measure is clearly worse. The margin keeps small numbers from mattering.
func isFarAbove[N ~int | ~int64 | ~float64](now, before, margin N) bool {
	return float64(now) > worseFactor*float64(before)+float64(margin)
}

// hasNotMoved reports whether the group of a finding has the same offsets as in the baseline.
func hasNotMoved(old, f *finding.Finding) bool {
	before, now := old.Extent.Backlog, f.Extent.Backlog
	return before != nil && now != nil && before.Committed == now.Committed
}

// waitsLess reports whether the records of a group have not yet waited as long as they were late in the baseline.
func waitsLess(old, f *finding.Finding) bool {
	now := f.Extent.Backlog
	return now != nil && now.Wait > 0 && max(now.Wait, f.Extent.Delay) < old.Extent.Delay
}

// worsening returns a clause about a finding of the baseline if the current finding is clearly worse, or else "".
func worsening(earlier *finding.Incident, f *finding.Finding) string {
	old := earlier.Root()
	isSameBacklog := hasNotMoved(old, f) && old.Extent.Backlog.Lag > 0 && !old.IsOver
	isAbandoned := isSameBacklog && old.Extent.Backlog.Members+f.Extent.Backlog.Members == 0
	limit := old.Severity
	if earlier.Triage.Folded || isAbandoned || waitsLess(old, f) {
		limit = max(limit, finding.Warning) // a shorter look can lack the past that made the finding a notice
	}
	lasted := old.Last.Sub(old.First)
	hasReturned := old.IsOver && !f.IsOver
	switch {
	case f.Severity > limit:
		return "it was a " + old.Severity.String()
	case isAbandoned, isSameBacklog && old.Severity > finding.Notice:
		return "" // the backlog of a known standstill grows by itself
	case hasReturned && isFarAbove(f.Last.Sub(f.First), lasted, waitMargin):
		return "it ended after " + words.Duration(lasted)
	case old.Extent.Backlog != nil && f.Extent.Backlog != nil && f.Kind == finding.Harm:
		return worseBacklog(old, f)
	case old.Rule != f.Rule:
		return "" // the rules count different things
	}
	return worseAmount(old, f)
}

func secondsText(s float64) string {
	return words.Duration(time.Duration(s * float64(time.Second)))
}

func worseBacklog(old, f *finding.Finding) string {
	before, now := &old.Extent, &f.Extent
	lag := before.Backlog.Lag
	if before.Delay > before.Backlog.Wait { // the group had caught up at the end
		lag = max(lag, old.Count)
	}
	waited := max(before.Backlog.Wait, before.Delay)
	switch {
	case isFarAbove(max(now.Backlog.Wait, now.Delay), waited, waitMargin.Seconds()):
		return "records waited for " + secondsText(waited)
	case isFarAbove(now.Backlog.Lag, lag, lagMargin):
		return "the lag was " + words.Number(before.Backlog.Lag)
	}
	return ""
}

func worseAmount(old, f *finding.Finding) string {
	before, now := &old.Extent, &f.Extent
	scale := 1.0
	period := ""
	if before.Period > 0 && now.Period > 0 {
		scale = now.Period / before.Period
		period = " in " + secondsText(before.Period)
	} else if lasted := old.Last.Sub(old.First); lasted > 0 {
		scale = max(1, f.Last.Sub(f.First).Seconds()/lasted.Seconds())
	}
	scale = max(scale, math.Sqrt(scale)) // events come in bursts, of which a short look can have more than its share
	isMore := func(n, earlier int64) bool {
		return earlier > 0 && isFarAbove(float64(n), float64(earlier)*scale, countMargin)
	}
	switch {
	case before.Delay > 0 && isFarAbove(now.Delay, before.Delay, delayMargin.Seconds()):
		return "the delay was " + secondsText(before.Delay)
	case before.Partitions > 0 && isFarAbove(now.Partitions, before.Partitions, partitionsMargin):
		return "it had " + words.Count(before.Partitions, "partition")
	case isMore(f.Records, old.Records):
		return "it had " + words.Count(old.Records, "record") + period
	case f.Kind != finding.Advice && isMore(f.Count, old.Count):
		return "it occurred " + words.Times(old.Count) + period
	}
	return ""
}

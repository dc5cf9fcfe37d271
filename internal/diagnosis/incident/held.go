package incident

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/traffic"
)

// HeldBack appends the past incidents of groups to those of the producers whose aborted transactions explain them. It
// returns the other incidents of groups.
func HeldBack(groups, producers [][]finding.Finding, aborts []traffic.Abort) (rest [][]finding.Finding) {
	for _, in := range groups {
		i := slices.IndexFunc(producers, func(p []finding.Finding) bool { return hasHeld(&p[0], &in[0], aborts) })
		if i < 0 {
			rest = append(rest, in)
			continue
		}
		follow(in, &producers[i][0])
		producers[i] = slices.Concat(producers[i], in)
	}
	return rest
}

// hasHeld reports whether an effect has begun during the transactions of a cause, and has ended with the first commit
// after the abort of one in its topic.
func hasHeld(cause, effect *finding.Finding, aborts []traffic.Abort) bool {
	if effect.Triage.State != finding.Over || !slices.Contains(CausesOf(effect.Rule), cause.Rule) {
		return false
	}
	if cause.First.Sub(effect.First) > recoveryTime {
		return false
	}
	return slices.ContainsFunc(aborts, func(a traffic.Abort) bool {
		at := time.UnixMilli(a.At)
		isOfCause := a.ID == cause.Subject.Transaction && !at.After(cause.Last)
		isEnd := effect.First.Before(at) && !effect.Last.Before(at) && effect.Last.Sub(at) <= signs.RareCommitTime
		return isOfCause && isEnd && slices.Contains(a.Topics, effect.Subject.Topic)
	})
}

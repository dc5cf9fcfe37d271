package report

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

// Waits returns the questions that further rounds can decide in the time left. Longest is the time limit of the whole check.
// Waits changes no finding, so a saved check needs only its rounds.
func (r *Report) Waits(left, longest time.Duration) []traffic.Wait {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.inquire()
	q.Patience = check.Patience{Left: left, Longest: longest}
	hasFinding := map[string]bool{} // about a state; damage is done, however the group goes on
	for _, f := range r.askedPart(q, r.detect(q)) {
		hasFinding[f.Subject.Group] = hasFinding[f.Subject.Group] || f.Result().Kind != finding.Damage
	}
	hasHistory := slices.ContainsFunc(q.Groups(), func(g *model.Group) bool { return g.Status.Former != nil })
	for _, g := range r.coveredGroups() {
		_, isPrompt := slices.BinarySearch(r.summary.Prompt, g.Name) // a prompt group needs neither a history nor commits
		lacksPast := !isPrompt && !hasHistory && signs.HasMembers(g)
		isOpen := func(s *signs.Standing) bool {
			matters := q.Covers(s.Topic) && !s.IsGone()
			lacksCommits := !isPrompt && needsCommits(q, s, hasHistory)
			return matters && (lacksCommits || canChange(s, left))
		}
		decidable := signs.DecidableFor(q, q.GroupOutages(g.Name))
		switch {
		case g.Status.Rebalancing.IsOngoing(), lacksPast, slices.ContainsFunc(signs.StandingsOf(q, g), isOpen):
			q.Await(words.GroupName(g), decidable)
		case hasFinding[g.Name]:
			// Rules take a state for lasting if it has held for most of a check, however short that is.
			q.Await(words.GroupName(g), min(decidable, longest-q.Now.Sub(lastChange(g))))
		}
	}
	isNamed := func(g *model.Group) bool { return slices.Contains(q.Named, g.Name) }
	named := lists.Map(lists.Where(r.coveredGroups(), isNamed), words.GroupName)
	for i, w := range q.Waits {
		q.Waits[i].IsNamed = slices.Contains(named, w.Subject)
	}
	return q.Waits
}

// lastChange returns when the history or the rounds have last shown other members of a group, or zero.
func lastChange(g *model.Group) time.Time {
	at, _ := g.LastChange()
	seen := g.Status.Empty.From
	if signs.HasMembers(g) {
		seen = g.StableSince()
	}
	if seen.After(g.Status.First) {
		return model.Later(at, seen)
	}
	return at
}

// needsCommits reports whether only rounds can show the commits of a flow that has work.
func needsCommits(q *check.Pass, s *signs.Standing, hasHistory bool) bool {
	switch {
	case !s.Cursors[0].Flow.Recalled.IsZero():
		return false
	case hasHistory && !s.HasReader:
		return false // the group has not committed in all of the history
	}
	return s.Lag > 0 || signs.InflowOf(q, s.Topic).Records > 0
}

// canChange reports whether a flow can get a trend or become overdue within a time.
func canChange(s *signs.Standing, left time.Duration) bool {
	switch {
	case s.Lacks == consumerlag.LacksTrend, s.IsSlipping:
		return true
	case s.IsOverdue:
		return false
	case s.State == consumerlag.FallsBehind:
		return s.Wait+left >= s.Tolerance.Wait
	case s.State == consumerlag.NotKnown:
		// A partition that has never moved gets the whole wait as its pause, once it has been watched for a commit.
		return !s.Until.IsZero() && s.Wait+left >= s.Limit
	case s.State == consumerlag.KeepsUp && !s.IsDelayed:
		hasMissedCommit := s.Pause > s.Usual && s.Pause+left >= s.Limit
		return hasMissedCommit || s.Wait >= s.Limit
	}
	return false
}

package incident

import (
	"slices"
	"sort"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// weighHarm makes the findings that need harm harmless, if the account of records shows that there was no harm in their
// time.
func weighHarm(q *check.Pass, found []*item) {
	if !signs.FlowsPromptly(q) {
		return // the traffic would not show the harm
	}
	troubles := union(lists.Map(lists.Where(found, isTrouble), func(f *item) model.Period {
		return model.Period{From: f.First, To: f.Last}
	}))
	for _, f := range lists.Where(found, func(f *item) bool {
		return f.Plays(check.RoleNeedsHarm) && f.Severity > finding.Notice
	}) {
		during := model.Period{From: f.First.Add(-guarantees.LateAfter), To: f.Last.Add(guarantees.LateAfter)}
		i := sort.Search(len(troubles), func(i int) bool { return !troubles[i].To.Before(during.From) })
		if i == len(troubles) || troubles[i].From.After(during.To) {
			f.weigh(costsOnlyTime)
			f.Role |= check.RoleAside
			if f.Excuse != nil {
				f.Text = f.Excuse.Text
				f.Headline = finding.Phrase{}
				f.Steps = finding.Steps{Remedy: f.Excuse.Remedy}
			}
			f.Say("The traffic shows no delay from that: no request timed out, and no record was left waiting or %s late",
				words.Duration(guarantees.LateAfter))
		}
	}
}

// weighHarmless makes a harmless finding a warning if the records of one of its clients were long delayed for just its time.
// Alone, the finding can be chance, and the delay a deployment.
func weighHarmless(found []*item) {
	delays := lists.Where(found, func(f *item) bool { return lateRecords.selects(f) && f.Silence >= signs.LastingDelay })
	for _, f := range lists.Where(found, func(f *item) bool { return f.Plays(check.RoleAside) && f.Outage != nil }) {
		coincides := func(late *item) bool {
			apart := late.First.Sub(f.First).Abs() + late.Last.Sub(f.Last).Abs()
			return f.Outage.Affects(late.Client) && 2*apart < late.Silence
		}
		if slices.ContainsFunc(delays, coincides) {
			f.weigh(coincidesWithLag)
			f.Role &^= check.RoleAside
		}
	}
}

// union sorts periods, and joins overlapping periods.
func union(periods []model.Period) (all []model.Period) {
	slices.SortStableFunc(periods, func(a, b model.Period) int { return a.From.Compare(b.From) })
	for _, p := range periods {
		if last := len(all) - 1; last >= 0 && !p.From.After(all[last].To) {
			all[last].To = model.Later(all[last].To, p.To)
		} else {
			all = append(all, p)
		}
	}
	return all
}

// isTrouble reports whether a finding is harm, or a fault that matters without harm. A delay only damages records through a
// timeout or a rebalance, which is a finding too.
func isTrouble(f *item) bool {
	if f.Kind == finding.Damage {
		return f.Plays(check.RoleDelays)
	}
	isFault := f.Severity > finding.Notice && !f.Plays(check.RoleNeedsHarm)
	return isFault || f.Kind == finding.Harm && !f.Plays(check.RoleHandover)
}

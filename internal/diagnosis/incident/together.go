package incident

import (
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
)

// Together joins the past stalls of several groups that have ended at the same time. A history does not show the
// outage of a broker, or of something else that they share, but that is more likely than a fault of each consumer.
func Together(all [][]finding.Finding, causes *cause.Catalog) (joined [][]finding.Finding) {
	isEndedStall := func(in []finding.Finding) bool {
		return slices.Contains(sharedStalls, in[0].Rule) && in[0].Triage.State == finding.Over
	}
	stalls := lists.Where(all, isEndedStall)
	joined = slices.DeleteFunc(slices.Clone(all), isEndedStall)
	slices.SortStableFunc(stalls, func(a, b []finding.Finding) int { return a[0].Last.Compare(b[0].Last) })
	for len(stalls) > 0 {
		var groups []string
		n := 0
		for ; n < len(stalls) && stalls[n][0].Last.Sub(stalls[0][0].Last) <= recoveryTime; n++ {
			groups = lists.AppendNew(groups, stalls[n][0].Subject.Group)
		}
		if len(groups) < leastTogether {
			joined, stalls = append(joined, stalls[0]), stalls[1:]
		} else {
			joined, stalls = append(joined, commonStall(stalls[:n], groups, causes)), stalls[n:]
		}
	}
	return joined
}

// commonStall returns one incident for some stalls in the order of their ends.
func commonStall(stalls [][]finding.Finding, groups []string, causes *cause.Catalog) []finding.Finding {
	first, effects := &stalls[0][0], slices.Concat(stalls...)
	c, _ := causes.ByID("shared-outage")
	head := finding.Finding{
		Rule: first.Rule, Title: first.Title, Kind: first.Kind, Cause: c.ID, Remedy: c.Remedy(cause.Unknown), Leads: true,
		Text:  fmt.Sprintf("%s made no progress at the same time", words.Count(len(groups), "group")),
		First: first.First, Last: stalls[len(stalls)-1][0].Last,
	}
	for _, in := range stalls {
		head.Severity = max(head.Severity, in[0].Severity)
		if in[0].First.Before(head.First) {
			head.First = in[0].First
		}
	}
	head.Why = []finding.Reason{{Severity: head.Severity, Text: "It is as severe as the worst of these stalls."}}
	head.Evidence = []string{
		fmt.Sprintf("%s went on within %s of each other.",
			words.Some(lists.Each(groups, words.Quoted)), words.Duration(head.Last.Sub(first.Last))),
		c.Meaning(cause.Unknown),
	}
	head.Period = finding.Period{Start: head.First.UTC(), End: head.Last.UTC()}
	head.Triage = finding.Triage{State: finding.Over, Label: c.Title, Reason: fmt.Sprintf("It lasted %s, from %s to %s.",
		words.Duration(head.Last.Sub(head.First)), words.Clock(head.First), words.Clock(head.Last))}
	follow(effects, &head)
	return append([]finding.Finding{head}, effects...)
}

// follow makes the findings of some incidents the effects of another finding.
func follow(effects []finding.Finding, head *finding.Finding) {
	for i := range effects {
		f := &effects[i]
		f.Triage, f.Leads = head.Triage, false
		if f.EffectOf == "" {
			f.EffectOf, f.Remedy, f.Risky = head.Rule, head.Remedy, nil
		}
	}
}

package incident

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// InHindsight returns the incidents of a replay with their periods and their last states. Of minor ones that recur, it
// keeps the longest.
func InHindsight(all [][]finding.Finding, replay model.Period) (kept [][]finding.Finding) {
	each := slices.Concat(all...)
	isNeedless := func(f finding.Finding) bool { return isByproduct(f, each) || isFirstWait(f) }
	for _, in := range all {
		if periodOf(in).To.Before(replay.From) || len(in) == 1 && isNeedless(in[0]) {
			continue
		}
		in = append(in[:1], slices.DeleteFunc(in[1:], isNeedless)...)
		date(in, replay)
		i := slices.IndexFunc(kept, func(other []finding.Finding) bool {
			return isMinor(&in[0]) && isMinor(&other[0]) && in[0].IsLike(&other[0])
		})
		if i < 0 {
			kept = append(kept, in)
			continue
		}
		if periodOf(in).Length(replay.To) > periodOf(kept[i]).Length(replay.To) {
			kept[i] = in
		}
		const again = "This is the longest of several such times."
		if head := &kept[i][0]; !slices.Contains(head.Evidence, again) {
			head.Evidence = append(head.Evidence, again)
		}
	}
	return kept
}

// isByproduct reports whether a finding is a past trend that adds nothing to another fault of its group at that time:
// the lag has mostly grown during a standstill, or has stayed small. Whether it shows depends on the steps of the replay.
func isByproduct(lag finding.Finding, all []finding.Finding) bool {
	if !slices.Contains(backlogs, lag.Rule) || lag.Triage.State != finding.Over {
		return false
	}
	return slices.ContainsFunc(all, func(f finding.Finding) bool {
		overlap := min(f.Last.Sub(f.First), f.Last.Sub(lag.First), lag.Last.Sub(f.First))
		isFault := f.Rule != lag.Rule && f.Severity > finding.Notice && overlap >= -lately
		isMost := slices.Contains(standstills, f.Rule) && 2*overlap > lag.Last.Sub(lag.First)
		return isMost || isFault && isSmallLag(&lag)
	})
}

// isSmallLag reports whether a finding is about a trend in which no record has waited for long.
func isSmallLag(f *finding.Finding) bool {
	b := f.Extent.Backlog
	return slices.Contains(backlogs, f.Rule) && b != nil && b.Wait < lately.Seconds()
}

// isFirstWait reports whether a finding is only the time up to the first commit of a group.
func isFirstWait(f finding.Finding) bool {
	isBrief := f.Triage.State == finding.Over && f.Last.Sub(f.First) < signs.RareCommitTime
	return isBrief && f.Severity == finding.Notice && slices.Contains(missingCommits, f.Rule)
}

func isMinor(f *finding.Finding) bool {
	isHarmless := f.Kind < finding.Harm && f.Offsets == nil
	return f.Severity == finding.Notice && (f.Triage.Folded || isHarmless)
}

// periodOf returns the time of an incident. Notices do not prolong a fault, and trends have no exact times.
func periodOf(in []finding.Finding) model.Period {
	var v model.Evidence
	for i := range in {
		f := &in[i]
		if i == 0 || f.Severity > finding.Notice && !slices.Contains(backlogs, f.Rule) {
			v.Add(model.Seen{At: f.First}, 1)
			v.Add(model.Seen{At: f.Last}, 1)
		}
	}
	return model.Period{From: v.First, To: v.Last}
}

// date gives an incident the triage that its end allows.
func date(in []finding.Finding, replay model.Period) {
	head, p := &in[0], periodOf(in)
	goesOn := slices.ContainsFunc(in, func(f finding.Finding) bool {
		isEvent := f.Offsets != nil || f.Kind == finding.Damage || f.Subject.Group == ""
		recurs := replay.To.Sub(f.Last) <= min(lately, f.Last.Sub(f.First)/4)
		return f.Triage.State != finding.Over && (!isEvent || recurs)
	})
	t, from, to := head.Triage, words.ClockBefore(p.From, replay.To), words.ClockBefore(p.To, replay.To)
	length := p.Length(replay.To)
	if !p.From.After(replay.From) {
		from += " or earlier"
	}
	switch {
	case t.State == finding.Usual:
	case goesOn:
		t.State, t.Reason = finding.Ongoing, fmt.Sprintf("It began at %s, and still showed at %s.", from, to)
	case from == to:
		t.State, t.Reason = finding.Over, "It happened at "+to+"."
	default:
		t.State, t.Reason = finding.Over, fmt.Sprintf("It lasted %s, from %s to %s.", words.Duration(length), from, to)
	}
	isRestart := len(in) == 1 && slices.Contains(goneReaders, head.Rule) && length <= restartTime
	if isRestart && t.State == finding.Over {
		head.Severity = finding.Notice
		head.Why = append(head.Why, finding.Reason{Text: "The group was back as soon as after a deployment."})
		t.Folded, t.Label = t.Folded || length <= signs.HandoverTime, "Groups that had no members briefly, as in a deployment"
	}
	if len(in) == 1 && t.State == finding.Over && isSmallLag(head) {
		head.Severity = finding.Notice
		head.Why = append(head.Why, finding.Reason{Text: "Its records did not wait for long."})
		t.Folded, t.Label = true, "Groups that were behind briefly, as after a burst"
	}
	for i := range in {
		in[i].Triage, in[i].Period = t, finding.Period{Start: p.From.UTC()}
		if !goesOn || t.State == finding.Usual {
			in[i].Period.End = p.To.UTC()
		}
	}
}

// WithPast adds the incidents of replays to the present ones. If both have the same incident, the more severe form
// stays, and the result lacks the other one.
func WithPast(present []finding.Finding, past [][]finding.Finding) (all []finding.Finding, rest [][]finding.Finding) {
	rest = slices.Clone(past)
	for _, in := range finding.Split(present) {
		head := &in[0]
		i := slices.IndexFunc(rest, func(old []finding.Finding) bool {
			end := old[0].Period.End
			overlaps := end.IsZero() || !head.First.After(end)
			return overlaps && slices.ContainsFunc(old, func(f finding.Finding) bool { return f.IsLike(head) })
		})
		if i >= 0 {
			old := &rest[i][0]
			isTold := old.Severity == head.Severity && !head.Last.After(old.Period.End)
			if isTold || old.Severity > head.Severity && head.Triage.State != finding.Usual {
				continue
			}
			in = slices.Concat(in, untold(rest[i][1:], head, present))
			for j := range in {
				in[j].Period.Start = old.Period.Start
				if t := &in[j].Triage; t.State == finding.Ongoing && old.Triage.State == t.State && !t.Folded {
					t.Reason = old.Triage.Reason
				}
			}
			rest = slices.Delete(rest, i, i+1)
		}
		in, rest = absorb(in, rest)
		all = append(all, in...)
	}
	return finding.SortIncidents(append(all, slices.Concat(rest...)...)), rest
}

// untold returns the past effects of a present finding that the present lacks, with its triage.
func untold(effects []finding.Finding, head *finding.Finding, present []finding.Finding) (all []finding.Finding) {
	for _, old := range effects {
		isTold := slices.ContainsFunc(present, func(f finding.Finding) bool { return f.IsLike(&old) })
		if !isTold && old.Severity <= head.Severity {
			old.Triage, old.Period, old.Leads = head.Triage, head.Period, false
			all = append(all, old)
		}
	}
	return all
}

// absorb removes from past incidents what a present one has among its effects. The present knows more causes, so it
// also takes over what has followed from these.
func absorb(in []finding.Finding, past [][]finding.Finding) (whole []finding.Finding, rest [][]finding.Finding) {
	isTold := func(old finding.Finding) bool {
		return slices.ContainsFunc(in[1:], func(f finding.Finding) bool {
			return f.IsLike(&old) && !f.First.After(old.Last) && f.Severity >= old.Severity
		})
	}
	whole = slices.Clone(in)
	for _, old := range past {
		others := slices.DeleteFunc(slices.Clone(old), isTold)
		switch {
		case isTold(old[0]):
		case goesOnBecause(&old[0], &in[0]):
			others[0].EffectOf, others[0].Remedy, others[0].Risky = in[0].Rule, in[0].Remedy, in[0].Risky
		default:
			rest = append(rest, others)
			continue
		}
		whole = append(whole, others...)
		start := cmp.Or(whole[0].Period.Start, old[0].Period.Start)
		for i := range whole {
			whole[i].Period.Start = start
		}
	}
	return whole, rest
}

// goesOnBecause reports whether a present finding can explain one of the same group whose history has no end.
func goesOnBecause(old, present *finding.Finding) bool {
	isOfGroup := present.Subject.Group != "" && old.Subject.Group == present.Subject.Group
	mayFollow := present.Severity >= old.Severity && slices.Contains(CausesOf(old.Rule), present.Rule)
	return isOfGroup && mayFollow && old.Triage.State == finding.Ongoing
}

package incident

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

// Recall takes over the incidents of a replay, and reports whether it has any. Of minor ones that recur, it keeps the longest.
func (s *Store) Recall(replay *Store, history model.Period) bool {
	var kept [][]*episode
	slices.SortFunc(replay.all, func(a, b *episode) int { return a.Episode.ID - b.Episode.ID })
	for _, in := range replay.incidents() {
		in = append(in[:1], slices.DeleteFunc(in[1:], (*episode).isFirstWait)...)
		in = withoutAftermath(in)
		if periodOf(in).To.Before(history.From) || len(in) == 1 && in[0].isFirstWait() {
			continue
		}
		if len(in) == 1 && slices.ContainsFunc(replay.all, in[0].isPhaseOf) {
			continue
		}
		for _, e := range in[1:] {
			e.cause = in[0]
		}
		i := slices.IndexFunc(kept, func(other []*episode) bool {
			return in[0].isMinor() && other[0].isMinor() && in[0].IsLike(&other[0].Finding)
		})
		if i < 0 {
			kept = append(kept, in)
		} else {
			kept[i] = longerOf(kept[i], in)
		}
	}
	for _, in := range kept {
		for _, e := range in {
			s.ids++
			e.Episode.ID, e.history, e.Period.Start = s.ids, history, periodOf(in).From.UTC()
		}
	}
	recalled := slices.Concat(kept...)
	s.all = append(lists.Where(s.all, func(e *episode) bool { return !s.isRetold(e, recalled) }), recalled...)
	slices.SortStableFunc(s.all, func(a, b *episode) int { return a.Period.Start.Compare(b.Period.Start) })
	return len(kept) > 0
}

// isRetold reports whether a history has the same damage as a round before it. No later round would remove the copy.
func (s *Store) isRetold(e *episode, recalled []*episode) bool {
	isSame := func(o *episode) bool { return o.IsLike(&e.Finding) && o.First.Equal(e.First) }
	isOfRound := e.Kind == finding.Damage && !e.isReplayed
	return isOfRound && slices.ContainsFunc(recalled, isSame) && !s.hasEffects(e)
}

// withoutAftermath returns an incident without the states that only show how its group has got going again. The first
// finding keeps their peaks.
func withoutAftermath(in []*episode) []*episode {
	head := in[0]
	isAftermath := func(e *episode) bool {
		isOfGroup := e.IsState && e.Subject.Group == head.Subject.Group
		return head.IsState && isOfGroup && e.isOver()
	}
	for _, e := range lists.Where(in[1:], isAftermath) {
		head.Peaks, head.Last = head.Peaks.With(e.Peaks), model.Later(head.Last, e.Last)
	}
	return append(in[:1], slices.DeleteFunc(in[1:], isAftermath)...)
}

// isPhaseOf reports whether a stop lies within a longer one of its flow. Rounds lose sight of that while members come and go.
func (e *episode) isPhaseOf(stop *episode) bool {
	areStops := slices.Contains(standstills, e.Rule) && slices.Contains(standstills, stop.Rule)
	isWithin := e.isOver() && stop.First.Before(e.First) && !stop.Last.Before(e.Last)
	isCovered := stop.Severity >= e.Severity && slices.Equal(e.Keys, stop.Keys) && e.IsLike(&stop.Finding)
	return areStops && isWithin && isCovered
}

func (e *episode) isOver() bool { return !e.isOpen || e.state == finding.Over }

// isFirstWait reports whether a finding is only the time up to the first commit of a group.
func (e *episode) isFirstWait() bool {
	isBrief := e.isOver() && e.Last.Sub(e.First) < signs.RareCommitTime
	return isBrief && e.Severity == finding.Notice && slices.Contains(missingCommits, e.Rule)
}

func (e *episode) isMinor() bool {
	isHarmless := e.Kind < finding.Harm && e.Offsets == nil
	isEndedWait := e.IsState && e.isOver()
	needsNobody := e.Triage.Folded || isHarmless || isEndedWait
	return e.Severity == finding.Notice && needsNobody
}

func longerOf(a, b []*episode) []*episode {
	if p, q := periodOf(a), periodOf(b); q.To.Sub(q.From) > p.To.Sub(p.From) {
		a = b
	}
	const again = "This is the longest of several such times."
	if !a[0].recurs {
		a[0].Evidence, a[0].recurs = a[0].Evidence.With(finding.Supporting, again), true
	}
	return a
}

// Link gives the incidents of the history the causes that their own replays lack: a finding of the present, or the
// transactions of a producer. A repair joins the incident that it has ended, and so does what has accompanied a stop.
func (s *Store) Link(ended []traffic.Abort) {
	heads := lists.Where(s.all, func(e *episode) bool { return e.cause == nil })
	for _, e := range lists.Where(heads, func(e *episode) bool { return e.isReplayed }) {
		rules := CausesOf(e.Rule)
		i := slices.IndexFunc(heads, func(cause *episode) bool {
			explains := slices.Contains(rules, cause.Rule) && (e.goesOnBecause(cause) || e.wasHeldBy(cause, ended))
			return explains && cause.root() != e
		})
		if i >= 0 {
			e.cause, e.EffectOf, e.Steps = heads[i], heads[i].Rule, heads[i].Steps
		}
	}
	for _, e := range heads {
		if i := slices.IndexFunc(s.all, e.repairs); i >= 0 && e.cause == nil {
			e.cause, e.EffectOf, e.Steps, e.IsRepair = s.all[i], s.all[i].Rule, finding.Steps{}, true
			if stall := e.cause; stall.isReplayed && !stall.Last.After(e.Last) {
				stall.state = finding.Over // also if the group has no consumers yet
			}
		}
		if i := slices.IndexFunc(s.all, e.accompanies); i >= 0 && e.cause == nil {
			e.cause, e.EffectOf = s.all[i], s.all[i].Rule
		}
	}
	s.doubtStops()
	s.all = lists.Where(s.all, func(e *episode) bool { return !e.isPastHold() || s.hasEffects(e) })
}

func (e *episode) isPastHold() bool {
	return e.isReplayed && slices.Contains(pastHolds, e.Rule) && e.isOver()
}

func (s *Store) hasEffects(e *episode) bool {
	return slices.ContainsFunc(s.all, func(o *episode) bool { return o.cause == e })
}

// accompanies reports whether a finding of the history lies within a stop of its group. Its replay can have found it in
// other rounds than the stop.
func (e *episode) accompanies(stop *episode) bool {
	isStop := slices.Contains(standstills, stop.Rule) && stop.Severity > finding.Notice && stop.root() != e
	isOfGroup := e.isReplayed && slices.Contains(companions, e.Rule) && e.Subject.Group == stop.Subject.Group
	if !isStop || !isOfGroup {
		return false
	}
	p := periodOf([]*episode{stop})
	return p.From.Sub(e.First) <= recoveryTime && e.Last.Sub(model.Later(p.To, stop.seen)) <= recoveryTime
}

// repairs reports whether a finding is a move of the offsets at which the group had stalled.
func (e *episode) repairs(stall *episode) bool {
	if !slices.Contains(moves, "*/"+e.Cause) || stall.root() == e {
		return false
	}
	isBlocked := slices.Contains(blockages, stall.Rule) || e.IsRepair && slices.Contains(standstills, stall.Rule)
	isStall := isBlocked && stall.Severity > finding.Notice
	a, b := stall.Subject, e.Subject
	overlaps := a.Partition == b.Partition || a.Partition == "" || b.Partition == "" // a subject has none if it has several
	isThere := a.Group == b.Group && a.Topic == b.Topic && overlaps
	isThen := stall.First.Before(e.First) && e.First.Sub(stall.seen) <= recoveryTime
	return isStall && isThere && isThen
}

// goesOnBecause reports whether a finding whose history has no end is about the group of a present one.
func (e *episode) goesOnBecause(cause *episode) bool {
	isOfGroup := cause.Subject.Group != "" && e.Subject.Group == cause.Subject.Group
	mayExplain := !cause.isReplayed && cause.Severity >= e.Severity
	return isOfGroup && mayExplain && !e.isOver()
}

// wasHeldBy reports whether a finding has begun during the transactions of a cause, and has ended with the first commit
// after the end of one in its topic.
func (e *episode) wasHeldBy(cause *episode, ended []traffic.Abort) bool {
	if !e.isOver() || cause.First.Sub(e.First) > recoveryTime {
		return false
	}
	return slices.ContainsFunc(ended, func(a traffic.Abort) bool {
		at := time.UnixMilli(a.At)
		isOfCause := a.ID == cause.Subject.Transaction && !at.After(cause.Last)
		isEnd := e.First.Before(at) && !e.Last.Before(at) && e.Last.Sub(at) <= signs.RareCommitTime
		return isOfCause && isEnd && slices.Contains(a.Topics, e.Subject.Topic)
	})
}

// periodOf returns the time of an incident. Notices do not prolong a fault, and trends have no exact times.
func periodOf(in []*episode) model.Period {
	var v model.Evidence
	for i, e := range in {
		if i == 0 || e.Severity > finding.Notice && !slices.Contains(backlogs, e.Rule) {
			v.Add(model.Seen{At: e.First}, 1)
			v.Add(model.Seen{At: e.Last}, 1)
		}
		if !e.Onset.IsZero() && (i == 0 || e.Severity > finding.Notice) {
			v.Add(model.Seen{At: e.Onset}, 1)
		}
		if start := e.Period.Start; i == 0 && !start.IsZero() {
			v.Add(model.Seen{At: start.Local()}, 1)
		}
	}
	return model.Period{From: v.First, To: v.Last}
}

// goesOn reports whether a finding has no end. That of an event has one unless the event still recurs.
func (e *episode) goesOn() bool {
	isEvent := e.Offsets != nil || e.Kind == finding.Damage || e.Subject.Group == ""
	recurs := e.history.To.Sub(e.Last) <= min(lately, e.Last.Sub(e.First)/4)
	isDated := e.isReplayed && isEvent || e.Offsets != nil
	return !e.isOver() && (recurs || !isDated)
}

// dated returns the findings of an incident. If the history shows a part of it, they get its period, and the state that
// its end allows.
func dated(in []*episode) []finding.Finding {
	all := lists.Each(in, func(e *episode) finding.Finding { return e.Finding })
	i := slices.IndexFunc(in, func(e *episode) bool { return !e.history.To.IsZero() })
	if i < 0 {
		return all
	}
	head, p, goesOn := &all[0], periodOf(in), slices.ContainsFunc(in, (*episode).goesOn)
	for j := range all {
		if in[j].goesOn() {
			p.To = model.Later(p.To, in[j].seen)
		}
		weigh(head, including(all[j].Rule, all[j].Severity))
	}
	t, period := head.Triage, finding.Period{Start: p.From.UTC()}
	t.Folded = t.Folded && head.Severity == finding.Notice
	isUsual := t.State == finding.Usual && head.Severity == finding.Notice
	isDoubt := t.Folded && !in[0].isReplayed // its reason says when kscope will know
	if !isUsual && !isDoubt {
		t.State, t.Reason = courseIn(p, in[i].history, goesOn)
	}
	if t.State == finding.Over && head.IsState && head.Severity == finding.Notice {
		t.Folded, t.Label = true, "Groups that were behind for a while, as after a deployment or a burst"
	}
	if !goesOn || isUsual {
		period.End = p.To.UTC()
	}
	for j := range all {
		all[j].Triage, all[j].Period = t, period
		if e := in[j]; goesOn && e.followsOtherState(p.From) {
			all[j].Prelude, all[j].IsTimed = e.opening.headline, false
			all[j].Evidence = e.Evidence.With(finding.Supporting, "Before that, "+e.opening.headline+".")
		}
	}
	return all
}

// followsOtherState reports whether an incident has begun with another state of the flow, and not only with another
// explanation of the same one. The beginning and the duration are then not those of the present state.
func (e *episode) followsOtherState(began time.Time) bool {
	if e.opening.rule == "" || e.opening.rule == e.Rule || e.Onset.IsZero() {
		return false
	}
	wasStoppedFirst := isDeserted(&e.Finding) && !e.IsTimed
	wasSlowFirst := slices.Contains(backlogs, e.opening.rule) && e.Onset.Sub(began) > recoveryTime
	return wasStoppedFirst || wasSlowFirst && slices.Contains(standstills, e.Rule)
}

// courseIn returns the state of an incident in a history, with its reason.
func courseIn(p, history model.Period, goesOn bool) (finding.State, string) {
	now := model.Later(history.To, p.To)
	from, to := words.ClockBefore(p.From, now), words.ClockBefore(p.To, now)
	if !p.From.After(history.From) {
		from += " or earlier"
	}
	switch {
	case goesOn:
		return finding.Ongoing, fmt.Sprintf("It began at %s, and still showed at %s.", from, to)
	case from == to:
		return finding.Over, "It happened at " + to + "."
	}
	return finding.Over, fmt.Sprintf("It lasted %s, from %s to %s.", words.Duration(p.Length(now)), from, to)
}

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
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic"
)

// Recall takes over the incidents of a replay, and reports whether it has any. Of minor incidents that recur, it keeps the
// longest.
func (s *Store) Recall(replay *Store, history model.Period) bool {
	var kept [][]*episode
	replayed := replay.episodesIn(replay.incidents...)
	slices.SortFunc(replayed, func(a, b *episode) int { return a.ID - b.ID })
	separateOutages(replayed)
	replay.keep(replayed)
	for _, whole := range replay.incidents {
		in := replay.episodesIn(whole)
		in = append(in[:1], slices.DeleteFunc(in[1:], (*episode).isFirstWait)...)
		in = withoutAftermath(in)
		if periodOf(in).To.Before(history.From) || len(in) == 1 && in[0].isFirstWait() {
			continue
		}
		i := slices.IndexFunc(kept, func(other []*episode) bool {
			return in[0].isMinor() && other[0].isMinor() && in[0].IsLike(other[0].Finding)
		})
		if i < 0 {
			kept = append(kept, in)
		} else {
			kept[i] = longerOf(kept[i], in)
		}
	}
	replay.keep(slices.Concat(kept...)) // so that no finding has a cause that is left out
	for _, in := range kept {
		began := periodOf(in).From
		for _, e := range in {
			s.ids++
			e.ID = s.ids
			e.history = history
			e.began = began
		}
	}
	recalled := slices.Concat(kept...)
	all := s.episodesIn(s.incidents...)
	all = append(lists.Where(all, func(e *episode) bool { return !e.isRetoldIn(recalled) || e.hasEffectsIn(all) }), recalled...)
	slices.SortStableFunc(all, func(a, b *episode) int { return a.began.Compare(b.began) })
	s.keep(all)
	return len(kept) > 0
}

// isRetoldIn reports whether a history has the same damage as a round before it. No later round would remove the copy.
func (e *episode) isRetoldIn(recalled []*episode) bool {
	isSame := func(o *episode) bool { return o.IsLike(e.Finding) && o.First.Equal(e.First) }
	return e.Kind == finding.Damage && !e.isReplayed && slices.ContainsFunc(recalled, isSame)
}

// withoutAftermath returns an incident without the states that only show how its group has got going again. The first
// finding keeps their peaks.
func withoutAftermath(in []*episode) []*episode {
	head := in[0]
	isAftermath := func(e *episode) bool {
		isOfGroup := e.Flow.IsState && e.Subject.Group == head.Subject.Group
		return head.Flow.IsState && isOfGroup && e.isOver()
	}
	for _, e := range lists.Where(in[1:], isAftermath) {
		head.Flow.Peaks = head.Flow.Peaks.With(e.Flow.Peaks)
		if e.Flow.IsStanding || !head.Flow.IsStanding { // a backlog does not prolong a stop
			head.Last = model.Later(head.Last, e.Last)
		}
	}
	return append(in[:1], slices.DeleteFunc(in[1:], isAftermath)...)
}

func (e *episode) isOver() bool { return !e.isOpen || e.hasEnded }

// isFirstWait reports whether a finding is only the time up to the first commit of a group.
func (e *episode) isFirstWait() bool {
	isBrief := e.isOver() && e.Last.Sub(e.First) < signs.RareCommitTime
	return isBrief && e.Severity == finding.Notice && slices.Contains(missingCommits, e.Rule)
}

func (e *episode) isMinor() bool {
	isHarmless := e.Kind < finding.Harm && e.Offsets == nil
	isEndedWait := e.Flow.IsState && e.isOver()
	needsNobody := e.triage.Folded || isHarmless || isEndedWait
	return e.Severity == finding.Notice && needsNobody
}

func longerOf(a, b []*episode) []*episode {
	if p, q := periodOf(a), periodOf(b); q.To.Sub(q.From) > p.To.Sub(p.From) {
		a = b
	}
	const again = "This is the longest of several such times."
	if !a[0].recurs {
		a[0].Evidence = a[0].Evidence.With(finding.Supporting, again)
		a[0].recurs = true
	}
	return a
}

// Link gives the incidents of the history the causes that their own replays lack: a finding of the present, or the
// transactions of a producer. Findings that have accompanied a stop join the stop's incident.
func (s *Store) Link(ended []traffic.Abort) {
	all := s.episodesIn(s.incidents...)
	separateOutages(all)
	roots := lists.Where(all, func(e *episode) bool { return e.Parent == nil })
	// A transaction in several partitions has a finding for each, of which only one is a root.
	causes := lists.Where(all, func(e *episode) bool { return e.Parent == nil || e.Blocks != nil })
	for _, e := range lists.Where(roots, func(e *episode) bool { return e.isReplayed }) {
		rules := CausesOf(e.Rule)
		cause := lists.Find(causes, func(cause *episode) bool {
			explains := slices.Contains(rules, cause.Rule) && (e.goesOnBecause(cause) || e.wasHeldBy(cause, ended))
			return explains && cause.Root() != e.Finding
		})
		if cause != nil {
			e.Parent = cause.Finding
			e.Steps = cause.Steps
		}
	}
	for _, e := range roots {
		if i := slices.IndexFunc(all, e.accompanies); i >= 0 && e.Parent == nil {
			e.Parent = all[i].Finding
		}
	}
	linkDeliveries(all)
	s.doubtStops(all)
	s.keep(lists.Where(all, func(e *episode) bool { return !e.isPastHold() || e.hasEffectsIn(all) }))
}

func (e *episode) isPastHold() bool {
	return e.isReplayed && slices.Contains(pastHolds, e.Rule) && e.isOver()
}

func (e *episode) hasEffectsIn(all []*episode) bool {
	return slices.ContainsFunc(all, func(o *episode) bool { return o.Parent == e.Finding })
}

// accompanies reports whether a finding lies within a stop of its group. A replay can have found it in other rounds
// than the stop. That includes a later stop without a cause, of the partitions that are the last to move again.
func (e *episode) accompanies(stop *episode) bool {
	isStop := slices.Contains(standstills, stop.Rule) && stop.Severity > finding.Notice && stop.Root() != e.Finding
	isRest := slices.Contains(standstills, e.Rule) && e.isOver() && !e.NamesCause && e.ID > stop.ID && e.Subject.Topic == stop.Subject.Topic
	isOfGroup := (isRest || slices.Contains(companions, e.Rule)) && e.Subject.Group == stop.Subject.Group
	if !isStop || !isOfGroup {
		return false
	}
	p := periodOf([]*episode{stop})
	return p.From.Sub(e.First) <= recoveryTime && e.Last.Sub(model.Later(p.To, stop.seen)) <= recoveryTime
}

// goesOnBecause reports whether a finding whose history has no end is about the group of a present cause, or stands at the
// offset that the cause holds back.
func (e *episode) goesOnBecause(cause *episode) bool {
	isOfGroup := cause.Subject.Group != "" && e.Subject.Group == cause.Subject.Group
	isAtOffset := e.Subject.Topic == cause.Subject.Topic && slices.Contains(cause.Blocks, e.Subject.Group)
	mayExplain := !cause.isReplayed && cause.Severity >= e.Severity
	return (isOfGroup || isAtOffset) && mayExplain && !e.isOver()
}

// wasHeldBy reports whether a finding has begun during the transactions of a cause, and has ended with the first commit
// after the end of such a transaction in its topic.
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

// periodOf returns the time of an incident. Notices do not prolong a fault, nor rejoining a stop, and trends have no exact times.
func periodOf(in []*episode) model.Period {
	var v model.Evidence
	for i, e := range in {
		if e.isBesideStop(in) {
			continue
		}
		if i == 0 || e.Severity > finding.Notice && !slices.Contains(backlogs, e.Rule) {
			v.Add(model.Seen{At: e.First}, 1)
			v.Add(model.Seen{At: e.Last}, 1)
		}
		if e.Basis == finding.ByJudge && (i == 0 || e.Severity > finding.Notice) {
			v.Add(model.Seen{At: e.Onset}, 1)
		}
		if i == 0 && !e.began.IsZero() {
			v.Add(model.Seen{At: e.began.Local()}, 1)
		}
	}
	return model.Period{From: v.First, To: v.Last}
}

// goesOn reports whether a finding has no end. A finding about an event has an end unless the event still recurs.
func (e *episode) goesOn() bool {
	isEvent := e.Offsets != nil || e.Kind == finding.Damage || e.Subject.Group == ""
	recurs := e.history.To.Sub(e.Last) <= min(lately, e.Last.Sub(e.First)/4)
	isDated := e.isReplayed && isEvent || e.Offsets != nil
	return !e.isOver() && (recurs || !isDated)
}

// addHistory gives a copy of an incident its period, and the state that its end allows, if the history shows a part of it.
func (s *Store) addHistory(in *finding.Incident) {
	all := s.episodesIn(in)
	i := slices.IndexFunc(all, func(e *episode) bool { return !e.history.To.IsZero() })
	if i < 0 {
		return
	}
	root := all[0]
	p := periodOf(all)
	goesOn := false
	for _, e := range all {
		counts := e.Severity > finding.Notice || e == root || root.Severity == finding.Notice
		if counts && e.goesOn() && !e.isBesideStop(all) {
			p.To = model.Later(p.To, e.seen)
			goesOn = true
		}
		weigh(root.Finding, including(e.Rule, e.Severity))
	}
	t := in.Triage
	isMinor := root.Severity == finding.Notice
	t.Folded = t.Folded && isMinor
	isUsual := t.State == finding.Usual && isMinor
	isDoubt := t.Folded && !root.isReplayed // the reason of the triage says when kscope will know
	isOlder := beginsEarlier(all, p.From) || p.From.Equal(all[i].history.From)
	if !isUsual && !isDoubt {
		t.State, t.Reason = courseIn(p, all[i].history, goesOn, isOlder)
	}
	if t.State == finding.Over && root.Flow.IsState && isMinor {
		t.Folded = true
		t.Label = "Groups that were behind for a while, as after a deployment or a burst"
	}
	in.SetTriage(t)
	in.Course.History.Start = p.From.UTC()
	in.Course.Recorded = all[i].history.To
	in.Course.IsOlder = isOlder
	if !goesOn || isUsual {
		in.Course.History.End = p.To.UTC()
	}
	for _, e := range lists.Where(all, func(e *episode) bool { return goesOn && e.followsOtherState(p.From) }) {
		e.IsTimed = false
		e.Evidence = e.Evidence.With(finding.Supporting, "Before that, "+e.opening.headline+".")
		if e.Finding == in.Lead() {
			in.Course.Prelude = e.opening.headline
		}
	}
}

// followsOtherState reports whether an incident has begun with another state of the flow, and not only with another
// explanation of the same state. The beginning and the duration then do not belong to the present state.
func (e *episode) followsOtherState(began time.Time) bool {
	if e.opening.rule == "" || e.opening.rule == e.Rule || e.Basis != finding.ByJudge {
		return false
	}
	wasStoppedFirst := isDeserted(e.Finding) && !e.IsTimed
	wasSlowFirst := slices.Contains(backlogs, e.opening.rule) && e.Onset.Sub(began) > recoveryTime
	return wasStoppedFirst || wasSlowFirst && slices.Contains(standstills, e.Rule)
}

// beginsEarlier reports whether one of the findings with which an incident begins at a time can be older.
func beginsEarlier(in []*episode, from time.Time) bool {
	return slices.ContainsFunc(in, func(e *episode) bool {
		first := model.Earlier(e.Onset, e.First)
		if !e.isStartExact { // an earlier form has begun the episode, and has not known its beginning either
			first = model.Earlier(first, e.start)
		}
		return e.IsOlder && !first.After(from)
	})
}

// courseIn returns the state of an incident in a history, with its reason.
func courseIn(p, history model.Period, goesOn, isOlder bool) (finding.State, string) {
	now := model.Later(history.To, p.To)
	from := prose.Upper.If(isOlder).Moment(words.ClockBefore(p.From, now))
	to := words.ClockBefore(p.To, now)
	switch {
	case goesOn:
		return finding.Ongoing, fmt.Sprintf("It began at %s, and still showed at %s.", from, to)
	case from == to:
		return finding.Over, "It happened at " + to + "."
	}
	return finding.Over, fmt.Sprintf("It lasted %s, from %s to %s.", prose.Lower.If(isOlder).Amount(words.Duration(p.Length(now))), from, to)
}

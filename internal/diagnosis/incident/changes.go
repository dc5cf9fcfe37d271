package incident

import (
	"slices"
	"sort"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// relate adds the changes at the onset of an incident to the evidence of its first cause.
func relate(q *check.Pass, head *item) {
	isLoad := overloads.selects(head)
	isMinor := head.Severity == finding.Notice && !head.Plays(check.RoleRemainder)
	isOutage := head.Outage != nil && !isLoad
	if isMinor || isOutage && !head.Outage.IsOnlyUnlisted() {
		return // there is nothing to explain, or a node was down
	}
	all := signs.Changes.Of(q)
	incident := append([]*item{head}, head.effects...)
	from := sort.Search(len(all), func(i int) bool { return all[i].At.After(head.First.Add(-signs.SettingBefore)) })
	to := sort.Search(len(all), func(i int) bool { return all[i].At.After(head.First.Add(signs.ChangeAfter)) })
	related := lists.Where(all[max(from, to-signs.NearChanges):to], func(c signs.Change) bool {
		if isOutage { // the changes of topics and clients are its effects
			return isOfCluster(c) && head.First.Sub(c.At) < signs.ChangeBefore
		}
		if isRecordOf(c, head) {
			return false
		}
		if head.First.Sub(c.At) >= signs.ChangeBefore {
			return c.Lasts && concerns(c, head)
		}
		return !c.Effect &&
			(isLoad || slices.ContainsFunc(incident[:min(len(incident), signs.MostChanges)], lists.With(c, concerns)))
	})
	for _, c := range related[max(len(related)-signs.MostChanges, 0):] {
		head.sayChange(c)
	}
	if len(related) > signs.MostChanges {
		head.See("report", "--timeline")
	}
}

// relateEffects adds the last thing that an operator did to the topic or group of each damage or harm in an incident.
func relateEffects(q *check.Pass, head *item) {
	all := signs.Changes.Of(q)
	said := slices.Clone(head.changes)
	for _, f := range lists.Where(head.effects, func(f *item) bool {
		return f.Kind >= finding.Harm && f.Severity > finding.Notice
	}) {
		to := sort.Search(len(all), func(i int) bool { return all[i].At.After(f.First.Add(signs.SameMoment)) })
		related := lists.Where(all[max(to-signs.NearChanges, 0):to], func(c signs.Change) bool {
			isNear := f.First.Sub(c.At) < signs.ChangeBefore || c.Lasts && f.First.Sub(c.At) < signs.SettingBefore
			return c.Meant && isNear && concerns(c, f)
		})
		for _, c := range related[max(len(related)-1, 0):] {
			if !slices.Contains(said, c) {
				f.sayChange(c)
				said = append(said, c)
			}
		}
	}
}

func (f *item) sayChange(c signs.Change) {
	f.Say("Changed at %s: %s", words.Clock(c.At), c.Text)
	if c.Meant && slices.ContainsFunc(f.Evidence, func(x finding.Fact) bool { return x.Rank == finding.Decisive }) {
		f.Evidence[len(f.Evidence)-1].Rank = finding.Decisive // what an operator did is the first suspect
	}
	f.changes = append(f.changes, c)
}

// isRecordOf reports whether a change is the writing of the very record that a finding is about.
func isRecordOf(c signs.Change, f *item) bool {
	if f.Offset == nil || c.Meant || c.Topic != f.Subject.Topic {
		return false
	}
	if c.Client == nil {
		return c.At.Equal(f.First)
	}
	return c.Client == f.Client && c.At.Sub(f.First).Abs() <= signs.SameMoment
}

func isOfCluster(c signs.Change) bool {
	return c.Topic+c.Group == "" && c.Client == nil && c.Outage == nil
}

// concerns reports whether a change is about the subject of a finding.
func concerns(c signs.Change, f *item) bool {
	if isOfCluster(c) {
		return true
	}
	if c.Outage != nil {
		return c.Outage.IsAt(f.Subject.Node)
	}
	if c.Client != nil && c.Client == f.Client {
		return c.Topic == "" || c.At.Sub(f.First).Abs() > signs.SameMoment // otherwise the change is the finding itself
	}
	same := func(a, b string) bool { return a != "" && a == b }
	return same(c.Topic, f.Subject.Topic) || same(c.Group, f.Subject.Group) || signs.IsRelayed(&f.Draft, c.Topic)
}

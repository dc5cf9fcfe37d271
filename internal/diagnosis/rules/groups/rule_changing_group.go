package groups

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var ChangingGroup = &check.Rule{
	Name:     "changing-group",
	Title:    "A consumer has a new group at each start",
	Severity: check.Notice,
	Cause:    "generated-group-id",
	Needs:    check.Members | check.Commits,
	Doc: check.Doc("On one host, %v new groups read and commit the same partition, each after the previous one has "+
		"stopped. Doctor finds as many whose names differ only in a generated part, and of which most have no "+
		"members.",
		signs.LeastSeries),
	Cases: []*check.Case{caseLeaps},
	Find:  findChangingGroup,
}

var caseLeaps = &check.Case{
	Severity: check.Warning,
	When: check.Doc("The groups have the same client id, and the last one skips %v records or reads them again.",
		signs.ManyReread),
}

func findChangingGroup(q *check.Pass) {
	leftBehind(q)
	for topic, use := range signs.Uses.Of(q) {
		fresh := lists.Where(use.Readings, func(r *guarantees.Reading) bool { return r.IsNew && r.Commits.All > 0 })
		first := lists.Where(lists.Map(fresh, signs.FormerReading), func(r *guarantees.Reading) bool {
			return r != nil && !r.IsNew
		})
		fresh = append(fresh, first...) // the capture can begin after its start
		slices.SortStableFunc(fresh, func(a, b *guarantees.Reading) int { return a.Position.At.Compare(b.Position.At) })
		for _, onHost := range lists.GroupBy(fresh, func(r *guarantees.Reading) string { return r.Client.Host }) {
			series := lists.GroupBy(onHost, signs.ReadingPlace)
			all := slices.MaxFunc(series, func(a, b []*guarantees.Reading) int { return len(a) - len(b) })
			if len(all) < signs.LeastSeries || !followEachOther(all) {
				continue // several programs read the topic
			}
			last := all[len(all)-1]
			v := check.SeenAt(lists.Map(all, func(r *guarantees.Reading) model.Seen { return r.Position.Seen })...)
			f := q.Report(v, last.Client, "a consumer of %s {has|had} a new group id at each start: %s in %s",
				words.Quoted(topic), words.Count(len(all), "group"), words.Duration(v.Span()))
			f.Head("a consumer of %s {has|had} a new group id at each start", words.Quoted(topic))
			f.Subject.Topic = topic
			f.Say("The groups are %s",
				words.Some(lists.Map(all, func(r *guarantees.Reading) string { return words.Quoted(r.Group.Name) })))
			f.Say("None finds the offsets of the last one, so each reads the records again (duplicates), " +
				"or skips those since the restart")
			if lists.Total(series, lastLeap) >= signs.ManyReread {
				f.Is(caseLeaps)
			}
		}
	}
}

// lastLeap returns the offsets between the last two readings of a partition, if they have the same client.
func lastLeap(all []*guarantees.Reading) int64 {
	if len(all) < 2 || all[len(all)-1].Client != all[len(all)-2].Client {
		return 0
	}
	leap := all[len(all)-1].Began.V - all[len(all)-2].Position.V
	return max(leap, -leap)
}

// followEachOther reports whether each consumer got its first record after the last Fetch of the one before.
func followEachOther(all []*guarantees.Reading) bool {
	for i, r := range all[1:] {
		if r.FirstReceived.At.Before(all[i].Position.At) {
			return false
		}
	}
	return true
}

// leftBehind adds the groups that the earlier starts of a program have left at their coordinators.
func leftBehind(q *check.Pass) {
	for _, same := range signs.Series.Of(q) {
		running := lists.Where(same, func(u *model.Cursor) bool { return len(u.Group.Members()) > 0 })
		g, topic := same[0].Group, same[0].Partition.Topic
		var client *model.Client
		if len(running) > 0 {
			g = running[0].Group
			client = g.Members()[0].Client
		}
		f := q.Report(check.SeenAt(model.Seen{At: g.Status.First}, g.Status.Seen), client,
			"a consumer of %s seems to have a new group id at each start: %s, of which %s have no members",
			words.Quoted(topic), words.Count(len(same), "group"), words.Number(len(same)-len(running)))
		f.Head("a consumer of %s seems to have a new group id at each start", words.Quoted(topic))
		f.Subject.Topic, f.Keys = topic, []string{topic}
		f.Groups = lists.Map(same, func(u *model.Cursor) string { return u.Group.Name })
		f.Say("The groups are %s", words.Some(lists.Map(f.Groups, words.Quoted)))
		f.Say("A new group reads the records again (duplicates), or skips those since the restart")
	}
}

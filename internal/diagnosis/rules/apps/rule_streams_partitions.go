package apps

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var StreamsPartitions = &check.Rule{
	Name:     "streams-partitions",
	Title:    "The topics of Kafka Streams do not match",
	Severity: check.Error,
	Cause:    "streams-partitions",
	Needs:    check.Members | check.Replicas,
	State:    check.OfClients,
	Doc: check.Doc("A Streams application stops during a rebalance, and its input topics or internal topics have " +
		"different numbers of partitions."),
	Cases: []*check.Case{caseOutgrown},
	Find:  findStreamsPartitions,
}

var caseOutgrown = &check.Case{
	Severity: check.Warning,
	When: check.Doc("The coordinator only reports an empty group with offsets for as many partitions as its internal " +
		"topics have, and an input has more."),
}

func findStreamsPartitions(q *check.Pass) {
	for _, g := range applications.Of(q) {
		inputs := lists.Where(inputsOf(q, g), lists.With(q, exists))
		sizes := lists.Map(inputs, lists.With(q, partitionsOf))
		unfit := lists.Where(internalTopics.Of(q)[g.Name], func(name string) bool {
			return !slices.Contains(sizes, partitionsOf(q, name))
		})
		if len(inputs) == 0 || len(unfit) == 0 && slices.Min(sizes) == slices.Max(sizes) {
			continue // all topics fit, as far as they are known
		}
		var f *check.Draft
		if m := failedLeader(g); m != nil {
			f = q.Report(check.SeenAt(m.Assigning), m.Client, "%s stopped, and its topics differ in their number of partitions",
				applicationName(g))
			f.Say("Its leader %s got the members %s, and ended without assigning their tasks",
				words.MemberName(m), words.Moment(m.Assigning))
		} else if g.Status.Empty.IsOngoing() && hasOutgrown(q, g, unfit) {
			f = q.Report(check.SeenAt(g.Status.Seen), nil,
				"%s {is|was} not running, and its input {has|had} more partitions than its internal topics", applicationName(g))
			f.Is(caseOutgrown)
			f.Say("The group has no offsets for the additional partitions, so they were probably added later")
		} else {
			continue // topologies can have topics of different sizes
		}
		f.In(g).Say("The application reads %s", withPartitions(q, inputs))
		if len(unfit) > 0 {
			f.Say("Its internal topics include %s", withPartitions(q, unfit))
			f.Certain = true // no join explains that
		}
	}
}

// hasOutgrown reports whether a group has offsets only for the partitions that one of its internal topics has too.
func hasOutgrown(q *check.Pass, g *model.Group, unfit []string) bool {
	all := lists.Where(signs.GroupCursors.Of(q)[g], signs.HasOffset)
	return slices.ContainsFunc(unfit, func(name string) bool {
		n := partitionsOf(q, name)
		isBeyond := func(u *model.Cursor) bool { return int(u.Partition.Index) >= n }
		isLarger := func(u *model.Cursor) bool { return partitionsOf(q, u.Partition.Topic) > n }
		return slices.ContainsFunc(all, isLarger) && !slices.ContainsFunc(all, isBeyond)
	})
}

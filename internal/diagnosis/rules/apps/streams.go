package apps

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// applications are the groups of Kafka Streams.
var applications = check.NewSign(func(q *check.Pass) []*model.Group {
	return lists.Where(q.Groups(), func(g *model.Group) bool { return signs.Roles.Of(q).Group(g).Is("streams") })
})

// applicationName returns `Streams application "billing"`.
func applicationName(g *model.Group) string { return "Streams application " + words.Quoted(g.Name) }

// taskNames returns "task 0_0" or "tasks 0_0 and 1_0".
func taskNames(all []model.Place) string {
	return words.Named("task", lists.Map(slices.SortedStableFunc(slices.Values(all), model.Place.Compare), model.TaskName))
}

// inputsOf returns the names of the topics that an application reads, apart from those that it has made.
func inputsOf(q *check.Pass, g *model.Group) []string {
	read := lists.Map(signs.GroupCursors.Of(q)[g], func(u *model.Cursor) string { return u.Partition.Topic })
	subscribed := lists.Flat(signs.Members(g), func(m *model.Member) []string { return m.Topics })
	all := slices.Concat(g.SourceTopics(), read, subscribed)
	return lists.Where(lists.Distinct(all), func(name string) bool { return !signs.Roles.Of(q).Topic(name).Is("streams") })
}

func partitionsOf(q *check.Pass, topic string) int { return q.TopicNamed(topic).Partitions.V }

func exists(q *check.Pass, topic string) bool { return partitionsOf(q, topic) > 0 }

// withPartitions lists topics with their sizes: `"orders" (4 partitions)`.
func withPartitions(q *check.Pass, topics []string) string {
	return words.Some(lists.Map(slices.Sorted(slices.Values(topics)), func(name string) string {
		return words.Quoted(name) + " (" + words.Count(partitionsOf(q, name), "partition") + ")"
	}))
}

// firstUncommitted returns the committed offset, or that of the first Fetch if the group had none.
func firstUncommitted(u *model.Cursor) int64 { return max(u.Committed.V, u.Began().Committed) }

// failedLeader returns the last leader of a group if its program has ended instead of assigning the tasks, or nil.
func failedLeader(g *model.Group) *model.Member {
	return lists.FindLast(signs.Members(g), func(m *model.Member) bool {
		hasEnded := !m.Closed.IsZero() || m.Left.Known()
		isLast := len(g.Rebalances) == 0 || !g.Rebalances.Last().At.After(m.Heard.At)
		return m.Assigning.Known() && hasEnded && isLast
	})
}

// internalTopics has the topics that exist and that Kafka Streams has made, by their application.
var internalTopics = check.NewSign(func(q *check.Pass) map[string][]string {
	all := map[string][]string{}
	for _, t := range q.Topics() {
		if role := signs.Roles.Of(q).Topic(t.Name); role.Is("streams") && t.Partitions.Known() {
			all[role.App] = append(all[role.App], t.Name)
		}
	}
	return all
})

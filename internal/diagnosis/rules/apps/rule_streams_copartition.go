package apps

import (
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var StreamsCopartition = &check.Rule{
	Name:     "streams-copartition",
	Title:    "Kafka Streams combines topics that are not co-partitioned",
	Severity: check.Notice,
	Cause:    "streams-partitions",
	Needs:    check.Members | check.Replicas,
	State:    check.OfClients,
	Doc: check.Doc("A sub-topology with a state store reads topics with different numbers of partitions. " +
		"A changelog with a partition for each of its tasks shows the store. " +
		"With the streams group protocol, the coordinator checks joins itself."),
	Find: findStreamsCopartition,
}

func findStreamsCopartition(q *check.Pass) {
	for _, g := range applications.Of(q) {
		parts := g.Subtopologies()
		for _, id := range slices.Sorted(maps.Keys(parts)) {
			topics := lists.Where(parts[id], lists.With(q, exists))
			sizes := lists.Map(topics, lists.With(q, partitionsOf))
			if len(sizes) == 0 || slices.Min(sizes) == slices.Max(sizes) {
				continue // its topics fit, as far as they are known
			}
			if !hasStore(q, g, parts, id) {
				continue // it only merges its topics, for which they need not fit
			}
			f := q.Report(assignedAt(g), nil, "%s combines topics that are not co-partitioned: %s",
				applicationName(g), withPartitions(q, topics)).In(g)
			f.Say("Sub-topology %s reads them, and seems to have a state store. Equal keys reach different tasks, "+
				"so a join or an aggregation misses records without an error", words.Quoted(id))
			f.Say("This is harmless if it does not combine their records by key")
		}
	}
}

// hasStore reports whether a subtopology has a changelog, which has a partition for each task. Other subtopologies with
// as many tasks can own it instead, and those that read a repartition topic normally do.
func hasStore(q *check.Pass, g *model.Group, parts map[string][]string, id string) bool {
	tasksOf := func(topics []string) int {
		return slices.Max(append(lists.Map(topics, lists.With(q, partitionsOf)), 0))
	}
	tasks := tasksOf(parts[id])
	isStore := func(name string) bool { return strings.HasSuffix(name, "-changelog") && partitionsOf(q, name) == tasks }
	stores := len(lists.Where(internalTopics.Of(q)[g.Name], isStore))
	isInternal := func(name string) bool { return slices.Contains(internalTopics.Of(q)[g.Name], name) }
	for other, topics := range parts {
		if other != id && tasksOf(topics) == tasks && slices.ContainsFunc(topics, isInternal) {
			stores--
		}
	}
	return stores > 0
}

// assignedAt returns the evidence of the assignments of a group.
func assignedAt(g *model.Group) *model.Evidence {
	return check.SeenAt(lists.Map(g.Members(), func(m *model.Member) model.Seen { return m.Assigned.Seen })...)
}

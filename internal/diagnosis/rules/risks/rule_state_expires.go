package risks

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var StateExpires = &check.Rule{
	Name:     "state-expires",
	Title:    "Retention deletes state",
	Severity: check.Warning,
	Cause:    "state-not-compacted",
	Needs:    check.Settings,
	State:    check.OfNodes,
	Role:     check.RoleTimeless,
	Doc: check.Doc("Retention deletes records from a topic in which brokers, Schema Registry, Connect, Debezium or " +
		"Kafka Streams keep their state. Such topics are recognized by their names."),
	Cases: []*check.Case{caseHistory},
	Find:  findStateExpires,
}

var caseHistory = &check.Case{
	Cause: "history-expires",
	When:  check.Doc("The topic is a history of schemas, which must not be compacted either."),
}

var (
	connectName = lazy.Compile(`(^|[-_.])connect([-_.].*)?[-_.](configs?|offsets?|status|statuses)$|` +
		`^mm2-(configs|offsets|status)\..*\.internal$`)
	historyName = lazy.Compile(`(?i)(^|[-_.])(schema[-_.]?history|dbhistory)($|[-_.])`)
	storeName   = lazy.Compile(`(?i)store(-\d+)?-changelog$`)
)

const schemaHistory = "the history of schemas of Debezium"

func findStateExpires(q *check.Pass) {
	contents := lists.With(q, stateIn)
	all := lists.Where(topics.Of(q), func(t topic) bool { return retentionOf(t.Settings).deletes() && contents(t) != "" })
	for _, same := range lists.GroupBy(all, contents) {
		t := same[0]
		f := q.Report(signs.Present(q), nil, "retention deletes %s in %s", contents(t), topicNames(same))
		f.Say("With cleanup.policy=%s, %s %s, also the last one of a key",
			t.Settings.Text("cleanup.policy"), words.Quoted(t.Name), retentionOf(t.Settings))
		if gone := lists.Total(t.partitions, func(p *model.Partition) int64 { return p.Start.V }); gone > 0 {
			f.Say("It has lost %s already", words.Count(gone, "offset"))
		}
		f.Say("The loss shows when the state is next read from the topic, as after a restart")
		about(f, same)
		if contents(t) == schemaHistory {
			f.Is(caseHistory)
		}
	}
}

// stateIn describes the state that a topic must keep, or returns "".
func stateIn(q *check.Pass, t topic) string {
	switch {
	case t.Name == model.OffsetsTopic:
		return "committed offsets"
	case t.Name == model.TransactionsTopic:
		return "the state of transactions"
	case t.Name == "_schemas":
		return "the schemas of the registry"
	case historyName().MatchString(t.Name):
		return schemaHistory
	case connectName().MatchString(t.Name) && connectTopics.Of(q) > 1:
		return "the state of Connect"
	case isChangelog(q, t.Name) && !retentionOf(t.Settings).compacts: // those of windows have both policies
		return "the state of Kafka Streams"
	}
	return ""
}

// connectTopics is the number of topics with such names. Workers have three, and a single one can be anything.
var connectTopics = check.NewSign(func(q *check.Pass) int {
	return len(lists.Where(q.Topics(), func(t *model.Topic) bool { return connectName().MatchString(t.Name) }))
})

// isChangelog reports whether a name has the form APPLICATION-STORE-changelog.
func isChangelog(q *check.Pass, name string) bool {
	store, ok := strings.CutSuffix(name, "-changelog")
	owns := func(g *model.Group) bool { return strings.HasPrefix(store, g.Name+"-") }
	return ok && (storeName().MatchString(name) || slices.ContainsFunc(q.Groups(), owns))
}

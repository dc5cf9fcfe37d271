package apps

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const conditionTime = 3 * time.Second // in which a deployment can still create a topic

var StreamsStatus = &check.Rule{
	Name:     "streams-status",
	Title:    "Kafka Streams cannot start",
	Severity: check.Error,
	Cause:    "streams-missing-topic",
	Needs:    check.Members | check.Replicas,
	State:    check.OfClients,
	Doc: check.Doc("Kafka Streams gets an error code with its assignment, or the coordinator reports a problem "+
		"with the application for %v. A status about internal topics or an old topology must last for %v. Or the "+
		"coordinator reports the group as not ready for as long, or for most of the time in which doctor has "+
		"watched.",
		conditionTime, signs.InternalTopicsTime),
	Cases: []*check.Case{
		caseNotReady, caseNoSource, caseWrongPartitions, caseOldTopology, caseShutdown, caseNoTags, caseJustStarted,
	},
	Find: findStreamsStatus,
}

var (
	caseNotReady = &check.Case{
		Cause: "streams-not-ready",
		When:  check.Doc("Internal topics are missing or not ready, or the leader cannot assign the tasks."),
	}
	caseNoSource = &check.Case{
		Cause: "streams-missing-topic",
		When:  check.Doc("A source topic is missing."),
	}
	caseWrongPartitions = &check.Case{
		Cause: "streams-partitions",
		When:  check.Doc("The topics have the wrong number of partitions."),
	}
	caseOldTopology = &check.Case{
		Severity: check.Warning, Cause: "streams-topology-changed",
		When: check.Doc("An instance has an old topology."),
	}
	caseShutdown = &check.Case{
		Cause: "streams-thread-died",
		When:  check.Doc("An instance has asked all to stop."),
	}
	caseNoTags = &check.Case{
		Title:    "An instance of Kafka Streams lacks tags",
		Severity: check.Notice, Cause: "streams-not-ready",
		When: check.Doc("An instance lacks the tags for placing standby tasks."),
	}
	caseJustStarted = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The group has been seen as not ready for less than %v.", conditionTime),
	}
)

// condition is what a kind of model.Condition means.
type condition struct {
	text    string
	variant *check.Case
	least   time.Duration // in the streams protocol, where it can pass
}

func conditions() map[model.ConditionKind]condition {
	return map[model.ConditionKind]condition{
		model.MissingSourceTopics: {"gets no tasks, because a source topic is missing", caseNoSource, conditionTime},
		model.WrongPartitions: {
			"gets no tasks, because its topics have the wrong number of partitions", caseWrongPartitions, 0,
		},
		model.MissingInternalTopics: {
			"gets no tasks, because its internal topics are missing", caseNotReady, signs.InternalTopicsTime,
		},
		model.StaleTopology:     {"has an instance with an old topology", caseOldTopology, signs.InternalTopicsTime},
		model.ShutdownRequested: {"stops, because one of its instances has asked all to", caseShutdown, 0},
		model.AssignorFailed:    {"stops, because its leader could not assign the tasks", caseNotReady, 0},
		model.MissingTags: {
			"has an instance without the tags for placing standby tasks", caseNoTags, conditionTime,
		},
	}
}

func findStreamsStatus(q *check.Pass) {
	for _, g := range applications.Of(q) {
		all := signs.Members(g)
		if slices.ContainsFunc(g.Members(), func(m *model.Member) bool { return m.Closed.IsZero() && m.Assigned.Known() }) {
			all = lists.Where(all, func(m *model.Member) bool { return !m.Left.Known() && m.Closed.IsZero() }) // the others show the past
		}
		reported := map[model.ConditionKind]bool{}
		for _, m := range slices.Backward(all) {
			for _, c := range lists.Where(m.Conditions, func(c model.Condition) bool {
				return !reported[c.Kind] && isLasting(q, m, &c)
			}) {
				reported[c.Kind] = true
				addCondition(q, g, m, &c)
			}
		}
		if len(reported) == 0 {
			notReady(q, g)
		}
	}
}

// isLasting reports whether a condition is more than a step of a start. Those without a detail end the application.
func isLasting(q *check.Pass, m *model.Member, c *model.Condition) bool {
	meaning, ok := conditions()[c.Kind]
	ended := cmp.Or(m.Left.At, m.Closed)
	hasGivenUp := !ended.IsZero() && c.Kind == model.MissingSourceTopics
	isFinal := c.Detail == "" || hasGivenUp
	return ok && (isFinal || cmp.Or(ended, q.Now).Sub(c.First) >= meaning.least)
}

func addCondition(q *check.Pass, g *model.Group, m *model.Member, c *model.Condition) {
	meaning := conditions()[c.Kind]
	f := q.Report(&c.Evidence, m.Client, "%s %s", applicationName(g), meaning.text).In(g)
	f.Is(meaning.variant)
	if c.Detail != "" {
		f.Say("The coordinator reports: %s", strings.TrimSuffix(c.Detail, "."))
	} else {
		f.Say("The leader of the group sent an error code instead of an assignment")
	}
	if c.Kind == model.MissingSourceTopics {
		sayMissing(q, f, g)
	}
}

// sayMissing names the inputs of an application that brokers have reported as unknown.
func sayMissing(q *check.Pass, f *check.Draft, g *model.Group) {
	missing := lists.Where(inputsOf(q, g), func(name string) bool { return unknownTopics.Of(q)[name] && !exists(q, name) })
	if len(missing) > 0 {
		f.Say("Brokers do not have the source topic %s", words.Some(lists.Map(missing, words.Quoted)))
	}
}

var unknownTopics = check.NewSign(func(q *check.Pass) map[string]bool {
	unknown := lists.Where(q.Failures(), func(x *model.Failure) bool { return x.Error == "UNKNOWN_TOPIC_OR_PARTITION" })
	return lists.SetOf(unknown, func(x *model.Failure) string { return x.Topic })
})

// notReady adds a group whose coordinator reports that it cannot assign tasks. Only members get the reason.
func notReady(q *check.Pass, g *model.Group) {
	s := &g.Status
	length := s.Rebalancing.Length(s.At)
	if s.State != signs.NotReadyState || !s.Rebalancing.IsOngoing() ||
		length < signs.AtMost(q, signs.InternalTopicsTime) {
		return // it works, or is just starting
	}
	f := q.Report(check.SeenAt(model.Seen{At: s.Rebalancing.From}, s.Seen), nil,
		"%s {gets|got} no tasks, because its topics {are|were} not ready", applicationName(g)).In(g)
	f.Is(caseNotReady)
	f.Say("The state of the group has been %s for %s", s.State, signs.Lasted(q, g, s.Rebalancing.From, length))
	inputs := inputsOf(q, g)
	if found := lists.Where(inputs, lists.With(q, exists)); len(found) > 0 {
		f.Say("The application reads %s", withPartitions(q, found))
	}
	if missing := lists.Where(inputs, func(name string) bool { return !exists(q, name) }); len(missing) > 0 {
		f.Is(caseNoSource)
		f.Say("Brokers did not list the source topic %s", words.Some(lists.Map(missing, words.Quoted)))
	}
	if length < conditionTime {
		f.Is(caseJustStarted)
	}
}

package risks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var TooFewBrokers = &check.Rule{
	Name:     "too-few-brokers",
	Title:    "A topic needs more brokers than exist",
	Severity: check.Warning,
	Cause:    "replication-factor",
	Needs:    check.Settings | check.Replicas,
	Traits:   model.Copies,
	State:    check.OfNodes,
	Doc: check.Doc("A topic that does not exist yet needs more replicas than there are brokers to take them. " +
		"Cordoned brokers take none. With KRaft, brokers that are down take some while they are registered."),
	Cases: []*check.Case{caseMayBeUnused, caseCordoned, caseAllCordoned},
	Find:  findTooFewBrokers,
}

var (
	caseMayBeUnused = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("It only concerns transactions, or new topics with the usual number of replicas."),
	}
	caseCordoned = &check.Case{
		Cause: "brokers-cordoned",
		When:  check.Doc("There would be enough brokers if none were cordoned."),
	}
	caseAllCordoned = &check.Case{
		Cause: "brokers-cordoned",
		When:  check.Doc("All brokers that run are cordoned."),
	}
)

// demand is the number of replicas that a new topic needs.
type demand struct {
	topic  string // "" for any
	factor int64
	origin string // of the factor
	effect string // if it cannot be met
}

func findTooFewBrokers(q *check.Pass) {
	brokers := signs.Brokers.Of(q)
	if len(brokers) == 0 {
		return // there is no Metadata
	}
	cordoned := lists.Where(brokers, (*model.Node).IsCordoned)
	if len(cordoned) == len(brokers) {
		f := q.Report(signs.Present(q), nil, "no topic or partition can be created, because all brokers are cordoned")
		f.Is(caseAllCordoned).Certain = true
		sayCordoned(f, cordoned)
		return // that includes all others
	}
	usable := len(brokers) - len(cordoned) + len(signs.Fenced.Of(q))
	unmet := lists.Where(demands(q, brokers[0].Settings), func(d demand) bool { return d.factor > int64(usable) })
	if usual := usualDemand(q); unmet == nil && cordoned != nil && usual.factor > int64(usable) {
		unmet = []demand{usual}
	}
	if unmet == nil {
		return // there are enough
	}
	d := unmet[0]
	f := q.Report(signs.Present(q), nil, "%s: %s is %d, with %s", d.effect, d.origin, d.factor, words.Count(usable, "broker"))
	f.Say("Brokers cannot create %s without a broker for each replica", cmp.Or(d.topic, "a topic"))
	f.Certain = true
	if d.topic != model.OffsetsTopic {
		f.Is(caseMayBeUnused)
	}
	for _, d := range unmet[1:] {
		f.Say("%s either: %s is %d", words.Capital(d.effect), d.origin, d.factor)
	}
	if cordoned != nil {
		sayCordoned(f, cordoned)
	} else if usable == 1 && signs.IsOnlyNode(brokers[0]) {
		writeFactors(f, unmet)
	}
	if d.factor <= int64(usable+len(cordoned)) {
		f.Is(caseCordoned)
	}
}

// writeFactors adds the configs for a cluster of one broker, which has no second copy of any record to give up.
func writeFactors(f *check.Draft, unmet []demand) {
	f.Remedy, f.Certain = "The broker is also the only controller. Unless more brokers are to join, set this, and restart it.", false
	for _, d := range unmet {
		f.Writes = append(f.Writes, d.origin+"=1")
		if d.topic == model.TransactionsTopic {
			f.Writes = append(f.Writes, "transaction.state.log.min.isr=1")
		}
	}
}

func sayCordoned(f *check.Draft, all []*model.Node) {
	f.Say("All log directories of %s are cordoned (cordoned.log.dirs), and take no new replicas", brokerNames(all))
}

// demands returns the demands that the settings of a broker have for topics that do not exist yet.
func demands(q *check.Pass, settings *model.Settings) (all []demand) {
	if !signs.SeesAllTopics(q) {
		return nil // the topics can exist
	}
	for _, d := range []demand{
		{topic: model.OffsetsTopic, origin: "offsets.topic.replication.factor", effect: "no group can work"},
		{topic: model.TransactionsTopic, origin: "transaction.state.log.replication.factor", effect: "no transaction can begin"},
		{origin: "default.replication.factor", effect: "topics cannot be created with the defaults"},
	} {
		d.factor, _ = settings.Limit(d.origin)
		if q.Topic(d.topic) == nil {
			all = append(all, d)
		}
	}
	return all
}

// usualDemand returns the demand of a topic with as many replicas as most others have.
func usualDemand(q *check.Pass) demand {
	d := demand{origin: "the usual replication factor", effect: "topics like the existing ones cannot be created"}
	own := lists.Where(topics.Of(q), func(t topic) bool { return !strings.HasPrefix(t.Name, "__") })
	factor := func(t topic) int { return len(t.partitions[0].Replicas.V) }
	if all := lists.GroupBy(own, factor); len(all) > 0 {
		most := slices.MaxFunc(all, func(a, b []topic) int { return cmp.Compare(len(a), len(b)) })
		d.factor = int64(factor(most[0]))
	}
	return d
}

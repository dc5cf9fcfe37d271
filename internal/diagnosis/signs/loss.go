package signs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// Brokers are the brokers in the last Metadata, in the order of their ids.
var Brokers = check.NewSign(func(q *check.Pass) []*model.Node {
	all := lists.Where(q.Nodes(), (*model.Node).Present)
	slices.SortStableFunc(all, func(a, b *model.Node) int { return cmp.Compare(a.ID, b.ID) })
	return all
})

// Present returns the evidence of a state that holds until it is asked for again.
func Present(q *check.Pass) *model.Evidence { return check.SeenAt(model.Seen{At: q.Now}) }

// Minimum is how brokers treat a min.insync.replicas above the number of replicas.
type Minimum int

// The treatments.
const (
	MinimumUnknown Minimum = iota
	MinimumCapped          // since Kafka 3.7, all replicas are enough
	MinimumStrict          // writes with acks=all fail
)

// Minimums is the treatment by the oldest broker.
var Minimums = check.NewSign(func(q *check.Pass) (m Minimum) {
	const fetch, since = 1, 16 // the key of an API, and its version in Kafka 3.7
	for _, e := range Responding.Of(q) {
		if newest := e.Versions.V[fetch]; newest >= since {
			m = MinimumCapped
		} else if newest > 0 {
			return MinimumStrict
		}
	}
	return m
})

// Needed returns how many replicas must be in sync for a write with acks=all, or 0 if that is unknown.
func Needed(q *check.Pass, p *model.Partition) int {
	if NeedsMajority(q, p) {
		return len(p.Replicas.V)/2 + 1
	}
	var least int
	if t := q.TopicOf(p); t != nil {
		least = t.MinInSync.V
	}
	if Minimums.Of(q) == MinimumCapped {
		return min(least, len(p.Replicas.V))
	}
	return least
}

// NeedsMajority reports whether a partition needs most of its replicas, instead of min.insync.replicas.
func NeedsMajority(q *check.Pass, p *model.Partition) bool {
	traits := q.TraitsIn(p)
	return traits.Has(model.Copies) && !traits.Has(model.MinInSync)
}

// InSync returns the replicas that can acknowledge writes. Clusters that need a majority also list stopped brokers.
func InSync(q *check.Pass, p *model.Partition) []int32 {
	if !NeedsMajority(q, p) {
		return p.InSync.V
	}
	return lists.Where(p.InSync.V, func(id int32) bool { return q.Node(id) != nil && q.Node(id).Present() })
}

// Loss is what stops without some replicas.
type Loss struct {
	Offline  []model.Place // have no replica in sync left, or no majority where that elects the leader
	Refusing []model.Place // have too few for writes with acks=all
}

// LossOf returns what stops if some partitions lose their replicas on some brokers.
func LossOf(q *check.Pass, partitions []*model.Partition, brokers ...int32) (l Loss) {
	for _, p := range partitions {
		inSync := InSync(q, p)
		left := len(lists.Where(inSync, func(id int32) bool { return !slices.Contains(brokers, id) }))
		switch {
		case left == len(inSync), p.Leader.V == model.NoLeader: // nothing changes
		case !q.TraitsOf(p.Topic).Has(model.Copies): // any other broker can take over
		case left == 0, left < Needed(q, p) && NeedsMajority(q, p):
			l.Offline = append(l.Offline, p.Place)
		case left < Needed(q, p):
			l.Refusing = append(l.Refusing, p.Place)
		}
	}
	return l
}

// LossSince returns what has stopped among the partitions with a replica on some brokers that are down.
func LossSince(q *check.Pass, brokers ...int32) (l Loss) {
	isDown := func(id int32) bool { return slices.Contains(brokers, id) }
	for _, p := range Partitions(q, func(p *model.Partition) bool { return slices.ContainsFunc(p.Replicas.V, isDown) }) {
		switch {
		case p.Leader.V == model.NoLeader:
			l.Offline = append(l.Offline, p.Place)
		case p.InSync.Known() && q.TraitsOf(p.Topic).Has(model.MinInSync) && len(p.InSync.V) < Needed(q, p):
			l.Refusing = append(l.Refusing, p.Place)
		}
	}
	return l
}

// Facts describes a loss that has happened in parts of a sentence, with both tenses.
func (l Loss) Facts() (all []finding.Phrase) {
	add := func(places []model.Place, one, several string) {
		if len(places) == 1 {
			all = append(all, finding.Phrasef(one, words.FewPlaces(places)))
		} else if len(places) > 1 {
			all = append(all, finding.Phrasef(several, words.FewPlaces(places)))
		}
	}
	add(l.Offline, "%s {is|was} offline", "%s {are|were} offline")
	add(l.Refusing, "%s {refuses|refused} writes with acks=all", "%s {refuse|refused} writes with acks=all")
	return all
}

// Places returns the partitions of both kinds.
func (l Loss) Places() []model.Place { return slices.Concat(l.Offline, l.Refusing) }

// Has reports whether a partition of a topic stops.
func (l Loss) Has(topic string) bool {
	return slices.ContainsFunc(l.Places(), func(p model.Place) bool { return p.Topic == topic })
}

// Groups returns the sorted names of the known groups whose coordinator stops.
func (l Loss) Groups(q *check.Pass) (names []string) {
	stopped := lists.Where(l.Places(), func(p model.Place) bool { return p.Topic == model.OffsetsTopic })
	count := max(q.TopicNamed(model.OffsetsTopic).Partitions.V, 1)
	for _, g := range q.Groups() {
		index, ok := q.Traits().Groups.Of(g.Name, count)
		if ok && slices.Contains(stopped, model.Place{Topic: model.OffsetsTopic, Index: index}) {
			names = append(names, g.Name)
		}
	}
	slices.Sort(names)
	return names
}

// Clauses describes the loss in parts of a sentence.
func (l Loss) Clauses(q *check.Pass) (all []string) {
	if l.Offline != nil {
		all = append(all, words.FewPlaces(l.Offline)+" would be offline")
	}
	if l.Refusing != nil {
		all = append(all, words.FewPlaces(l.Refusing)+" would refuse writes with acks=all")
	}
	if names := l.Groups(q); names != nil {
		all = append(all, "groups could not commit ("+words.Some(lists.Map(names, words.Quoted))+")")
	}
	if l.Has(model.TransactionsTopic) {
		all = append(all, "transactions with their coordinator there would fail")
	}
	return all
}

// Majority is the state of the voters without some nodes.
type Majority struct {
	Needed int     `json:"needed"`
	Left   []int32 `json:"left"`   // that have caught up
	Behind []int32 `json:"behind"` // the others that stay
}

// MajorityWithout returns nil if the voters are unknown.
func MajorityWithout(q *check.Pass, nodes ...int32) *Majority {
	if len(q.Summary.Voters) == 0 {
		return nil
	}
	m := &Majority{Needed: len(q.Summary.Voters)/2 + 1, Left: []int32{}, Behind: []int32{}}
	for _, v := range q.Summary.Voters {
		switch {
		case slices.Contains(nodes, v.ID):
		case v.CaughtUp:
			m.Left = append(m.Left, v.ID)
		default:
			m.Behind = append(m.Behind, v.ID)
		}
	}
	return m
}

// IsLost reports whether too few voters are known to be left. The receiver may be nil.
func (m *Majority) IsLost() bool { return m != nil && len(m.Left) < m.Needed }

// Clause describes a lost majority in a part of a sentence.
func (m *Majority) Clause() string {
	text := fmt.Sprintf("the quorum needs %s and would have %d", words.Count(m.Needed, "voter"), len(m.Left))
	if len(m.Behind) > 0 {
		text += " (down or behind: " + words.Ids(m.Behind) + ")"
	}
	return text
}

// IsOnlyNode reports whether a broker is also the only controller, so that no other one is likely to be missing.
func IsOnlyNode(n *model.Node) bool {
	roles, voters := n.Settings.Text("process.roles"), n.Settings.Text("controller.quorum.voters")
	voters += n.Settings.Text("controller.quorum.bootstrap.servers")
	return strings.Contains(roles, "controller") && !strings.Contains(voters, ",")
}

package report

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

// Stop is the answer to whether some nodes can be stopped now.
type Stop struct {
	Without []int32 `json:"without"`
	Safe    bool    `json:"safe"`
	// Down are the brokers in Without that have already stopped.
	Down []int32 `json:"down,omitempty"`
	// Reasons say what would stop or has stopped, and Unchecked what could not be seen. Both are empty if the stop is safe.
	Reasons    []string        `json:"reasons"`
	Unchecked  []string        `json:"unchecked"`
	Checked    int             `json:"checked"` // the partitions with a replica on the nodes
	Partitions []Stopped       `json:"partitions"`
	Groups     []string        `json:"groups"` // the groups that would lose their coordinator
	Voters     *signs.Majority `json:"voters,omitempty"`
	Time       time.Time       `json:"time"` // the time for which the answer holds
	// Notes say how the cluster differs from Apache Kafka, and what that means for the answer.
	Notes []string `json:"notes,omitempty"`
}

// Stopped is a partition in the way of a Stop.
type Stopped struct {
	Topic     string  `json:"topic"`
	Partition int32   `json:"partition"`
	Effect    string  `json:"effect"` // offline or below-min-isr
	Replicas  []int32 `json:"replicas"`
	InSync    []int32 `json:"inSync"`
	MinInSync int     `json:"minInSync,omitempty"`
	// Lasting reports that the partition would also stop with all replicas in sync, so that waiting does not help.
	Lasting bool `json:"lasting"`
}

// Without returns what the stop of some brokers or controllers would do to an Asked cluster.
func (r *Report) Without(nodes []int32) (*Stop, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.inquire()
	nodes = lists.Distinct(nodes)
	known := knownNodes(q)
	for _, id := range nodes {
		if !slices.Contains(known, id) {
			return nil, fmt.Errorf("the cluster reports no node %d, only %s", id, words.Ids(known))
		}
	}
	stops := func(id int32) bool { return slices.Contains(nodes, id) }
	held := signs.Partitions(q, func(p *model.Partition) bool { return slices.ContainsFunc(p.Replicas.V, stops) })
	loss := signs.LossOf(q, held, nodes...)
	s := &Stop{
		Without: nodes, Checked: len(held), Voters: signs.MajorityWithout(q, nodes...), Partitions: []Stopped{},
		Reasons: append([]string{}, loss.Clauses(q)...), Groups: append([]string{}, loss.Groups(q)...),
		Unchecked: append([]string{}, doubts(q, held, nodes)...), Time: q.Now.UTC(), Notes: peculiarities(q, held),
	}
	s.Down = lists.Where(nodes, lists.With(q, isStoppedBroker))
	for _, fact := range signs.LossSince(q, s.Down...).Facts() {
		s.Reasons = append(s.Reasons, fact.Now+" without "+signs.BrokersNamed(s.Down))
	}
	s.add(q, "offline", loss.Offline)
	s.add(q, "below-min-isr", loss.Refusing)
	if s.Voters.IsLost() {
		s.Reasons = append(s.Reasons, s.Voters.Clause())
	}
	if !slices.ContainsFunc(signs.Brokers.Of(q), func(n *model.Node) bool { return !stops(n.ID) }) {
		s.Reasons = append(s.Reasons, "no broker would be left")
	}
	s.Safe = len(s.Reasons)+len(s.Unchecked) == 0
	return s, nil
}

func (s *Stop) add(q *check.Pass, effect string, all []model.Place) {
	for _, p := range lists.Map(all, q.Partition) {
		others := lists.Where(p.Replicas.V, func(id int32) bool { return !slices.Contains(s.Without, id) })
		s.Partitions = append(s.Partitions, Stopped{
			Topic: p.Topic, Partition: p.Index, Effect: effect, Replicas: slices.Clone(p.Replicas.V),
			InSync: slices.Clone(signs.InSync(q, p)), MinInSync: signs.Needed(q, p),
			Lasting: len(others) < max(signs.Needed(q, p), 1),
		})
	}
}

// isStoppedBroker is false for a node that is only a controller, which Metadata never names.
func isStoppedBroker(q *check.Pass, id int32) bool {
	if n := q.Node(id); n != nil && n.Listed.Known() {
		return !n.Present() || signs.IsListedButDown(q, n)
	}
	return slices.Contains(q.Replicas(), id)
}

// knownNodes returns the ids of brokers and voters, also of the nodes that are down.
func knownNodes(q *check.Pass) []int32 {
	nodes := lists.Map(q.Nodes(), func(n *model.Node) int32 { return n.ID })
	voters := lists.Map(q.Summary.Voters, func(v traffic.Voter) int32 { return v.ID })
	return lists.Distinct(slices.Concat(nodes, voters, q.Replicas()))
}

// doubts returns the facts that a Stop needs and the survey has not seen.
func doubts(q *check.Pass, held []*model.Partition, nodes []int32) (all []string) {
	for _, g := range q.Summary.Gaps {
		if slices.Contains([]string{"brokers", "leaders", "hidden-topics", "controllers"}, g.Check) {
			all = lists.AppendNew(all, g.What+": "+g.Reason)
		}
	}
	if slices.ContainsFunc(q.Partitions(), func(p *model.Partition) bool { return !q.Covers(p.Topic) }) {
		all = append(all, "the other topics: the check was limited to some topics or groups")
	}
	all = append(all, unknownMinimums(q, held)...)
	isExplained := slices.ContainsFunc(q.Summary.Gaps, func(g traffic.Gap) bool { return g.Check == "controllers" })
	if len(q.Summary.Voters) == 0 && !isExplained && hasVoters(q) {
		all = append(all, "the controllers: the check has seen no voters")
	}
	for _, n := range signs.Brokers.Of(q) {
		if n.Visit.Fails() && !slices.Contains(nodes, n.ID) { // after a crash, a broker stays in the ISR for some seconds
			all = append(all, fmt.Sprintf("whether broker %d still runs: %v", n.ID, n.Visit.Err))
		}
	}
	if len(q.Evicted()) > 0 || signs.HasSeveralClusters(q) {
		all = append(all, "some partitions: there are too many, or the address leads to several clusters")
	}
	return all
}

// unknownMinimums returns the doubts about partitions that depend on a min.insync.replicas which is unknown.
func unknownMinimums(q *check.Pass, held []*model.Partition) (all []string) {
	unknown := lists.Where(held, func(p *model.Partition) bool {
		isUnknown := q.TraitsOf(p.Topic).Has(model.MinInSync) && !q.TopicNamed(p.Topic).MinInSync.Known()
		return isUnknown && !slices.Contains(q.Summary.Vanished, p.Topic)
	})
	reason := func(p *model.Partition) string {
		gap := lists.Find(q.Summary.Gaps, func(g traffic.Gap) bool {
			return g.Check == "min-isr" && (g.Subject.Topic == p.Topic || g.Subject.Topic == "")
		})
		return cmp.Or(gap.Reason, "the brokers do not report it")
	}
	for _, same := range lists.GroupBy(unknown, reason) {
		names := lists.Map(same, func(p *model.Partition) string { return words.Quoted(p.Topic) })
		all = append(all, "min.insync.replicas of "+words.Some(names)+": "+reason(same[0]))
	}
	return all
}

// hasVoters reports whether the cluster has a quorum of KRaft that users can describe.
func hasVoters(q *check.Pass) bool {
	const describeQuorum = 55 // the key of the API
	lacksAPI := func(e *model.Endpoint) bool {
		_, ok := e.Versions.V[describeQuorum]
		return e.Versions.Known() && !ok
	}
	isKafka := q.Traits().Lacks == 0
	if !isKafka && slices.ContainsFunc(q.Endpoints(), lacksAPI) {
		return false
	}
	return signs.UsesKRaft(q) && q.Traits().Has(model.Administration)
}

// peculiarities returns the Notes of a Stop.
func peculiarities(q *check.Pass, held []*model.Partition) (all []string) {
	if slices.ContainsFunc(held, lists.With(q, signs.NeedsMajority)) {
		all = append(all, "Each partition needs a majority of its replicas. "+
			"The cluster does not report whether they have caught up, so this counts those whose brokers run")
	}
	isShared := func(p *model.Partition) bool { return !q.TraitsOf(p.Topic).Has(model.Copies) }
	if shared := lists.Where(held, isShared); shared != nil {
		places := words.FewPlaces(lists.Map(shared, func(p *model.Partition) model.Place { return p.Place }))
		all = append(all, "The records of "+places+" are outside of the brokers, so that any other broker can take over")
	}
	if !q.Traits().Has(model.Administration) && len(q.Summary.Voters) == 0 {
		all = append(all, "The service runs the controllers and shows them to no user, so they are not included")
	}
	return all
}

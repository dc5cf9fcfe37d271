package signs

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// ApparentRelays are the groups and single consumers whose hosts write a record for each that they receive.
var ApparentRelays = check.NewSign(func(q *check.Pass) []*guarantees.Relay {
	if HasSeveralClusters(q) {
		return nil
	}
	return q.Book.Relays()
})

// Relays are the ApparentRelays without the doubtful ones.
var Relays = check.NewSign(func(q *check.Pass) []*guarantees.Relay {
	return lists.Where(ApparentRelays.Of(q), func(r *guarantees.Relay) bool { return !r.IsDoubtful })
})

// IsRelayed reports whether a finding is about a relay that reads or writes a topic.
func IsRelayed(f *check.Draft, topic string) bool {
	return f.Relay != nil && (f.Relay.Input.Name == topic || f.Relay.Output.Name == topic)
}

// brokersOf has the number of addresses that each host uses.
var brokersOf = check.NewSign(func(q *check.Pass) map[string]int {
	all := map[string]int{}
	for _, p := range AllPaths.Of(q) {
		all[p.Host.String()]++
	}
	return all
})

// SeesAllOutput reports whether the capture would show each record that a relay writes. One at a broker lacks those
// that go to the others.
func SeesAllOutput(q *check.Pass, r *guarantees.Relay) bool {
	hasOneBroker := func(c *model.Client) bool { return brokersOf.Of(q)[c.Host] < 2 }
	if q.Book.IsOfOneProgram || len(q.Nodes()) == 1 {
		return true
	}
	return !slices.ContainsFunc(r.Writers, hasOneBroker) && !partlySeen.Of(q)[r.Output.Name]
}

// partlySeen has the topics with a leader to which the traffic has no connection.
var partlySeen = check.NewSign(func(q *check.Pass) map[string]bool {
	seen, all := lists.SetOf(q.Endpoints(), q.NodeAt), map[string]bool{}
	if len(q.Endpoints()) >= len(q.Nodes()) && seen[nil] {
		return all // the brokers have names, whose addresses the traffic does not show
	}
	for _, p := range q.Partitions() {
		if n := q.Node(p.Leader.V); n != nil && p.Leader.Known() && !seen[n] {
			all[p.Topic] = true
		}
	}
	return all
})

// Dropping are the relays that certainly have no output for some records.
var Dropping = check.NewSign(func(q *check.Pass) []*guarantees.Relay {
	return lists.Where(Relays.Of(q), func(r *guarantees.Relay) bool { return r.Drop != 0 && SeesAllOutput(q, r) })
})

package risks

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var SingleFailure = &check.Rule{
	Name:     "single-failure",
	Title:    "One failure would stop partitions",
	Severity: check.Notice,
	Cause:    "no-spare-replica",
	Needs:    check.Replicas | check.Settings,
	Traits:   model.Copies,
	State:    check.OfNodes,
	Doc: check.Doc("In a cluster of several brokers, the loss of one broker, log directory or rack would leave " +
		"a partition offline or below min.insync.replicas. Partitions that lack a replica now have other findings."),
	Cases: []*check.Case{caseRack, casePlacedByCluster},
	Find:  findSingleFailure,
}

var caseRack = &check.Case{
	Cause: "replicas-in-one-rack",
	When:  check.Doc("The partitions or the quorum survive the loss of any broker, but not that of a rack."),
}

var casePlacedByCluster = &check.Case{
	Cause: "placed-by-cluster",
	When:  check.Doc("The cluster places the replicas itself."),
}

// failure is a part of the cluster with what its loss would stop.
type failure struct {
	name string
	signs.Loss
	majority *signs.Majority // may be nil
}

func findSingleFailure(q *check.Pass) {
	brokers := signs.Brokers.Of(q)
	if len(brokers) < 2 {
		return // its user knows that it has no reserve
	}
	whole := signs.Partitions(q, func(p *model.Partition) bool {
		return len(signs.InSync(q, p))+len(p.Observers()) >= len(p.Replicas.V)
	})
	held := map[int32][]*model.Partition{}
	for _, p := range whole {
		if len(signs.InSync(q, p)) > max(signs.Needed(q, p), 1) {
			continue // it can spare any one replica
		}
		for _, id := range p.InSync.V {
			held[id] = append(held[id], p)
		}
	}
	var ofBrokers, ofDirectories []failure
	for _, n := range brokers {
		ofBrokers = append(ofBrokers, failure{name: words.NodeName(n), Loss: signs.LossOf(q, held[n.ID], n.ID)})
		if len(n.Directories) < 2 {
			continue // the broker stops with its only one
		}
		for _, d := range n.Directories {
			in := lists.Where(held[n.ID], func(p *model.Partition) bool { return n.DirectoryOf(p.Place) == d })
			name := words.Quoted(d.Path) + " of " + words.NodeName(n)
			ofDirectories = append(ofDirectories, failure{name: name, Loss: signs.LossOf(q, in, n.ID)})
		}
	}
	addFailures(q, "broker", ofBrokers)
	addFailures(q, "log directory", ofDirectories)
	fragile := stoppedBy(ofBrokers)
	others := lists.Where(whole, func(p *model.Partition) bool { return !fragile[p.Place] })
	if f := addFailures(q, "rack", rackFailures(q, others)); f != nil {
		f.Is(caseRack)
		if len(fragile) > 0 {
			f.Say("This leaves out the partitions that depend on one broker")
		}
	}
}

func rackFailures(q *check.Pass, partitions []*model.Partition) (all []failure) {
	placed := lists.Where(signs.Brokers.Of(q), func(n *model.Node) bool { return n.Rack != "" })
	racks := lists.GroupBy(placed, func(n *model.Node) string { return n.Rack })
	if len(racks) < 2 {
		return nil // the cluster is not meant to survive that
	}
	for _, same := range racks {
		ids := lists.Map(same, idOf)
		x := failure{name: "rack " + words.Quoted(same[0].Rack), Loss: signs.LossOf(q, partitions, ids...)}
		if !slices.ContainsFunc(ids, func(id int32) bool { return signs.MajorityWithout(q, id).IsLost() }) {
			x.majority = signs.MajorityWithout(q, ids...) // otherwise the quorum has a finding of its own
		}
		all = append(all, x)
	}
	return all
}

func stoppedBy(all []failure) map[model.Place]bool {
	return lists.Set(lists.Flat(all, failure.Places))
}

// addFailures adds one finding for the parts of a kind. It returns nil if the cluster survives the loss of each.
func addFailures(q *check.Pass, kind string, all []failure) *check.Draft {
	const mostShown = 3
	all = lists.Where(all, func(x failure) bool { return len(x.Places()) > 0 || x.majority.IsLost() })
	if all == nil {
		return nil
	}
	places := slices.SortedStableFunc(maps.Keys(stoppedBy(all)), model.Place.Compare)
	f := q.Report(signs.Present(q), nil, "the loss of one %s can stop %s", kind, cmp.Or(words.FewPlaces(places), "the quorum"))
	f.About(places).Keys = []string{kind}
	if !q.Traits().Has(model.ManualPlacement) {
		f.Is(casePlacedByCluster)
	}
	layout := func(p *model.Partition) [2]int { return [2]int{len(p.Replicas.V), signs.Needed(q, p)} }
	for _, same := range lists.GroupBy(lists.Map(places, q.Partition), layout) {
		text := fmt.Sprint("The replication factor is ", len(same[0].Replicas.V))
		if least := signs.Needed(q, same[0]); least > 1 && signs.NeedsMajority(q, same[0]) {
			text += fmt.Sprintf(", of which a majority is %d,", least)
		} else if least > 1 {
			text += fmt.Sprintf(", and min.insync.replicas requires %d,", least)
		}
		f.Say("%s for %s", text, words.Some(lists.Map(same, func(p *model.Partition) string { return words.Quoted(p.Topic) })))
	}
	for _, x := range all[:min(len(all), mostShown)] {
		clauses := x.Clauses(q)
		if x.majority.IsLost() {
			clauses = append(clauses, x.majority.Clause())
		}
		f.Say("Without %s, %s", x.name, strings.Join(clauses, "; "))
	}
	if len(all) > mostShown {
		f.Say("Partitions also depend on %s", words.Some(lists.Map(all[mostShown:], func(x failure) string { return x.name })))
	}
	return f
}

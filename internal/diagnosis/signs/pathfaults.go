package signs

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
)

// WasInNetwork reports whether the network to a broker had a fault in a period. A capture at the client
// does not show that a response had to be sent again, so that the broker seems to be slow.
func WasInNetwork(q *check.Pass, addr netip.AddrPort, during model.Period) bool {
	return slices.ContainsFunc(faultyPeriods.Of(q)[addr], func(p model.Period) bool { return timing.Overlap(p, during) })
}

// PathsFrom has the paths of each host.
var PathsFrom = check.NewSign(func(q *check.Pass) map[netip.Addr][]*timing.Path {
	return lists.IndexBy(AllPaths.Of(q), func(p *timing.Path) netip.Addr { return p.Host })
})

var faultyPeriods = check.NewSign(func(q *check.Pass) map[netip.AddrPort][]model.Period {
	all := map[netip.AddrPort][]model.Period{}
	isOfClients := func(p *timing.Path) bool {
		return slices.ContainsFunc(p.Clients, func(c *model.Client) bool { return !c.IsNode }) || FetcherOn(p) == nil
	}
	for _, ofHost := range lists.GroupBy(lists.Where(AllPaths.Of(q), isOfClients), PathHost) {
		shared := stallsOfHost(ofHost)
		for _, p := range ofHost {
			all[p.Broker] = append(append(all[p.Broker], FaultsOf(p)...), shared...)
		}
	}
	return all
})

// stallsOfHost returns the stalls on the paths of a host, if several have some. The fault is then near the host, and also
// holds up the responses on paths where it has nothing to send again.
func stallsOfHost(paths []*timing.Path) []model.Period {
	const most = 8 // so that the time stays linear
	stalled := lists.Where(paths, func(p *timing.Path) bool { return len(p.Stalls) > 0 })
	if len(stalled) < 2 {
		return nil
	}
	return lists.Flat(stalled[:min(len(stalled), most)], func(p *timing.Path) []model.Period { return lists.Map(p.Stalls, StallPeriod) })
}

// StallPeriod returns the time of a stall.
func StallPeriod(s *timing.Stall) model.Period { return model.Period{From: s.From, To: s.To} }

// FaultsOf returns the times in which a path had stalls, loss or a queue.
func FaultsOf(p *timing.Path) []model.Period {
	all := lists.Map(p.Stalls, StallPeriod)
	if l := p.Loss(); IsLossy(p) {
		all = append(all, model.Period{From: l.First.Add(-lossMargin), To: l.Last.Add(lossMargin)})
	}
	for way := range p.Ways {
		if IsQueued(&p.Ways[way]) {
			all = append(all, PeriodOf(&p.Ways[way].Acks.Worst().Evidence))
		}
	}
	return all
}

// FetcherOn returns a client with which a follower copies records on a path, or nil.
func FetcherOn(p *timing.Path) *model.Client {
	return lists.Find(p.Clients, func(c *model.Client) bool { return c.IsNode && strings.Contains(c.ID, "-fetcher-") })
}

// DelaysWrites reports whether a follower had a fault on a path while writes with acks=all were slow at its other end.
func DelaysWrites(q *check.Pass, p *timing.Path) bool {
	return FetcherOn(p) != nil && slices.ContainsFunc(AllBrokers.Of(q), func(b *timing.Broker) bool {
		return HoldsUp(p, b)
	})
}

// HoldsUp reports whether a fault on a path to any listener of a broker overlaps its slow writes with acks=all.
func HoldsUp(p *timing.Path, b *timing.Broker) bool {
	s := b.Times[timing.ReplicatedWrite].Worst()
	if b.Addr.Addr() != p.Broker.Addr() || s.Count < SlowResponses {
		return false
	}
	faults := FaultsOf(p)
	if w := &p.Ways[timing.FromBroker]; IsTrickling(w) {
		faults = append(faults, PeriodOf(&w.Transfers.Worst().Evidence))
	}
	return slices.ContainsFunc(faults, func(fault model.Period) bool {
		return timing.Overlap(fault, PeriodOf(&s.Evidence))
	})
}

// WasCutOff reports whether nothing got through on a connection of a client during a period.
func WasCutOff(q *check.Pass, c *model.Client, during model.Period) bool {
	return slices.ContainsFunc(clientStalls.Of(q)[c], func(p model.Period) bool { return timing.Overlap(p, during) })
}

var clientStalls = check.NewSign(func(q *check.Pass) map[*model.Client][]model.Period {
	all := map[*model.Client][]model.Period{}
	for _, p := range AllPaths.Of(q) {
		for _, s := range p.Stalls {
			all[s.Client()] = append(all[s.Client()], StallPeriod(s))
		}
	}
	return all
})

package connect

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// dead returns the endpoints that only ever refused connections.
func dead(q *check.Pass) []*model.Endpoint {
	return lists.Where(q.Endpoints(), func(e *model.Endpoint) bool {
		return e.Responses.Count == 0 && e.Refusals.Count >= signs.LeastRefusals
	})
}

// addressKeys returns the keys by which an address in a response finds its endpoints; see model.Endpoint.Matches.
func addressKeys(addr string) []string {
	if ip, err := netip.ParseAddrPort(addr); err == nil {
		return []string{ip.String()}
	}
	_, port, _ := net.SplitHostPort(addr)
	return []string{addr, port}
}

// endpointKeys returns the keys of the addresses that can be those of an endpoint.
func endpointKeys(e *model.Endpoint) []string {
	return []string{e.Addr.String(), cmp.Or(e.Name, strconv.Itoa(int(e.Addr.Port())))}
}

// addressSet has the keys of endpoints.
type addressSet map[string]bool

func addressesOf(all []*model.Endpoint) addressSet {
	return lists.Set(lists.Flat(all, endpointKeys))
}

// has reports whether an address in a response can be that of one of the endpoints.
func (s addressSet) has(addr string) bool {
	return slices.ContainsFunc(addressKeys(addr), func(key string) bool { return s[key] })
}

// learner is a client with an address that a broker has returned to it.
type learner struct {
	client *model.Client
	addr   string
}

// learners has the clients that can have tried each dead endpoint because a broker has advertised it.
var learners = check.NewSign(func(q *check.Pass) map[*model.Endpoint][]learner {
	tried := map[string]map[string][]*model.Endpoint{} // by the host of the client and the key
	for _, e := range dead(q) {
		for _, host := range e.RefusedHosts {
			if tried[host] == nil {
				tried[host] = map[string][]*model.Endpoint{}
			}
			for _, key := range endpointKeys(e) {
				tried[host][key] = append(tried[host][key], e)
			}
		}
	}
	all := map[*model.Endpoint][]learner{}
	for _, c := range lists.Where(q.Clients(), func(c *model.Client) bool { return tried[c.Host] != nil }) {
		for e, addr := range advertisedTo(c, tried[c.Host]) {
			all[e] = append(all[e], learner{c, addr})
		}
	}
	return all
})

// advertisedTo returns the endpoints whose address a client has learned, each with the first such address.
func advertisedTo(c *model.Client, byKey map[string][]*model.Endpoint) map[*model.Endpoint]string {
	found := map[*model.Endpoint]string{}
	for _, addr := range c.Learned {
		for _, key := range addressKeys(addr) {
			for _, e := range byKey[key] {
				found[e] = cmp.Or(found[e], addr)
			}
		}
	}
	return found
}

// needsLeaders reports whether a client is a producer or consumer, and not a tool that lists topics.
func needsLeaders(c *model.Client) bool {
	return isCommitted(c) || c.Work.Count > 0 || c.AllTopics.Count < c.Metadata.Count
}

// isCommitted reports whether a client has prepared to write or to read, and so does not only watch the cluster.
func isCommitted(c *model.Client) bool { return c.ProducerIDs.Count > 0 || c.Coordinators.Count > 0 }

// lookups returns the requests of a client for leaders and coordinators.
func lookups(c *model.Client) model.Evidence {
	asked := c.Metadata
	asked.Merge(&c.Coordinators)
	return asked
}

// attempts adds how attempts to connect have failed, of which an endpoint has the last one.
func attempts(f *check.Draft, v *model.Evidence, e *model.Endpoint) {
	switch {
	case e.ICMP.Reason != "":
		f.Say("%s to connect failed, the last one with %s", words.Count(v.Count, "attempt"), e.ICMP)
		signs.Blame(f, e.ICMP)
	case e.Silent:
		f.Say("%s to connect got no response", words.Count(v.Count, "attempt"))
	default:
		f.Say("Nothing {listens|listened} there: connections were refused %s", words.HowOften(v))
	}
}

// hasUnknownAuthority reports whether the client has refused a certificate because of its issuer.
func hasUnknownAuthority(f *tls.Facts) bool {
	const unknownAuthority = 48
	return f.Failure() == tls.Alert{From: tls.Client, Code: unknownAuthority}
}

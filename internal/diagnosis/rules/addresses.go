package rules

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// isLocal reports whether a host is the machine itself.
func isLocal(host string) bool {
	a, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && a.IsLoopback()
}

func localAddress(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		m, c := e.Message(true), e.Exchange.Conn
		if len(m.Addresses) == 0 || c.Client.Addr().IsLoopback() || c.Broker.Addr().IsLoopback() {
			return
		}
		for _, a := range m.Addresses {
			if host := string(a.Host); isLocal(host) {
				e.hit(t, net.JoinHostPort(host, strconv.Itoa(int(a.Port))))
			}
		}
	}}
}

// worksAnyway lowers the severity if the client has reached leaders or coordinators, as one outside
// of a container does through its published ports.
func worksAnyway(f *entry, c *evidence) {
	if c.client.Work.Count > 0 {
		f.Severity = notice
		f.say("It reaches brokers all the same, as through the published ports of a container")
	}
}

func sharedAddress(q *inquiry) {
	for _, n := range q.Nodes() {
		if other := n.SharesWith; other.V != nil && len(q.IDs) < 2 {
			shared := where(n.Addrs, func(addr string) bool { return slices.Contains(other.V.Addrs, addr) })
			f := q.add(seenAt(other.Seen), nil, "brokers %d and %d advertise the same address, %s", other.V.ID, n.ID, some(shared)).on(some(shared))
			f.say("The requests for one of them reach the other")
			f.outage = &outage{Period: model.Period{From: q.Start}, node: n}
		}
	}
}

// responds reports whether an endpoint that has responded can be at an address.
func (q *inquiry) responds(addr string) bool {
	return slices.ContainsFunc(q.responding(), func(e *model.Endpoint) bool { return e.Matches(addr) })
}

func (q *inquiry) responding() []*model.Endpoint {
	if q.alive == nil {
		q.alive = where(q.Endpoints(), func(e *model.Endpoint) bool { return e.Responses.Count > 0 })
	}
	return q.alive
}

// dead returns the endpoints that only ever refused connections. A port scan has many.
func (q *inquiry) dead() []*model.Endpoint {
	const most = 200
	all := where(q.Endpoints(), func(e *model.Endpoint) bool { return e.Responses.Count == 0 && e.Refusals.Count >= 2 })
	slices.SortStableFunc(all, func(a, b *model.Endpoint) int { return cmp.Compare(b.Refusals.Count, a.Refusals.Count) })
	return all[:min(len(all), most)]
}

// learned returns the clients that have tried an endpoint whose address a broker gave them, and
// that address.
func (q *inquiry) learned(e *model.Endpoint) (clients []*model.Client, addr string) {
	for _, c := range q.Clients() {
		if i := slices.IndexFunc(c.Learned, e.Matches); i >= 0 && slices.Contains(e.RefusedHosts, c.Host) {
			clients, addr = append(clients, c), c.Learned[i]
		}
	}
	slices.SortStableFunc(clients, func(a, b *model.Client) int { return cmp.Compare(a.Work.Count, b.Work.Count) })
	return clients, addr
}

// suspects returns those of the clients that can have made the attempts to reach an endpoint. They
// use topics or groups, and ask for addresses again when a connection fails.
func suspects(clients []*model.Client, e *model.Endpoint) []*model.Client {
	isAsking := func(c *model.Client) bool {
		asked := lookups(c)
		return asked.First.Before(e.Refusals.First.Add(time.Second)) && asked.Last.After(e.Refusals.First.Add(-2*time.Second))
	}
	for _, fits := range []func(*model.Client) bool{needsLeaders, isAsking} {
		if fewer := where(clients, fits); fewer != nil {
			clients = fewer
		}
	}
	return clients
}

// needsLeaders reports whether a client is a producer or consumer, and not a tool that lists topics.
func needsLeaders(c *model.Client) bool {
	return c.ProducerIDs.Count > 0 || c.Coordinators.Count > 0 || c.Work.Count > 0 || c.AllTopics.Count < c.Metadata.Count
}

// lookups returns the requests of a client for leaders and coordinators.
func lookups(c *model.Client) model.Evidence {
	asked := c.Metadata
	asked.Merge(&c.Coordinators)
	return asked
}

func attempts(f *entry, e *model.Endpoint) {
	if e.Silent {
		f.say("%s to connect got no response", count(e.Refusals.Count, "attempt"))
	} else {
		f.say("Nothing listens there: connections were refused %s", howOften(&e.Refusals))
	}
}

func unreachableAddress(q *inquiry) {
	failedVisits(q)
	for _, e := range q.dead() {
		clients, addr := q.learned(e)
		n := q.NodeAt(e)
		if clients == nil || q.responds(addr) || n != nil && len(n.Absences) > 0 { // then it is down
			continue
		}
		likely := suspects(clients, e)
		who := describe(likely[0])
		if len(likely) > 1 {
			who = "a client at " + some(each(likely, func(c *model.Client) string { return c.Host }))
		}
		f := q.add(&e.Refusals, likely[0], "%s cannot connect to %s, an address that it learned from a broker", who, addr).on(addr)
		if attempts(f, e); n != nil {
			f.say("It is the advertised address of %s, which the cluster still had at %s", nodeName(n), clock(n.Listed.At))
		}
		if len(likely) > 1 {
			f.Subject.Client, f.Subject.User = "", ""
			f.say("The attempts do not show which one: %s learned the address", some(each(likely, (*model.Client).Name)))
		}
		f.outage = &outage{Period: model.Period{From: e.Refusals.First, To: e.Refusals.Last}, endpoint: e, only: clients}
	}
}

func unusedAddress(q *inquiry) {
	const least, long = 4, 5 * time.Second
	leaderless := slices.ContainsFunc(q.Partitions(), func(p *model.Partition) bool { return p.Leader.V == model.NoLeader })
	failing := map[*model.Client]bool{}
	for _, f := range q.Failures() {
		failing[f.Client] = true
	}
	for _, c := range q.Clients() {
		asked := lookups(c)
		if c.IsNode || c.Work.Count > 0 || failing[c] || !needsLeaders(c) || asked.Count < least || asked.Span() < long || asked.Rate() < 0.2 {
			continue
		}
		// The leader that it waits for may be down, and then it has no use for the other brokers.
		if slices.ContainsFunc(q.downtimes(), func(o *outage) bool { return o.explains(asked.Last, q.Now) }) || leaderless && c.Coordinators.Count == 0 {
			continue
		}
		// Its own address can be among them, because several names can have the same port.
		unused := where(c.Learned, func(addr string) bool {
			return !slices.ContainsFunc(q.responding(), func(e *model.Endpoint) bool { return e.Addr.String() == addr || e.HasWorked && e.Matches(addr) })
		})
		if len(unused) == 0 {
			continue
		}
		f := q.add(&asked, c, "%s sends nothing to %s, which brokers advertise", describe(c), some(unused)).on(unused[0])
		f.say("It asked for metadata and coordinators %s. Either the address does not work from there, or the capture lacks it", howOften(&asked))
		if c.ProducerIDs.Count == 0 && c.Coordinators.Count == 0 || len(unused) < len(c.Learned) {
			f.Severity = notice // it may only watch the cluster
		}
	}
}

func bootstrapFailed(q *inquiry) {
	for _, e := range q.dead() {
		port := e.Addr.Port()
		if clients, _ := q.learned(e); clients != nil || port%10000 < 9092 || port%10000 > 9098 || q.NodeAt(e) != nil {
			continue
		}
		if slices.ContainsFunc(q.responding(), func(o *model.Endpoint) bool {
			return o.Addr.Port() == port && o.Addr.Addr().Is4() != e.Addr.Addr().Is4()
		}) {
			continue // its name has addresses of both families
		}
		f := q.add(&e.Refusals, nil, "connections from %s to %s fail", some(e.RefusedHosts), e.Addr).on(e.Addr.String())
		if attempts(f, e); e.Silent {
			f.Cause = "connect-timeout"
		}
		if len(q.responding()) > 0 {
			f.Severity = notice
			f.say("Other brokers respond, so it may be one entry of a bootstrap list")
		}
	}
}

func mixedReleases(q *inquiry) {
	const fetch = 1 // brokers and controllers all have it, unlike many others
	brokers := where(q.responding(), func(e *model.Endpoint) bool { return e.Versions.Known() && e.Versions.V[0] > 0 })
	if len(brokers) < 2 || len(q.IDs) > 1 {
		return
	}
	slices.SortStableFunc(brokers, func(a, b *model.Endpoint) int { return cmp.Compare(a.Versions.V[fetch], b.Versions.V[fetch]) })
	if old, newer := brokers[0], brokers[len(brokers)-1]; old.Versions.V[fetch] < newer.Versions.V[fetch] {
		f := q.add(seenAt(old.Versions.Seen, newer.Versions.Seen), nil, "%s runs an older release than %s", q.endpointName(old), q.endpointName(newer))
		f.on(old.Addr.String()).say("They support Fetch up to v%d and v%d", old.Versions.V[fetch], newer.Versions.V[fetch])
	}
}

package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// responding are the endpoints that have sent a response.
var responding = &fact[[]*model.Endpoint]{func(q *inquiry) []*model.Endpoint {
	return where(q.Endpoints(), func(e *model.Endpoint) bool { return e.Responses.Count > 0 })
}}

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

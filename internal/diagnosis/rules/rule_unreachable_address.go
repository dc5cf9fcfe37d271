package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var unreachableAddress = &rule{
	name:     "unreachable-address",
	severity: failure,
	cause:    "advertised-listener",
	needs:    traffic.Messages,
	asked:    aboutNodes,
	follows:  []*rule{localAddress},
	doc:      doc("Connections fail to an address that a broker has advertised, and that never responds."),
	find:     findUnreachableAddress,
}

func findUnreachableAddress(q *inquiry) {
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

// responds reports whether an endpoint that has responded can be at an address.
func (q *inquiry) responds(addr string) bool {
	return slices.ContainsFunc(responding.of(q), func(e *model.Endpoint) bool { return e.Matches(addr) })
}

// failedVisits adds the brokers whose addresses have never worked.
func failedVisits(q *inquiry) {
	for _, n := range q.Nodes() {
		v := &n.Visit
		if v.Err == nil || v.Remote.IsValid() || !n.Present() { // otherwise it is down
			continue
		}
		f := q.add(&n.FailedVisits, nil, "%s advertises the address %s, which does not work from here", nodeName(n), v.Addr).on(v.Addr)
		f.say("%s", capital(v.Err.Error()))
		f.say("Clients on this machine can bootstrap, but cannot use the partitions and groups of this broker")
	}
}

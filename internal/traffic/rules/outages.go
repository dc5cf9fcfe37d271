package rules

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/traffic/model"
)

// outage is a time in which a node was down. It can show at several addresses, and in Metadata.
type outage struct {
	model.Period
	node     *model.Node     // nil if unknown
	endpoint *model.Endpoint // nil if no connection was refused
	refusals model.Evidence
	absence  *model.Absence // nil if Metadata does not show it
	planned  bool
}

const (
	// fencing is the time after which controllers remove a silent broker, with a margin.
	fencing = 12 * time.Second
	// recovery is the time that clients and followers need after a node has returned.
	recovery = 20 * time.Second
)

// explains reports whether something at a time can be an effect of the outage.
func (o *outage) explains(t, now time.Time) bool {
	before := 2 * time.Second
	if o.endpoint == nil || o.planned {
		before = fencing
	}
	return !t.Before(o.From.Add(-before)) && !t.After(o.Until(now).Add(recovery))
}

// downtimes returns the outages of all nodes.
func (q *inquiry) downtimes() []*outage {
	if q.known {
		return q.outages
	}
	q.known = true
	const most = 500
	for _, e := range q.Endpoints() {
		for _, o := range e.Outages {
			if (!e.Silent || o.Refusals.Count > 1) && len(q.outages) < most { // the capture can end before a response
				q.addOutage(&outage{Period: o.Period, node: q.NodeAt(e), endpoint: e, refusals: o.Refusals})
			}
		}
	}
	for _, n := range q.Nodes() {
		for _, a := range n.Absences {
			// Brokers learn of changes at different times, so that short absences can be old news.
			if len(q.IDs) < 2 && (a.To.IsZero() || a.Length(q.Now) >= 2*time.Second) && len(q.outages) < most {
				q.addOutage(&outage{Period: a.Period, node: n, absence: a})
			}
		}
	}
	for _, o := range q.outages {
		o.planned = o.wasPlanned()
	}
	return q.outages
}

// addOutage adds an outage, or combines it with another sign of the same one.
func (q *inquiry) addOutage(o *outage) {
	i := slices.IndexFunc(q.outages, func(p *outage) bool {
		switch {
		case o.node != nil && p.node != nil:
			return o.node == p.node && o.From.Before(p.Until(q.Now).Add(time.Second)) && p.From.Before(o.Until(q.Now).Add(time.Second))
		case o.endpoint != nil && p.endpoint != nil: // listeners of one process
			return o.endpoint.Addr.Addr() == p.endpoint.Addr.Addr() && o.From.Sub(p.From).Abs() < 2*time.Second
		}
		return p.absence == nil && o.From.Sub(p.From).Abs() < fencing
	})
	if i < 0 {
		q.outages = append(q.outages, o)
		return
	}
	p := q.outages[i]
	if p.node == nil && o.node != nil && o.endpoint != nil {
		p.endpoint = o.endpoint
	}
	p.node, p.absence = cmp.Or(p.node, o.node), cmp.Or(p.absence, o.absence)
	p.refusals.Merge(&o.refusals)
	// Clients may never use an address again, so the first sign of a return counts.
	if p.To.IsZero() || !o.To.IsZero() && o.To.Before(p.To) {
		p.To = o.To
	}
}

// wasPlanned reports whether the node shut down in order. Then the controller has removed it from
// the cluster before it closes its connections. After a crash, it stays there for some seconds.
func (o *outage) wasPlanned() bool {
	n := o.node
	if n == nil {
		return false
	}
	before := func(t time.Time) bool { return o.From.Sub(t) < 30*time.Second && t.Sub(o.From) < time.Second }
	if slices.ContainsFunc(n.Stopping, before) {
		return true
	}
	if o.endpoint == nil { // it is enough that it was still a follower
		return slices.ContainsFunc(n.Deposed, before) || o.From.Sub(silentSince(n, o.From)) < 1500*time.Millisecond
	}
	listed := n.Listed.At
	if o.absence != nil {
		listed = o.absence.Listed
	}
	if listed.Sub(o.From) > 100*time.Millisecond && listed.Before(o.Until(listed.Add(1))) {
		return false
	}
	return slices.ContainsFunc(n.Deposed, before) || o.absence != nil && o.absence.From.Sub(o.From) < 3*time.Second
}

// silentSince returns the last fetch of a follower before the pause at a time. It is zero if there
// is none.
func silentSince(n *model.Node, t time.Time) time.Time {
	for _, s := range n.Silences {
		if s.From.Before(t.Add(fencing)) && s.To.After(t) {
			return s.From
		}
	}
	if n.Fetched.At.Before(t.Add(fencing)) {
		return n.Fetched.At
	}
	return time.Time{}
}

// name returns the node for the subject of a sentence, and for finding.Subject.
func (o *outage) name() (text, subject string) {
	switch {
	case o.node == nil:
		return "the broker at " + cmp.Or(o.endpoint.Name, o.endpoint.Addr.String()), o.endpoint.Addr.String()
	case o.endpoint != nil:
		return nodeName(o.node) + " at " + cmp.Or(o.endpoint.Name, o.endpoint.Addr.String()), o.endpoint.Addr.String()
	case len(o.node.Addrs) > 0:
		return nodeName(o.node) + " at " + o.node.Addrs[0], o.node.Addrs[0]
	}
	return nodeName(o.node), strconv.Itoa(int(o.node.ID))
}

// text returns the outage as a sentence.
func (o *outage) text(now time.Time) string {
	name, _ := o.name()
	switch length := duration(o.Length(now)); {
	case o.planned && o.To.IsZero():
		return name + " was shut down in order at " + clock(o.From)
	case o.planned:
		return name + " was restarted in order at " + clock(o.From) + ", which took " + length
	case o.To.IsZero():
		return name + " is down since " + clock(o.From)
	default:
		return name + " was down for " + length + " from " + clock(o.From)
	}
}

func nodesDown(q *inquiry) {
	missingBrokers(q)
	for _, o := range q.downtimes() {
		v := o.refusals
		v.Add(model.Seen{At: o.From}, 0)
		v.Add(model.Seen{At: o.Until(q.Now)}, 0)
		if o.absence != nil {
			v.Exchanges, v.Count = []int{o.absence.Exchange}, 1
		}
		_, subject := o.name()
		f := q.add(&v, nil, "%s", o.text(q.Now)).on(subject)
		if f.outage = o; o.endpoint != nil {
			f.say("It stopped responding, and %s to connect failed", count(o.refusals.Count, "attempt"))
		}
		switch a := o.absence; {
		case a != nil && o.endpoint != nil && !o.planned && a.From.After(o.From):
			f.say("The cluster noticed that after %s, and removed it from its brokers", duration(a.From.Sub(o.From)))
		case a != nil:
			f.say("Metadata no longer named it from %s on", clock(a.From))
		}
		if o.planned {
			f.Severity, f.Cause = notice, "broker-restart"
		} else if o.endpoint == nil && !o.To.IsZero() && silentSince(o.node, o.From).IsZero() {
			f.Severity = notice // nothing shows how it stopped
		}
	}
}

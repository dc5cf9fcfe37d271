package rules

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// outage is a time in which a node was down. It can show at several addresses, and in Metadata.
type outage struct {
	model.Period
	node     *model.Node     // nil if unknown
	endpoint *model.Endpoint // nil if no connection was refused
	refusals model.Evidence
	absence  *model.Absence // nil if Metadata does not show it
	pause    *model.Pause   // nil unless it went on with its connections
	planned  bool
	only     []*model.Client // that it affects; nil for all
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
	end := o.Until(now)
	if a := o.absence; a != nil && a.To.After(end) { // a node listens some time before it is a broker again
		end = end.Add(min(a.To.Sub(end), nearby))
	}
	return !t.Before(o.From.Add(-before)) && !t.After(end.Add(recovery))
}

// affects reports whether the outage can have effects on a client, which may be nil.
func (o *outage) affects(c *model.Client) bool { return o.only == nil || slices.Contains(o.only, c) }

// isAt reports whether the node of a subject, which is an id or an address, is that of the outage.
func (o *outage) isAt(node string) bool {
	return o.endpoint != nil && node == o.endpoint.Addr.String() ||
		o.node != nil && (node == strconv.Itoa(int(o.node.ID)) || slices.Contains(o.node.Addrs, node))
}

// downtimes are the outages of all nodes.
var downtimes = &fact[[]*outage]{func(q *inquiry) []*outage { return (&outageSearch{inquiry: q}).all() }}

// outageSearch collects outages.
type outageSearch struct {
	*inquiry
	outages []*outage
}

func (q *outageSearch) all() []*outage {
	const most = 500
	for _, e := range q.Endpoints() {
		for _, o := range e.Outages {
			if (!e.Silent || o.Refusals.Count > 1) && len(q.outages) < most { // the capture can end before a response
				q.addOutage(&outage{Period: o.Period, node: q.NodeAt(e), endpoint: e, refusals: o.Refusals})
			}
		}
	}
	for _, e := range q.Endpoints() {
		for _, p := range e.Pauses {
			if p.Overdue.Count > 1 && p.Length(q.Now) >= 3*time.Second && len(q.outages) < most { // one connection can be throttled
				q.addOutage(&outage{Period: p.Period, node: q.NodeAt(e), endpoint: e, pause: p, refusals: model.Evidence{First: p.From}})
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
		o.planned = o.pause == nil && o.wasPlanned()
		if o.endpoint == nil { // Metadata shows it seconds later, and only when a client asks
			if silent := silentSince(o.node, o.From); o.From.Sub(silent) < 2*fencing && silent.Before(o.From) {
				o.From = silent
			}
		}
	}
	for _, n := range q.Nodes() {
		q.addReleases(n)
		q.addHandovers(n)
	}
	return q.outages
}

// addReleases adds the shutdowns that show only in a follower's requests, as in the traffic of
// another broker.
func (q *outageSearch) addReleases(n *model.Node) {
	for _, s := range append(slices.Clone(n.Silences), model.Period{From: n.Fetched.At}) {
		isKnown := func(o *outage) bool {
			return o.node == n && o.From.Before(s.Until(q.Now)) && s.From.Before(o.Until(q.Now))
		}
		isShrunk := func(p *model.Partition) bool {
			return slices.Contains(p.Dropped, n.ID) && p.Shrunk.From.Sub(s.From).Abs() < fencing
		}
		if s.Length(q.Now) >= 3*time.Second && wasReleased(n, s.From) && !slices.ContainsFunc(q.outages, isKnown) && slices.ContainsFunc(q.Partitions(), isShrunk) {
			q.outages = append(q.outages, &outage{Period: s, node: n, planned: true})
		}
	}
}

// addHandovers adds the shutdowns of which the traffic has only the beginning and the return of the
// replicas, because no client asked for metadata in between.
func (q *outageSearch) addHandovers(n *model.Node) {
	for _, at := range n.Stopping {
		if slices.ContainsFunc(q.outages, func(o *outage) bool {
			return (o.node == n || o.node == nil) && (o.explains(at, q.Now) || o.From.Sub(at).Abs() < nearby) // it can take long to stop
		}) {
			continue
		}
		all := where(q.Partitions(), func(p *model.Partition) bool {
			return slices.Contains(p.Dropped, n.ID) && p.Shrunk.From.Sub(at).Abs() < fencing
		})
		if len(all) > 0 && len(q.IDs) < 2 {
			first := slices.MinFunc(all, func(a, b *model.Partition) int { return a.Shrunk.Until(q.Now).Compare(b.Shrunk.Until(q.Now)) })
			q.outages = append(q.outages, &outage{Period: model.Period{From: at, To: first.Shrunk.To}, node: n, planned: true})
		}
	}
}

// wasReleased reports whether a follower left the replicas in sync in order after its last request at a time.
func wasReleased(n *model.Node, silent time.Time) bool {
	return slices.ContainsFunc(n.Released, func(t time.Time) bool { return !t.Before(silent) && t.Sub(silent) < 5*time.Second })
}

// addOutage adds an outage, or combines it with another sign of the same one.
func (q *outageSearch) addOutage(o *outage) {
	i := slices.IndexFunc(q.outages, func(p *outage) bool {
		switch {
		case o.node != nil && p.node != nil:
			return o.node == p.node && o.From.Before(p.Until(q.Now).Add(time.Second)) && p.From.Before(o.Until(q.Now).Add(time.Second))
		case o.endpoint != nil && p.endpoint != nil: // listeners of one process
			return o.endpoint.Addr.Addr() == p.endpoint.Addr.Addr() && o.beganBy(p) && p.beganBy(o)
		}
		return p.absence == nil && o.From.Sub(p.From).Abs() < fencing
	})
	if i < 0 {
		q.outages = append(q.outages, o)
		return
	}
	p := q.outages[i]
	// Users know a node that is broker and controller by the address for clients.
	if o.node != nil && o.endpoint != nil && (p.node == nil || p.endpoint.Node != nil && o.endpoint.Node == nil) {
		p.endpoint = o.endpoint
	}
	if o.endpoint != nil && o.From.After(p.From) && o.From.Before(p.refusals.First) {
		p.From = o.From // the other listener was used less often
	}
	p.node, p.absence = cmp.Or(p.node, o.node), cmp.Or(p.absence, o.absence)
	p.refusals.Merge(&o.refusals)
	// Clients may never use an address again, so the first sign of a return counts.
	if p.To.IsZero() || !o.To.IsZero() && o.To.Before(p.To) {
		p.To = o.To
	}
}

// beganBy reports whether the last sign of life is not much later than the first refusal in another outage.
func (o *outage) beganBy(other *outage) bool {
	return o.From.Before(other.refusals.First.Add(2*time.Second)) && (other.To.IsZero() || o.From.Before(other.To))
}

// wasPlanned reports whether the node shut down in order. Then the controller has removed it from
// the cluster before it closes its connections. After a crash, it stays there for some seconds.
func (o *outage) wasPlanned() bool {
	n := o.node
	if n == nil {
		return false
	}
	before := func(t time.Time) bool { return o.From.Sub(t) < 30*time.Second && t.Sub(o.From) < time.Second }
	silent := silentSince(n, o.From)
	if slices.ContainsFunc(n.Stopping, before) || wasReleased(n, silent) && (o.endpoint == nil || o.From.Sub(silent) > time.Second) {
		return true
	}
	if o.endpoint == nil && !silent.IsZero() { // it is enough that it was still a follower
		return o.From.Sub(silent) < 1500*time.Millisecond || o.From.Sub(silent) < 5*time.Second && slices.ContainsFunc(n.Deposed, before)
	} else if o.endpoint == nil {
		return slices.ContainsFunc(n.Deposed, before)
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
	case o.pause != nil:
		return name + " stalled for " + length + " from " + clock(o.From)
	case o.To.IsZero():
		return name + " is down since " + clock(o.From)
	default:
		return name + " was down for " + length + " from " + clock(o.From)
	}
}

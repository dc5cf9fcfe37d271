package signs

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
)

const (
	// LeastAbsence is how long Metadata must lack a broker that returns. Brokers learn of changes at
	// different times, so that shorter absences can be old news.
	LeastAbsence = 2 * time.Second
	// sameOutage is the time by which two signs of the same outage can be apart.
	sameOutage = time.Second
	// maxOutages bounds the outages, each of which is compared with all others and with many findings.
	maxOutages = 500
)

// Downtimes are the outages of all nodes.
var Downtimes = check.NewSign(func(q *check.Pass) []*check.Outage { return (&outageSearch{Pass: q}).all() })

// outageSearch collects outages.
type outageSearch struct {
	*check.Pass
	outages []*check.Outage
}

func (q *outageSearch) all() []*check.Outage {
	q.addEndpoints()
	if !HasSeveralClusters(q.Pass) {
		q.addAbsences()
	}
	for _, o := range q.outages {
		o.Heir = heirOf(q.Pass, o)
		if o.Heir != nil {
			o.To = time.Time{} // only its address responds again
		}
		if a := o.Absence; q.Asked && a != nil && a.From.Sub(a.Listed) > model.LongestHang {
			o.From, o.Unseen = a.From, a.From.Sub(a.Listed) // the connections that failed then show nothing about the broker
			continue
		}
		if s := isolation(q.Pass, o); s != nil {
			o.Fenced, o.From = true, s.From
			continue
		}
		o.Planned = !q.Asked && o.Pause == nil && wasPlanned(q.Pass, o) // the signs of that are seconds apart, like polls
		if !o.Planned && o.Pause == nil && q.predate(o) {
			continue
		}
		if o.Endpoint != nil {
			continue // its beginning is known
		}
		// Metadata shows it seconds later, and only when a client asks.
		if silent := silentSince(o.Node, o.From); silent.Before(o.From) && o.From.Sub(silent) < 2*Fencing {
			o.From = silent
		}
	}
	if !q.Asked {
		q.addShutdowns()
	}
	return q.outages
}

// heirOf returns the broker that has taken the address of one that has left, or nil.
func heirOf(q *check.Pass, o *check.Outage) *model.Node {
	if o.Absence == nil || !o.Absence.To.IsZero() || o.Node.SharesWith.Known() {
		return nil
	}
	return lists.Find(q.Nodes(), func(n *model.Node) bool {
		hasAddress := slices.ContainsFunc(n.Addrs, func(addr string) bool { return slices.Contains(o.Node.Addrs, addr) })
		return hasAddress && n.Present() && !n.SharesWith.Known()
	})
}

// isolation returns a time in which a broker tried in vain to reach a controller, and after which Metadata lacked it, or nil.
func isolation(q *check.Pass, o *check.Outage) *timing.Stall {
	if o.Absence == nil || o.Endpoint != nil {
		return nil
	}
	for _, p := range AllPaths.Of(q) {
		if len(p.Stalls) == 0 || p.Host == p.Broker.Addr() || !IsOn(o.Node, p.Host) {
			continue
		}
		if n := q.NodeAt(EndpointAt(q, p.Broker)); n == nil || !n.IsController {
			continue
		}
		for _, s := range p.Stalls {
			if s.Way == timing.FromClient && s.From.Before(o.From) && o.From.Sub(s.To) < Recovery {
				return s
			}
		}
	}
	return nil
}

// predate moves the beginning of an outage to that of a request after which the node responded to nobody, or to the
// time at which it closed the connection of one. It reports whether there is such a request.
func (q *outageSearch) predate(o *check.Outage) bool {
	for _, e := range q.Endpoints() {
		if len(e.Unanswered) == 0 || e != o.Endpoint && !IsNodeAt(q.Pass, o.Node, e) {
			continue
		}
		for i, u := range e.Unanswered {
			from, to := u.Closed, cmp.Or(u.Closed, q.Now)
			if WasIgnored(u) && u.Served.Sub(u.At) < AtOnce {
				from = u.At
			} else if u.ClosedBy != capture.Broker || o.Endpoint != nil {
				continue // it shows nothing new
			}
			if o.From.Sub(from) > sameOutage && o.From.Sub(to) < Fencing {
				o.From, o.Lapse = from, &e.Unanswered[i]
			}
		}
	}
	return o.Lapse != nil
}

// IsNodeAt reports whether a node, which may be nil, has an endpoint.
func IsNodeAt(q *check.Pass, n *model.Node, e *model.Endpoint) bool {
	return n != nil && q.NodeAt(e) == n
}

func (q *outageSearch) addEndpoints() {
	for _, e := range q.Endpoints() {
		for _, o := range joinBrief(e.Outages) {
			if !e.Silent || isSilenceOfNode(q.Pass, e, o) {
				isJoined := !slices.Contains(e.Outages, o)
				q.addOutage(&check.Outage{
					Period: o.Period, Node: q.NodeAt(e), Endpoint: e, Refusals: o.Refusals, Resets: o.Resets, ICMP: o.ICMP,
					Serves: isJoined,
				})
			}
		}
	}
	for _, e := range q.Endpoints() {
		for _, p := range e.Pauses {
			if p.Overdue.Count > 1 && !WasInNetwork(q.Pass, e.Addr, p.Period) { // one connection can be throttled
				q.addOutage(&check.Outage{
					Period: p.Period, Node: q.NodeAt(e), Endpoint: e, Pause: p, Refusals: model.Evidence{First: p.From},
				})
			}
		}
	}
}

// joinBrief makes one of outages that are too short for a restart, and follow each other. While an address refuses one host,
// each response to another host ends an outage.
func joinBrief(outages []*model.Outage) (all []*model.Outage) {
	isBrief := func(o *model.Outage) bool { return !o.To.IsZero() && o.To.Sub(o.From) < sameOutage }
	for i, o := range outages {
		goesOn := i > 0 && isBrief(outages[i-1]) && o.From.Sub(outages[i-1].To) < LeastAbsence
		if !goesOn || !isBrief(o) {
			all = append(all, o)
			continue
		}
		joined := *all[len(all)-1] // the model keeps its own
		joined.To = o.To
		joined.Refusals = *check.Merged([]*model.Outage{&joined, o}, func(o *model.Outage) *model.Evidence {
			return &o.Refusals
		})
		joined.Resets += o.Resets
		all[len(all)-1] = &joined
	}
	return all
}

// isSilenceOfNode reports whether attempts to connect without a response show that their node was gone.
func isSilenceOfNode(q *check.Pass, e *model.Endpoint, o *model.Outage) bool {
	if o.Refusals.Count < 2 {
		return false // the capture can end before the response to one attempt
	}
	if o.ICMP.Reason != "" {
		return true
	}
	isSound := func(host string) bool { return ignoredAttempts.Of(q)[host] < SlowOpenings }
	return (o.To.IsZero() || o.Length(q.Now) >= LeastAbsence) && slices.ContainsFunc(e.RefusedHosts, isSound)
}

// ignoredAttempts has the number of attempts of each host that got no response from a broker that was working.
var ignoredAttempts = check.NewSign(func(q *check.Pass) map[string]int64 {
	all := map[string]int64{}
	for _, p := range AllPaths.Of(q) {
		all[p.Host.String()] += p.Ignored.Count
	}
	return all
})

// hadPaused reports whether a node stood still until just before an absence, which broker-pauses then explains.
func (q *outageSearch) hadPaused(n *model.Node, a *model.Absence) bool {
	isKnown := func(o *check.Outage) bool { return o.Node == n && Overlap(o.Period, a.Period, q.Now, sameOutage) }
	if a.To.IsZero() || slices.ContainsFunc(q.outages, isKnown) {
		return false
	}
	precedes := func(d *timing.Delay) bool {
		isLong := IsPause(d) && d.Longest >= Fencing/2
		return isLong && d.From.Before(a.From) && a.To.Sub(d.To) < Fencing
	}
	return slices.ContainsFunc(AllBrokers.Of(q.Pass), func(b *timing.Broker) bool {
		return slices.ContainsFunc(b.Delays, precedes) && IsNodeAt(q.Pass, n, EndpointAt(q.Pass, b.Addr))
	})
}

func (q *outageSearch) addAbsences() {
	for _, n := range q.Nodes() {
		for _, a := range n.Absences {
			if isLong := a.To.IsZero() || a.Length(q.Now) >= LeastAbsence; isLong && !q.hadPaused(n, a) {
				q.addOutage(&check.Outage{Period: a.Period, Node: n, Absence: a})
			}
		}
	}
}

// addOutage adds an outage, or combines it with another sign of the same one.
func (q *outageSearch) addOutage(o *check.Outage) {
	i := slices.IndexFunc(q.outages, func(earlier *check.Outage) bool { return isSame(earlier, o, q.Now) })
	switch {
	case i >= 0:
		q.outages[i].Merge(o)
	case len(q.outages) < maxOutages:
		q.outages = append(q.outages, o)
	default:
		q.Omit("only the first %d outages of nodes are reported", maxOutages)
	}
}

// isSame reports whether a later sign is one of the same outage.
func isSame(o *check.Outage, sign *check.Outage, now time.Time) bool {
	switch {
	case o.Node != nil && sign.Node != nil:
		return o.Node == sign.Node && Overlap(o.Period, sign.Period, now, sameOutage)
	case sign.Endpoint != nil: // such signs come first, and can be at listeners of one process
		return o.Endpoint.Addr.Addr() == sign.Endpoint.Addr.Addr() && beganBy(o, sign) && beganBy(sign, o)
	}
	return o.From.Sub(sign.From).Abs() < Fencing
}

// Overlap reports whether two periods overlap, or are less than a margin apart.
func Overlap(a, b model.Period, now time.Time, margin time.Duration) bool {
	return a.From.Before(b.Until(now).Add(margin)) && b.From.Before(a.Until(now).Add(margin))
}

// beganBy reports whether the last sign of life is not much later than the first refusal in another outage.
func beganBy(o *check.Outage, other *check.Outage) bool {
	return o.From.Before(other.Refusals.First.Add(crashMargin)) && (other.To.IsZero() || o.From.Before(other.To))
}

// silentSince returns the last fetch of a follower before the pause at a time. It is zero if there
// is none.
func silentSince(n *model.Node, t time.Time) time.Time {
	for _, s := range n.Silences {
		if s.From.Before(t.Add(Fencing)) && s.To.After(t) {
			return s.From
		}
	}
	if n.Fetched.At.Before(t.Add(Fencing)) {
		return n.Fetched.At
	}
	return time.Time{}
}

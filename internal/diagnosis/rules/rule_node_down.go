package rules

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var nodeDown = &rule{
	name:     "node-down",
	severity: failure,
	cause:    "broker-down",
	needs:    traffic.Messages,
	asked:    aboutNodes,
	doc: doc("A broker or controller that had responded refuses connections, or Metadata no longer names it. " +
		"It is a warning if the node only responds to nothing for 4 s, and a notice if the node handed over its partitions first."),
	find: findNodeDown,
}

func findNodeDown(q *inquiry) {
	missingBrokers(q)
	for _, o := range downtimes.of(q) {
		v := o.refusals
		v.Add(model.Seen{At: o.From}, 0)
		v.Add(model.Seen{At: o.Until(q.Now)}, 0)
		if o.absence != nil {
			v.Exchanges, v.Count = []int{o.absence.Exchange}, 1
		}
		if o.pause != nil {
			v.Exchanges, v.Count = o.pause.Overdue.Exchanges, o.pause.Overdue.Count
		}
		_, subject := o.name()
		f := q.add(&v, nil, "%s", o.text(q.Now)).on(subject)
		switch f.outage = o; {
		case o.pause != nil:
			f.Severity, f.Cause = warning, "broker-paused"
			f.say("It kept its connections, but responded to nothing, and then to all requests that had waited")
		case o.planned && o.endpoint == nil:
			f.say("It handed over its partitions first")
		case o.endpoint != nil:
			f.say("It stopped responding, and %s to connect failed", count(o.refusals.Count, "attempt"))
		}
		switch a := o.absence; {
		case a != nil && o.endpoint == nil && !o.planned && a.From.After(o.From):
			f.say("That was its last request as a follower. Metadata no longer named it from %s on", clock(a.From))
		case a != nil && !o.planned && a.From.After(o.From):
			f.say("The cluster noticed that after %s, and removed it from its brokers", duration(a.From.Sub(o.From)))
		case a != nil:
			f.say("Metadata no longer named it from %s on", clock(a.From))
		}
		if o.planned {
			f.Severity, f.Cause = notice, "broker-restart"
		} else if o.endpoint == nil && !o.To.IsZero() && !q.wasMissed(o) {
			f.Severity = notice // nothing shows how it stopped
		}
	}
}

// missingBrokers adds the brokers that have replicas, but were never part of the cluster.
func missingBrokers(q *inquiry) {
	replicas := map[int32]int{}
	for _, p := range q.partitions(func(*model.Partition) bool { return q.Asked }) {
		for _, id := range p.Replicas.V {
			if n := q.Node(id); id >= 0 && (n == nil || !n.Listed.Known()) {
				replicas[id]++
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(replicas)) {
		f := q.add(&model.Evidence{First: q.Start, Last: q.Now}, nil, "broker %d is down", id).on(strconv.Itoa(int(id)))
		f.say("It has replicas of %s, but Metadata does not name it", count(replicas[id], "partition"))
		f.outage = &outage{Period: model.Period{From: q.Start}}
	}
}

// wasMissed reports whether the cluster went on waiting for a node that had stopped.
func (q *inquiry) wasMissed(o *outage) bool {
	return o.absence.Listed.Sub(o.From) > fencing/2 || slices.ContainsFunc(q.Partitions(), func(p *model.Partition) bool {
		return p.Delay >= 3*time.Second && p.Delayed.First.Before(o.absence.From) && p.Delayed.Last.After(o.From)
	})
}

package rules

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/stats"
)

func placeOf(p *model.Partition) model.Place { return p.Place }

// partitions returns the partitions for which a condition holds, in their order. There are none if
// the traffic has several clusters.
func (q *inquiry) partitions(holds func(*model.Partition) bool) []*model.Partition {
	if len(q.IDs) > 1 {
		return nil
	}
	all := where(q.Partitions(), func(p *model.Partition) bool { return q.report.covers(p.Topic) && holds(p) })
	slices.SortFunc(all, func(a, b *model.Partition) int { return comparePlaces(a.Place, b.Place) })
	return all
}

// about sets the subject to a partition, or to the topic of several.
func (f *entry) about(all []model.Place) *entry {
	if len(all) == 1 {
		return f.at(all[0])
	}
	if len(all) > 0 && !slices.ContainsFunc(all, func(p model.Place) bool { return p.Topic != all[0].Topic }) {
		f.Subject.Topic = all[0].Topic
	}
	return f
}

// during returns the evidence of a period of some partitions.
func during(all []*model.Partition, of func(*model.Partition) (model.Period, model.Seen)) *model.Evidence {
	v := &model.Evidence{}
	for _, p := range all {
		period, last := of(p)
		v.Add(model.Seen{At: period.From}, 0)
		if v.Add(model.Seen{At: period.Until(last.At)}, 0); period.To.IsZero() && len(v.Exchanges) == 0 {
			v.Add(last, 1)
		}
	}
	return v
}

func noLeader(q *inquiry) {
	all := q.partitions(func(p *model.Partition) bool {
		isNew := len(p.Dropped) == 0 && p.Leaderless.Length(p.Leader.At) < 3*time.Second && q.hasAll(p.Replicas.V)
		return !p.Leaderless.From.IsZero() && !isNew && (p.Leaderless.To.IsZero() || p.Leaderless.Length(q.Now) >= 3*time.Second)
	})
	for _, same := range groupBy(all, func(p *model.Partition) string { return fmt.Sprint(p.Replicas.V, p.Leaderless.To.IsZero()) }) {
		v := during(same, func(p *model.Partition) (model.Period, model.Seen) { return p.Leaderless, p.Leader.Seen })
		text := "there is no leader for %s, whose replicas are on broker %s"
		if !same[0].Leaderless.To.IsZero() {
			text = "for " + duration(v.Span()) + " there was no leader for %s, whose replicas are on broker %s"
		}
		q.add(v, nil, text, places(each(same, placeOf)), ids(same[0].Replicas.V)).about(each(same, placeOf))
	}
}

// hasAll reports whether the cluster has all brokers with these ids.
func (q *inquiry) hasAll(ids []int32) bool {
	return !slices.ContainsFunc(ids, func(id int32) bool { return q.Node(id) == nil || !q.Node(id).Present() })
}

// isShrunk reports whether replicas of a partition are still missing. Clients may not ask for
// metadata again after a broker has returned.
func (q *inquiry) isShrunk(p *model.Partition) bool {
	since := p.InSync.At.Add(-5 * time.Second) // it needs some time to catch up
	return p.Shrunk.To.IsZero() && slices.ContainsFunc(p.Dropped, func(id int32) bool {
		n := q.Node(id)
		return n == nil || !slices.ContainsFunc(n.Silences, func(s model.Period) bool { return s.To.After(since) && q.Now.Sub(n.Fetched.At) < 2*time.Second }) &&
			!slices.ContainsFunc(n.Absences, func(a *model.Absence) bool { return a.To.After(since) && n.Present() })
	})
}

func underReplicated(q *inquiry) {
	all := q.partitions(func(p *model.Partition) bool {
		return !p.Shrunk.From.IsZero() && (q.isShrunk(p) || p.Shrunk.Length(p.InSync.At) >= 10*time.Second) && len(p.Dropped) > 0
	})
	for _, same := range groupBy(all, func(p *model.Partition) string { return ids(slices.Sorted(slices.Values(p.Dropped))) }) {
		v := during(same, func(p *model.Partition) (model.Period, model.Seen) { return p.Shrunk, p.InSync.Seen })
		p, verb := same[0], "is"
		if !slices.ContainsFunc(same, q.isShrunk) {
			verb = "was"
		}
		missing := slices.Sorted(slices.Values(p.Dropped))
		f := q.add(v, nil, "broker %s %s missing from the replicas in sync (ISR) of %s", ids(missing), verb, places(each(same, placeOf)))
		f.about(each(same, placeOf)).on(ids(missing)).say("%s has %d of %s in sync", p.Place, len(p.Replicas.V)-len(missing), count(len(p.Replicas.V), "replica"))
		if verb == "is" && !q.hasAll(missing) {
			f.say("Metadata does not name that broker either, so it is down")
		}
	}
}

func notEnoughReplicas(q *inquiry) {
	for _, x := range q.failures() {
		f := q.failed(x, "%s cannot write to %s: fewer replicas are in sync than min.insync.replicas requires (%s)", describe(x.Client), target(x), x.Error)
		if len(x.Partitions) > 0 {
			if p := q.Partition(model.Place{Topic: x.Topic, Index: x.Partitions[0]}); p != nil && p.Replicas.Known() {
				f.say("%s has %s on broker %s, of which %d are in sync", p.Place, count(len(p.Replicas.V), "replica"), ids(p.Replicas.V), len(p.InSync.V))
			}
		}
		if x.Recovered && x.Longest < lasting {
			f.Severity = warning
		}
	}
}

// moves returns the changes of leaders from the same broker at about the same time together.
func moves(c *model.Cluster) [][]model.LeaderChange {
	type wave struct {
		from  int32
		began time.Time
	}
	began := map[int32]time.Time{}
	return groupBy(where(c.LeaderChanges, func(x model.LeaderChange) bool { return x.To != model.NoLeader && x.From != model.NoLeader }), func(x model.LeaderChange) wave {
		if x.At.Sub(began[x.From]) > 10*time.Second {
			began[x.From] = x.At
		}
		return wave{x.From, began[x.From]}
	})
}

func moveText(same []model.LeaderChange) string {
	to := each(same, func(x model.LeaderChange) int32 { return x.To })
	slices.Sort(to)
	return fmt.Sprintf("the leader of %s moved from broker %d to broker %s",
		places(each(same, func(x model.LeaderChange) model.Place { return x.Place })), same[0].From, ids(slices.Compact(to)))
}

func leadersMoved(q *inquiry) {
	if len(q.IDs) > 1 {
		return
	}
	for _, same := range moves(q.Cluster) {
		if same = where(same, func(x model.LeaderChange) bool { return q.report.covers(x.Topic) }); same == nil {
			continue
		}
		v := seenAt(each(same, func(x model.LeaderChange) model.Seen { return x.Seen })...)
		v.Count = int64(len(v.Exchanges))
		q.add(v, nil, "%s", moveText(same)).about(each(same, func(x model.LeaderChange) model.Place { return x.Place })).on(strconv.Itoa(int(same[0].From)))
	}
}

func staleLeader(q *inquiry) {
	for _, x := range q.failures() {
		if !q.persists(x) {
			continue
		}
		f := q.failed(x, "%s keeps sending requests for %s to %s, which is not the leader (%s)", describe(x.Client), target(x), some(x.Brokers), x.Error)
		f.Remedy = "Make the client refresh its metadata after this error, or restart it. If it does, check that each broker has an address of its own in advertised.listeners, " +
			"and that no load balancer is in front of them."
		if len(x.Partitions) > 0 {
			if p := q.Partition(model.Place{Topic: x.Topic, Index: x.Partitions[0]}); p != nil && p.Leader.Known() && p.Leader.V != model.NoLeader {
				f.say("Metadata named broker %d as the leader of %s %s", p.Leader.V, p.Place, moment(p.Leader.Seen))
			}
		}
	}
}

// slowPartition compares requests for a single partition with the median of all so far.
func slowPartition(_ *Report, t *tally) watcher {
	var produce, fetch usual
	var last model.Place
	var lastAPI, name string
	return watcher{exchange: func(e *event) {
		u := &produce
		if e.API == "Fetch" {
			u = &fetch
		}
		latency, ok := e.Latency()
		if !ok || e.API != "Produce" && e.API != "Fetch" || len(e.Partition) != 1 || len(e.Topic) != 1 || e.client.IsNode {
			return // another partition could be the slow one
		}
		limit, ok := u.add(latency)
		if !ok || latency <= limit && t.cases.Len() == 0 {
			return
		}
		if p := (model.Place{Topic: e.Topic[0], Index: int32(e.Partition[0])}); p != last || e.API != lastAPI {
			last, lastAPI, name = p, e.API, e.API+" requests for "+p.String()
		}
		if who := (party{name: name}); latency > limit {
			found := t.hit(who, e.Broker, e.seen(), e.Weight)
			found.subject = finding.Subject{Topic: last.Topic, Partition: json.Number(strconv.Itoa(int(last.Index))), Node: e.BrokerAddr}
		} else if t.cases.Peek(who) != nil {
			t.clear(who, e.Weight)
		}
	}}
}

// usual are the latencies of an API.
type usual struct {
	all   stats.Histogram
	limit time.Duration
	known bool
}

// add adds a latency, and returns the one above which a request is slow.
func (u *usual) add(latency time.Duration) (limit time.Duration, ok bool) {
	if u.all.Add(int64(latency), 1); u.all.Count < 256 || u.all.Count%256 == 0 { // the median takes long to find
		median, _ := u.all.Percentile(50)
		u.limit, u.known = row.SlowAbove(time.Duration(median), u.all.Count)
	}
	return u.limit, u.known
}

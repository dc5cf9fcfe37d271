package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

// WithoutCapture returns the names of the rules that apply to a cluster that kscope asks. The
// others need the requests of clients, and would only describe kscope itself.
func WithoutCapture() []string {
	return slices.Concat(aboutNodes(), []string{"open-transaction", "mixed-subscriptions", "idle-members", "stalled", "lag-growing", "no-members", "no-commits", "long-rebalance"})
}

// aboutNodes returns those of them that describe brokers and replicas.
func aboutNodes() []string {
	return []string{nodeDown, "shared-address", "unreachable-address", "no-leader", "under-replicated", "below-min-isr", "leaders-moved", "mixed-releases"}
}

// describedRules are the rules that need what brokers report to tools.
func describedRules() []*rule {
	return []*rule{
		{
			name: "below-min-isr", severity: failure, cause: "not-enough-replicas", find: belowMinimum, follows: []string{nodeDown},
			about: "A partition has fewer replicas in sync than DescribeConfigs reports for min.insync.replicas. It is a warning if it has no other replicas.",
		},
		{
			name: "long-rebalance", severity: warning, cause: "rebalance", find: longRebalance,
			about: "The coordinator reports a group with members as not stable for 15 s. It is a notice if that is all the time in which doctor has watched.",
		},
		{
			name: "no-members", severity: warning, cause: "no-members", find: noMembers, follows: []string{"mixed-formats", "stuck"},
			about: "The coordinator reports a group without members, whose offsets do not move although records wait. It is a notice unless the lag grows, " +
				"and if traffic only shows that records arrive 15 s after the last member has left.",
		},
		{
			name: "no-commits", severity: notice, cause: "consumer-stalled", find: noCommits,
			about: "For 8 s, the coordinator reports members that have partitions with records, but no committed offset in their group.",
		},
	}
}

// ask prepares the report for the traffic of kscope itself.
func (r *Report) ask() {
	r.cluster.Asked, r.watchers, r.selections = true, nil, [len(r.selections)]selection{}
	r.rules = where(r.rules, func(x *rule) bool { return slices.Contains(WithoutCapture(), x.name) })
	for _, x := range r.rules {
		// Without the errors of clients, nothing shows that a broker is the reason for their problems.
		if !slices.Contains(aboutNodes(), x.name) {
			x.follows = where(x.follows, func(name string) bool { return name != nodeDown })
		}
	}
}

// Visited implements traffic.VisitSink.
func (r *Report) Visited(v traffic.Visit) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cluster.Visited(v)
}

// covers reports whether a topic is among those that the source has selected.
func (r *Report) covers(topic string) bool { return r.summary.Topics == nil || r.summary.Topics[topic] }

// coveredGroups returns the groups that read such a topic.
func (r *Report) coveredGroups() []*model.Group {
	if r.summary.Topics == nil {
		return r.cluster.Groups()
	}
	reading := map[*model.Group]bool{}
	for _, u := range r.cluster.Cursors() {
		reading[u.Group] = reading[u.Group] || r.covers(u.Partition.Topic)
	}
	return where(r.cluster.Groups(), func(g *model.Group) bool { return reading[g] || slices.Contains(r.summary.Groups, g.Name) })
}

// askedIncidents is incidents without the groups that were not selected and the exchanges of kscope,
// and with the findings of the source.
func (q *inquiry) askedIncidents() (all []finding.Finding) {
	covered := map[string]bool{"": true}
	for _, g := range q.report.coveredGroups() {
		covered[g.Name] = true
	}
	q.found = where(q.found, func(f *entry) bool { return covered[f.Subject.Group] })
	for _, f := range q.found {
		f.Exchanges, f.Count = nil, 0
	}
	list := finding.Incidents(slices.Concat(q.report.summary.Findings, q.incidents()))
	slices.SortStableFunc(list, func(a, b finding.Incident) int { return cmp.Compare(b.Severity, a.Severity) })
	for _, in := range list {
		all = append(append(all, in.Finding), in.Effects...)
	}
	return all
}

// atMost returns how long a problem must last: the usual time, or most of a shorter one for which
// the cluster was asked.
func (q *inquiry) atMost(usual time.Duration) time.Duration {
	if q.Asked {
		return min(usual, q.Watched()*6/10)
	}
	return usual
}

// askedCoverage is Coverage for the traffic of kscope itself.
func (r *Report) askedCoverage() Coverage {
	c := r.cluster
	partitions := where(c.Partitions(), func(p *model.Partition) bool { return p.Leader.Known() && r.covers(p.Topic) })
	all := Coverage{
		Checked: prose.List([]string{
			count(len(where(c.Nodes(), (*model.Node).Present)), "broker"), count(len(partitions), "partition"), count(len(r.coveredGroups()), "group"),
		}) + " in " + duration(c.Watched()),
		Unseen: append([]string{"the errors and settings of clients (they need a capture)"}, r.summary.Unseen...),
		Gaps:   slices.Clone(r.summary.Unchecked),
	}
	if c.Watched() < 15*time.Second {
		all.Unseen = append(all.Unseen, "slow trends (less than 15 s)")
	}
	if len(c.IDs) > 1 {
		all.Gaps = append(all.Gaps, fmt.Sprintf("the address leads to %d clusters, so leaders, replicas and lag were not checked", len(c.IDs)))
	}
	evicted := c.Evicted()
	for _, kind := range slices.Sorted(maps.Keys(evicted)) {
		all.Gaps = append(all.Gaps, fmt.Sprintf("not all %s were checked, because there are too many; select fewer with --group", kind))
	}
	return all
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

func belowMinimum(q *inquiry) {
	least := func(p *model.Partition) int { return q.topicOf(p).MinInSync.V }
	all := q.partitions(func(p *model.Partition) bool {
		return p.InSync.Known() && p.Leader.V != model.NoLeader && len(p.InSync.V) < least(p)
	})
	for _, same := range groupBy(all, func(p *model.Partition) [3]int { return [3]int{len(p.InSync.V), len(p.Replicas.V), least(p)} }) {
		p, list := same[0], each(same, placeOf)
		f := q.add(seenAt(p.InSync.Seen), nil, "too few replicas of %s are in sync: %d of %d, but min.insync.replicas is %d",
			places(list), len(p.InSync.V), len(p.Replicas.V), least(p)).about(list)
		if len(p.InSync.V) < len(p.Replicas.V) {
			f.say("Leaders refuse writes with acks=all")
			continue
		}
		f.Severity, f.apart = warning, true
		f.say("The replication factor is below that minimum. Depending on their release, brokers refuse writes with acks=all, or accept them with fewer copies")
	}
}

func longRebalance(q *inquiry) {
	const long = 15 * time.Second
	for _, g := range q.Groups() {
		s := &g.Status
		length := s.Rebalancing.Length(s.At)
		if s.Rebalancing.From.IsZero() || !s.Rebalancing.To.IsZero() || length < max(q.atMost(long), time.Second/2) {
			continue
		}
		f := q.add(seenAt(model.Seen{At: s.Rebalancing.From}, s.Seen), nil, "group %s has not been stable for %s", g.Name, duration(length)).in(g)
		if f.say("Its state is %s, and its members are %s", s.State, memberNames(g.Members())); length < long {
			f.Severity = notice
		}
	}
}

// waiting returns the records that the group of a cursor can still read.
func waiting(u *model.Cursor) int64 {
	lag, ok := u.Lag()
	if !ok {
		return 0
	}
	return min(lag, u.Partition.End.V-u.Partition.Start.V)
}

// deleted adds a sentence if records were deleted before a group has read them.
func (f *entry) deleted(all []*model.Cursor) {
	sum := int64(0)
	for _, u := range all {
		sum += max(u.Partition.Start.V-u.Committed.V, 0)
	}
	if sum > 0 {
		f.say("The log starts after the committed offset, so %s deleted before the group read them", prose.CountOf(int(sum), "record was", "records were"))
	}
}

// lagChange returns by how much the lag of a cursor has grown since it was first seen.
func lagChange(u *model.Cursor) int64 {
	if len(u.History()) == 0 {
		return 0
	}
	return model.Sample{Committed: u.Committed.V, End: u.Partition.End.V}.Lag() - u.History()[0].Lag()
}

func noMembers(q *inquiry) {
	deserted(q)
	moving := map[*model.Group]bool{}
	all := q.cursors(func(u *model.Cursor) bool {
		g := u.Group
		if g == nil || g.Status.Empty.From.IsZero() || !g.Status.Empty.To.IsZero() || !g.OnlyDescribed() {
			return false
		}
		// Programs that assign partitions themselves commit without being members.
		moving[g] = moving[g] || u.Commits.Last.After(g.Status.Empty.From.Add(time.Second/10))
		throughout := q.Asked && g.Status.Empty.From.Equal(g.Status.First)
		return waiting(u) > markers && len(q.IDs) < 2 && (throughout || g.Status.Empty.Length(g.Status.At) >= lasting)
	})
	for _, same := range groupBy(where(all, func(u *model.Cursor) bool { return !moving[u.Group] }), func(u *model.Cursor) *model.Group { return u.Group }) {
		g, sum, grown := same[0].Group, int64(0), int64(0)
		for _, u := range same {
			lag, _ := u.Lag()
			sum, grown = sum+lag, grown+lagChange(u)
		}
		list, length := each(same, cursorPlace), g.Status.Empty.Length(g.Status.At)
		f := q.add(seenAt(model.Seen{At: g.Status.Empty.From}, g.Status.Seen), nil, "group %s has no members, but a lag of %s on %s",
			g.Name, count(sum, "record"), places(list)).in(g).about(list)
		if grown > 0 {
			f.say("The lag grew by %s, and the group committed nothing for %s", number(grown), duration(length))
		} else {
			f.Severity = notice
			f.say("The lag did not grow, and the group committed nothing for %s", duration(length))
		}
		if f.deleted(same); g.Protocol == model.ClassicProtocol && g.Type == "" && length < 2*time.Minute {
			f.Severity = notice
			f.say("It is only used to store offsets, as by Flink, which can commit minutes apart")
		}
	}
}

func noCommits(q *inquiry) {
	committed := map[*model.Group]bool{}
	all := q.cursors(func(u *model.Cursor) bool {
		committed[u.Group] = committed[u.Group] || u.Committed.Known() && u.Committed.V >= 0
		return u.Owner != nil && u.Group.OnlyDescribed() && u.Group.Polled.Known() && u.Partition.End.V > u.Partition.Start.V && u.Group.Polled.At.Sub(u.Moved) >= lasting
	})
	for _, same := range groupBy(where(all, func(u *model.Cursor) bool { return !committed[u.Group] }), func(u *model.Cursor) *model.Group { return u.Group }) {
		g := same[0].Group
		f := q.reads(seenAt(model.Seen{At: same[0].Moved}, g.Polled), same, "group %s has not committed an offset for %s, so its lag is unknown", g.Name, places(each(same, cursorPlace)))
		f.say("It started at the end of the log, stores its offsets elsewhere, or is stuck at its first records")
	}
}

// commitInterval returns how often the programs of a group commit by default, with their name.
func commitInterval(g *model.Group) (time.Duration, string) {
	switch {
	case g.Protocol == model.StreamsProtocol || g.Assignor.V == "stream":
		return 30 * time.Second, "Applications of Kafka Streams"
	case strings.HasPrefix(g.Name, "connect-"):
		return time.Minute, "Sink connectors"
	}
	return 5 * time.Second, "Consumers"
}

// mayStillCommit reports whether a group that has not moved for some time can be between two commits.
func mayStillCommit(u *model.Cursor, length time.Duration) bool {
	usual, _ := commitInterval(u.Group)
	return u.Group.OnlyDescribed() && length < usual*3/2
}

// heldThroughout reports whether a transaction has held a partition in all rounds.
func (q *inquiry) heldThroughout(p *model.Partition) bool {
	return q.Asked && p.Held.FromStart && p.Held.Count > 1
}

// holders returns the transactions that coordinators report for each partition.
func (q *inquiry) holders() map[model.Place][]*model.Transaction {
	all := map[model.Place][]*model.Transaction{}
	for _, t := range q.Transactions() {
		for _, p := range t.Status.Places {
			all[p] = append(all[p], t)
		}
	}
	return all
}

// describeHolder adds what brokers report about the transaction that holds a partition. It
// returns false if they report nothing.
func (f *entry) describeHolder(p *model.Partition, h *model.Hold, open []*model.Transaction) bool {
	open = where(open, func(t *model.Transaction) bool { return !t.Status.At.Before(h.First) })
	exact := len(p.Open) > 0 && p.Open[0].First == h.Offset
	if exact {
		open = where(open, func(t *model.Transaction) bool { return t.Status.ProducerID == p.Open[0].ProducerID })
	}
	if len(open) == 0 {
		if exact {
			f.say("It belongs to producer %d, for which no coordinator has reported an open transaction. If kafka-transactions.sh find-hanging lists it, it never ends by itself", p.Open[0].ProducerID)
		}
		return exact
	}
	t := slices.MinFunc(open, func(a, b *model.Transaction) int {
		return cmp.Or(a.Status.Started.Compare(b.Status.Started), cmp.Compare(a.ID, b.ID))
	})
	s := &t.Status
	f.Subject.Transaction, f.Text = t.ID, f.Text+" (transactional id "+t.ID+")"
	if len(open) > 1 {
		f.say("That is the oldest of %s in the partition", count(len(open), "open transaction"))
	}
	f.say("It has the producer id %d, the state %s and a timeout of %s", s.ProducerID, s.State, duration(t.Timeout.V))
	if !s.Started.IsZero() && s.Started.Before(f.First) {
		f.say("It began at %s, %s ago", clock(s.Started), duration(h.Last.Sub(s.Started)))
		f.First = s.Started
	}
	return true
}

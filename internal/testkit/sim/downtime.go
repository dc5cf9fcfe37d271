package sim

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/traffic"
)

// This file has what a survey finds out about past outages and about lost records.

// interval returns what a history that ends at a time has of a span.
func (s Span) interval(end time.Duration) traffic.Interval {
	if s.To > end {
		return traffic.Interval{From: millis(s.From)}
	}
	return traffic.Interval{From: millis(s.From), To: millis(s.To)}
}

// addDowntime adds the outages to a history that the user has asked for.
func (s *survey) addDowntime(h *traffic.History) {
	if s.servesLog && !s.has(quorumLost, s.began) {
		h.Downtime = s.loggedDowntime()
		return
	}
	h.Downtime = s.inferredDowntime()
	h.Unseen = append(h.Unseen, "which brokers were down (no controller can be asked from here)")
}

// begun returns the spans that have begun by the poll.
func (s *survey) begun(all []Span) []Span {
	return lists.Where(all, func(x Span) bool { return x.From <= s.began })
}

// loggedDowntime returns the outages in the metadata log.
func (s *survey) loggedDowntime() *traffic.Downtime {
	d := &traffic.Downtime{Logged: millis(0)}
	for _, id := range allBrokers() {
		for _, x := range s.begun(spansOf(s.listed, func(listed brokerSet) bool { return !listed.has(id) })) {
			down, _ := s.downtimeOf(id, x.From)
			lost := lists.Find(s.of(quorumLost), func(f fault) bool { return f.To == x.From })
			if lost.To > 0 && x.To <= s.began { // its new registration shows that it has failed at some time without a quorum
				x.From = lost.From
			}
			d.Absences = append(d.Absences, traffic.Absence{Interval: x.interval(s.began), Node: int32(id), Planned: down.kind == shutDown})
		}
	}
	slices.SortStableFunc(d.Absences, func(a, b traffic.Absence) int { return int(a.From - b.From) })
	for _, x := range s.begun(lists.Map(s.of(quorumLost), func(f fault) Span { return f.Span })) {
		d.Leaderless = append(d.Leaderless, x.interval(s.began))
	}
	for _, t := range s.examined() {
		for _, p := range t.partitions {
			for _, x := range s.begun(s.spans(p.layout, partitionState.isOffline)) {
				d.Outages = addOutage(d.Outages, traffic.Outage{Interval: x.interval(s.began), Kind: traffic.Offline, Topic: t.name}, p.index)
			}
			for _, x := range s.begun(s.spans(p.layout, partitionState.isRefusing)) {
				d.Outages = addOutage(d.Outages, traffic.Outage{Interval: x.interval(s.began), Kind: traffic.Unwritable, Topic: t.name}, p.index)
			}
		}
	}
	return d
}

// addOutage adds a partition to the outage with the same topic, kind and times.
func addOutage(all []traffic.Outage, o traffic.Outage, partition int) []traffic.Outage {
	i := slices.IndexFunc(all, func(x traffic.Outage) bool { return x.Interval == o.Interval && x.Kind == o.Kind && x.Topic == o.Topic })
	if i < 0 {
		all, i = append(all, o), len(all)
	}
	all[i].Partitions = append(all[i].Partitions, int32(partition))
	return all
}

// inferredDowntime returns the elections that leader epochs show, and the silences of all coordinators that begin or end with one.
func (s *survey) inferredDowntime() *traffic.Downtime {
	const longSilence, fencing = 25 * time.Second, 30 * time.Second
	d := &traffic.Downtime{}
	if s.of(offsetsHidden) != nil {
		return d
	}
	elections := s.elections()
	d.Elections = lists.Map(elections, func(x Span) traffic.Interval { return x.interval(s.began) })
	for _, x := range spansOf(s.coordinatorWrites(), func(isWritten bool) bool { return !isWritten }) {
		x.From -= tick
		isNear := func(e Span) bool {
			near := Span{e.From - fencing, e.To + fencing}
			return near.has(x.From) || near.has(x.To)
		}
		if x.To-x.From < longSilence || x.To > s.began || x.From < s.cluster.flows[0].compactionAt(s.began).At || !slices.ContainsFunc(elections, isNear) {
			continue
		}
		for i := range offsetsPartitions {
			d.Outages = addOutage(d.Outages, traffic.Outage{Interval: x.interval(s.began), Kind: traffic.Silent, Topic: offsetsTopic}, i)
		}
	}
	return d
}

// elections returns the times between the last record of a leader epoch and the first one of the next, in the logs that the
// groups read and commit to. Of those that overlap, only the first to end is kept.
func (s *survey) elections() (narrowest []Span) {
	var all []Span
	for _, f := range s.cluster.flows {
		layouts := []layout{offsetsLayout(offsetsPartitionOf(f.group))}
		for i := range f.partitionsAt(s.began) {
			layouts = append(layouts, f.layoutOf(i))
		}
		for _, l := range layouts {
			last, states := 0, s.course(l)[:s.tickAt(s.began)+1]
			for t, state := range states {
				if state.accepts && state.epoch != states[last].epoch {
					all = append(all, Span{f.timeOf(last), f.timeOf(t)})
				}
				if state.accepts {
					last = t
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Span) int { return int((a.To - b.To) / tick) })
	for _, x := range all {
		if n := len(narrowest); n > 0 && x.From <= narrowest[n-1].To {
			narrowest[n-1].From = max(narrowest[n-1].From, x.From)
		} else {
			narrowest = append(narrowest, x)
		}
	}
	return narrowest
}

// coordinatorWrites returns for each tick whether any coordinator has appended a record that can be read by the poll.
func (s *survey) coordinatorWrites() []bool {
	all := make([]bool, s.tickAt(s.began)+1)
	for _, f := range s.cluster.flows {
		logged := f.asLogged(s.began).committed
		repeats := f.Commit == ByTime && !f.OmitsUnread && f.Protocol != group.Share
		for t := 1; t < len(all); t++ {
			at := f.timeOf(t)
			isRepeated := repeats && f.rosters[f.rosterAt(at)].members > 0 && f.coordinatorAt(at).serves
			all[t] = all[t] || isRepeated || f.isRejoining(at) || !slices.Equal(logged.row(t), logged.row(t-1))
		}
	}
	return all
}

// findLosses returns the records of the audit topic that an earlier poll has seen, and that the present leader lacks.
func (s *survey) findLosses() (all []traffic.Truncation) {
	if s.named != nil || !s.stateAt(auditLayout(), s.began).serves {
		return nil
	}
	seen := s.stateAt(auditLayout(), s.audited)
	for _, t := range s.truncations {
		if 0 < s.audited && s.audited < t.at && t.at <= s.began && t.from < seen.end {
			all = append(all, traffic.Truncation{
				Topic: auditTopic, Epoch: int32(seen.epoch), From: t.from, To: seen.end, Seen: Clock(s.audited), Missed: Clock(s.now),
			})
		}
	}
	s.audited = s.began
	return all
}

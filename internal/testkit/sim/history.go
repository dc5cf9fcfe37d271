package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/traffic"
)

// The lookups by time follow the plan of package survey, without its search for the beginnings of silences.
const (
	backgroundSteps, backgroundPauses = 24, 4
	askedSteps, askedPauses           = 240, 120
	longPause                         = 10 * time.Second
)

// Cut is the time before which the log of the coordinator was not read, or was compacted. The zero value cuts nothing.
type Cut struct {
	At           time.Duration
	IsCompaction bool // so the last record of each key remains
}

// history returns what the cluster has stored about some flows in a span.
func history(flows []*Flow, s Span, isBackground bool, cut Cut) *traffic.History {
	h := &traffic.History{From: Clock(s.From), To: Clock(s.To), Background: isBackground, Step: s.To - s.From}
	if !isBackground {
		h.Step, h.HasTransactions = (h.Step / askedSteps).Round(time.Second), true
	}
	for _, f := range flows {
		if !f.exists(s.To) {
			continue
		}
		g := &traffic.GroupHistory{Name: f.group, Changes: f.pastMembers(s, cut)}
		if cut.At > 0 {
			g.Complete = millis(cut.At)
		}
		for _, view := range f.byTopic() {
			view.addOffsets(h, g, s, cut)
		}
		h.Groups = append(h.Groups, g)
	}
	return h
}

// addOffsets adds the commits of a flow to the history of its group, and the lookups that these lead to.
func (f *Flow) addOffsets(h *traffic.History, g *traffic.GroupHistory, s Span, cut Cut) {
	for _, i := range f.commitsAt(f.tickAt(s.To)) {
		commits, pauses := f.pastCommits(i, s, cut)
		if len(commits.Commits) > 0 {
			g.Cursors = append(g.Cursors, commits)
		}
		if times := planProbes(pauses, s, h); len(times) > 0 && (len(commits.Commits) > 1 || !h.Background) {
			h.Logs = append(h.Logs, f.logHistory(i, times, s.To))
		}
	}
}

// pastMembers returns the changes in a span, and the last one before it, which compaction keeps.
func (f *Flow) pastMembers(s Span, cut Cut) (all []traffic.GroupChange) {
	for i := f.rosterAt(max(s.From, cut.At)); i <= f.rosterAt(s.To); i++ {
		at := f.timeOf(f.rosters[i].tick)
		if at < cut.At && !cut.IsCompaction {
			continue
		}
		c := traffic.GroupChange{At: millis(at), Protocol: string(f.Protocol), Members: f.recordedMembers(i)}
		if f.Members > 0 {
			c.Generation = int64(i + 1)
		}
		if f.isClassic() {
			c.Protocol, c.Type, c.Whole = string(group.Classic), f.protocolType(), true
		} else if i > 0 && at >= cut.At {
			c.Left = lists.Map(f.recordedMembers(i-1), func(m traffic.RecordedMember) string { return m.ID })
		}
		all = append(all, c)
	}
	return all
}

func (f *Flow) recordedMembers(generation int) (all []traffic.RecordedMember) {
	for m := range f.rosters[generation].members {
		assigned := map[string][]int32{}
		for _, topic := range f.subscription(generation) {
			assigned[topic] = f.assigned(m)
		}
		all = append(all, traffic.RecordedMember{
			ID: f.memberID(generation, m), Client: f.group, Host: memberHost, Poll: 5 * time.Minute, Session: 45 * time.Second,
			Topics: f.subscription(generation), Assigned: assigned,
		})
	}
	return all
}

// isChange reports whether the group has got another offset in a partition at a tick.
func (f *Flow) isChange(t, partition int) bool {
	return t == f.born || f.commitAt(t, partition) != f.commitAt(t-1, partition)
}

// firstCommit returns the tick of the first record about a partition in a history that begins at a time. After a cut, that
// can repeat an older offset: members that commit by time keep doing so while they hang, and share groups get snapshots.
func (f *Flow) firstCommit(partition int, from time.Duration, cut Cut) int {
	first := max(f.tickAt(max(from, cut.At)), f.born)
	repeats := f.Protocol == group.Share || f.Commit == ByTime && f.rosters[f.rosterAt(cut.At)].members > 0
	step := -1
	switch {
	case cut.At <= from:
	case repeats:
		step = 0
	case !cut.IsCompaction:
		step = 1
	}
	for step != 0 && first < f.ticks && !f.isChange(first, partition) {
		first += step
	}
	for first < f.ticks && f.commitAt(first, partition) == null {
		first++
	}
	return first
}

// pastCommits is like pastMembers for the offsets of a partition. It also returns the long pauses between them.
func (f *Flow) pastCommits(partition int, s Span, cut Cut) (u *traffic.CommitHistory, pauses []Span) {
	first := f.firstCommit(partition, s.From, cut)
	u = &traffic.CommitHistory{Topic: f.topic, Partition: int32(partition)}
	last := f.timeOf(first)
	pauseUntil := func(at time.Duration) {
		if at-last >= longPause {
			pauses = append(pauses, Span{last, at})
		}
		last = at
	}
	for t, end := first, f.tickAt(s.To); t <= end; t++ {
		if t != first && !f.isChange(t, partition) {
			continue
		}
		pauseUntil(f.timeOf(t))
		u.Last = millis(last)
		u.Commits = append(u.Commits, traffic.Mark{At: u.Last, Offset: f.commitAt(t, partition)})
		if f.Protocol == group.Share {
			u.States = append(u.States, f.queueState(t, partition))
		}
	}
	pauseUntil(s.To)
	return u, pauses
}

// planProbes returns the sorted times for which a partition is asked.
func planProbes(pauses []Span, s Span, h *traffic.History) (times []time.Duration) {
	from, step, most := s.From, h.Step, askedPauses
	if h.Background {
		if len(pauses) == 0 {
			return nil
		}
		from = max(pauses[0].From, s.From)
		times, step, most = append(times, s.From), max((s.To-from)/backgroundSteps, longPause), backgroundPauses
	}
	for at := from; at < s.To; at += step {
		times = append(times, at)
	}
	slices.SortStableFunc(pauses, func(a, b Span) int { return cmp.Compare(b.To-b.From, a.To-a.From) })
	for i, p := range pauses {
		if i < most || p.To == s.To && i < 2*most {
			times = append(times, p.From, p.To-time.Millisecond)
		}
	}
	slices.Sort(times)
	return times
}

func (f *Flow) logHistory(partition int, times []time.Duration, now time.Duration) *traffic.LogHistory {
	end := f.recordsAt(partition, now)
	log := &traffic.LogHistory{Topic: f.topic, Partition: int32(partition), End: f.offsetOf(end)}
	for _, at := range times {
		record, written := min(f.recordsAt(partition, at+f.EventAge), end), millis(now)
		if record < end {
			written = f.stampOf(partition, record)
		}
		log.Probes = append(log.Probes, traffic.Probe{Asked: millis(at), Offset: f.offsetOf(record), Written: written})
	}
	log.Probes = slices.CompactFunc(log.Probes, func(a, b traffic.Probe) bool { return a.Offset == b.Offset })
	return log
}

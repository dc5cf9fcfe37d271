package survey

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/tail"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic"
)

// tails is the state of the samples.
type tails struct {
	ends   byPartition[extent]      // the log ends of the first round, or of the last sample of a watch
	found  []traffic.Tail           // the samples taken in this round
	paces  map[string]traffic.Pace  // each topic's pace in the last sample that had the topic
	shapes map[string]traffic.Shape // each topic's shape in the last sample that had the topic
	absent []string                 // for Survey.Absent
	unread []string                 // for Survey.Unread
	isDue  bool
	missed int // topics of interest without records in the last sample
	// unpeaked is the number of partitions that the last sample has not asked for their highest timestamps.
	unpeaked int
}

// unseen returns what the last sample lacks, for Survey.Unseen.
func (t *tails) unseen() (all []string) {
	if t.missed > 0 {
		all = append(all, "the keys and values of "+prose.CountOf(t.missed, "topic", "topics")+
			" (the sample needs the permission Read, and is limited; --topic selects one)")
	}
	if t.unpeaked > 0 {
		all = append(all, "timestamps from the future in "+prose.Count(t.unpeaked, "partition")+" (there are too many; --topic selects one)")
	}
	return all
}

// sampleTails describes the newest records of the topics that are most likely to explain a problem.
func (s *survey) sampleTails(whole *budget) {
	samples, values := s.newSamples(), map[string]*examples{}
	for name, sample := range samples {
		values[name] = new(examples)
		if s.Schemas != nil {
			sample.Visit = values[name].add
		}
	}
	var lately map[string]int64
	var unpeaked int
	s.waves.Together(func() { lately = s.latelyWritten(samples) }, func() { unpeaked = s.findPeaks(samples) })
	wanted := s.interests(samples, lately)
	s.readTails(samples, wanted, whole)
	before := s.tails
	s.tails = tails{ends: s.extents, found: []traffic.Tail{}, paces: map[string]traffic.Pace{}, unpeaked: unpeaked}
	s.tails.shapes = map[string]traffic.Shape{}
	if !s.Watch {
		s.tails.ends = before.ends
	}
	for _, name := range slices.Sorted(maps.Keys(samples)) {
		t := samples[name].Tail(s.now())
		t.Lately = lately[name]
		s.nameTail(&t, values[name])
		if _, isWanted := wanted[name]; !isWanted {
			t.Pace, t.Shape = before.paces[name], before.shapes[name]
		} else if !samples[name].WasRead() {
			s.tails.missed++
		}
		if t.Records+t.Aborts+t.Pace.Writes > 0 || t.Future != nil {
			s.tails.found, s.tails.paces[name] = append(s.tails.found, t), t.Pace
			s.tails.shapes[name] = t.Shape
		}
	}
	s.waves.Together(s.findAbsentTopics, s.findSuccessors, func() { s.findUnread(wanted) })
}

// newSamples returns an empty sample for each topic with records of applications.
func (s *survey) newSamples() map[string]*tail.Sample {
	all := map[string]*tail.Sample{}
	for p, log := range s.extents.all() {
		if log.start >= log.end || strings.HasPrefix(p.topic, "_") || !s.isExamined(p.topic) {
			continue
		}
		if limits := s.retention[p.topic]; all[p.topic] == nil {
			all[p.topic] = &tail.Sample{
				Topic: p.topic, Partitions: int32(max(len(s.topics[p.topic]), 1)),
				Retention: limits.age, Compacts: limits.compacts, Grown: map[int32]audit.Range{},
			}
		}
		before := cmp.Or(s.tails.ends.at(p), log)
		all[p.topic].Grown[p.index] = audit.Range{From: min(before.end, log.end), To: log.end}
	}
	return all
}

// latelyWritten returns traffic.Tail.Lately for the topics of some samples.
func (s *survey) latelyWritten(samples map[string]*tail.Sample) map[string]int64 {
	if s.Lately == 0 {
		return nil
	}
	since := s.now().Add(-s.Lately).UnixMilli()
	logs := lists.Where(s.extents.partitions(), func(p partition) bool { return samples[p.topic] != nil && s.isLocalAt(p, since) })
	if len(logs) > spareLookups { // the rounds stand in where they have seen records arrive
		isQuiet := map[string]bool{}
		for name, sample := range samples {
			isQuiet[name] = growthOf(sample) == 0
		}
		logs = lists.Where(logs, func(p partition) bool { return isQuiet[p.topic] })
	}
	all := map[string]int64{}
	for p, found := range s.lookUpAll(logs, since) {
		if first := found[0]; first.Offset >= 0 {
			all[p.topic] += max(s.extents.at(p).end-first.Offset, 0)
		}
	}
	return all
}

// growthOf returns the number of offsets that the rounds have seen a topic get.
func growthOf(sample *tail.Sample) (n int64) {
	for _, grown := range sample.Grown {
		n += grown.Len()
	}
	return n
}

// interest orders the topics for the sample. Topics without any interest are left out.
type interest struct {
	lag, growth int64
	isBehind    bool // a group with members
}

func (s *survey) interests(samples map[string]*tail.Sample, lately map[string]int64) map[string]interest {
	all := map[string]interest{}
	for name, sample := range samples {
		growth := max(growthOf(sample), lately[name])
		if growth > 0 || s.selected[name] {
			all[name] = interest{growth: growth}
		}
	}
	for at, b := range s.backlogs {
		if x := all[at.topic]; b.active && samples[at.topic] != nil {
			// A group that keeps up is no further behind than the log has grown.
			x.lag = max(x.lag, samples[at.topic].Grown[at.index].From-at.offset)
			x.isBehind = x.isBehind || s.leastAge(b) >= longPause
			all[at.topic] = x
		}
	}
	if s.Watch { // a watch would read the same records again and again
		maps.DeleteFunc(all, func(_ string, x interest) bool { return x.growth == 0 })
	}
	return all
}

// findPeaks asks for the highest timestamps. A single record from the future keeps all later segments from expiring. Without a
// response, the newest records stand in. It returns the number of partitions that it has left out, because there are too many.
func (s *survey) findPeaks(samples map[string]*tail.Sample) (omitted int) {
	var all []partition
	for p, log := range s.extents.all() {
		if sample := samples[p.topic]; sample != nil && sample.Retention > 0 && s.knowsPeaks(log.leader) {
			all = append(all, p)
		}
	}
	// Each topic gets one lookup before any topic gets a second.
	slices.SortFunc(all, func(a, b partition) int {
		if a.index != b.index {
			return cmp.Compare(a.index, b.index)
		}
		return cmp.Compare(a.topic, b.topic)
	})
	omitted = max(len(all)-max(spareLookups, len(samples)), 0)
	all = all[:len(all)-omitted]
	found := s.lookUpAll(all, maxTimestamp)
	for _, p := range all {
		if v := found[p]; v != nil {
			samples[p.topic].Peak(p.index, v[0].Offset, v[0].Written)
		}
	}
	return omitted
}

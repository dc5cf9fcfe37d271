package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/trail"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic"
)

// tracing is the state of a survey for the trails of some records.
type tracing struct {
	targets map[group.Place]*traced
	members map[string][]string // the member ids of each group
	offsets map[string]map[group.Place]group.Offset
}

// traced is a partition with records whose trails are wanted.
type traced struct {
	oldest  trail.Record // has the lowest offset and the lowest timestamp of the traced records
	last    int64        // the highest offset of the traced records
	readers []*trail.Reader
}

// noteMembers notes the description of a group. A survey without trails has a nil tracing.
func (t *tracing) noteMembers(g *group.Group) {
	if t != nil {
		t.members[g.Name] = lists.Map(g.Members, func(m group.Member) string { return m.ID })
	}
}

// noteOffset notes an offset of a group, like noteMembers.
func (t *tracing) noteOffset(name string, o group.Offset) {
	hasOffset := o.Code == 0 && o.Value >= 0
	if t == nil || t.targets[o.Place] == nil || !hasOffset {
		return
	}
	if t.offsets[name] == nil {
		t.offsets[name] = map[group.Place]group.Offset{}
	}
	t.offsets[name][o.Place] = o
}

// Trace reads what the groups have done with some records, with up to FetchLimit bytes of commits. It calls a function for
// these records once it has connected, so the caller can search for them meanwhile.
func (src *Source) Trace(ctx context.Context, records func() []trail.Record) (*trail.Evidence, error) {
	ctx, cancel := context.WithCancel(ctx)
	s := src.newSurvey(ctx, nil)
	defer s.close(cancel)
	if err := s.dialBootstrap(ctx); err != nil {
		return nil, client.Diagnose(ctx, s.codec, s.Config, err)
	}
	if why := s.metadata(ctx); why != nil {
		return nil, why
	}
	s.aim(records())
	if len(s.tracing.targets) == 0 {
		return &trail.Evidence{}, nil
	}
	hidesGroups := false
	s.waves.Together(
		func() { s.listGroups(ctx) },
		func() { s.logStarts(ctx) },
		func() { hidesGroups = isDenied(s.refusalOf(finding.Absent)) },
	)
	s.groups(ctx)
	s.polledAt = time.Now()
	s.findReaders()
	s.waves.Together(func() { s.traceCommits(ctx) }, func() { s.traceQueues(ctx) }, s.traceBacklogs)
	e := &trail.Evidence{Readers: map[group.Place][]*trail.Reader{}, Notes: s.missingReaders(hidesGroups)}
	for place, t := range s.tracing.targets {
		e.Readers[place] = t.readers
	}
	return e, context.Cause(ctx)
}

// aim selects the partitions of some records.
func (s *survey) aim(records []trail.Record) {
	s.selected = map[string]bool{}
	s.tracing = &tracing{
		targets: map[group.Place]*traced{}, members: map[string][]string{}, offsets: map[string]map[group.Place]group.Offset{},
	}
	for _, x := range records {
		s.selected[x.Topic] = true
		t := s.tracing.targets[x.Place]
		if t == nil {
			t = &traced{oldest: x}
			s.tracing.targets[x.Place] = t
		}
		t.oldest.Offset = min(t.oldest.Offset, x.Offset)
		t.oldest.Timestamp = min(t.oldest.Timestamp, x.Timestamp)
		t.last = max(t.last, x.Offset)
	}
}

// findReaders gives each partition the groups that have an offset in its topic, or subscribe to the topic.
func (s *survey) findReaders() {
	byTopic := lists.IndexBy(slices.Collect(maps.Keys(s.commits)), func(r reading) string { return r.topic })
	for place, t := range s.tracing.targets {
		for _, x := range byTopic[place.Topic] {
			if !s.polled[x.group] || s.gaps.has(lag, x.group) { // missingReaders names the group
				continue
			}
			r := &trail.Reader{Group: x.group, Offset: traffic.NoOffset}
			r.Backlog.Start = s.starts.at(partition{place.Topic, place.Index})
			o, hasOffset := s.tracing.offsets[x.group][place]
			if hasOffset {
				r.Offset = o.Value
			}
			if s.isShareGroup(x.group) {
				r.Queue = &trail.Queue{IsDone: o.HasLag && o.Lag == 0}
			}
			t.readers = append(t.readers, r)
		}
		slices.SortFunc(t.readers, func(a, b *trail.Reader) int { return cmp.Compare(a.Group, b.Group) })
	}
}

// missingReaders returns the sentences about the groups that could not be asked.
func (s *survey) missingReaders(hidesGroups bool) (notes []string) {
	names := map[string][]string{} // by the reason
	for x := range s.gaps.all {
		switch {
		case x.check == lag && x.name != "":
			names[x.reason] = append(names[x.reason], x.name)
		case x.check == allGroups, x.check == lag:
			notes = append(notes, "other groups are not known, because "+x.reason)
		}
	}
	for reason, same := range names {
		notes = append(notes, "the offsets of "+prose.Some(lists.Distinct(same))+" are not known, because "+reason)
	}
	if hidesGroups {
		notes = append(notes, "other groups are not known, because the user lacks the permission Describe on all groups")
	}
	return lists.Distinct(notes)
}

// eachReader calls a function for each group in each partition, in the order of the partitions.
func (t *tracing) eachReader(do func(*traced, *trail.Reader)) {
	compare := func(a, b group.Place) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Index, b.Index))
	}
	for _, place := range slices.SortedFunc(maps.Keys(t.targets), compare) {
		for _, r := range t.targets[place].readers {
			do(t.targets[place], r)
		}
	}
}

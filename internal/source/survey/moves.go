package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/history"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic"
)

// This file lets a watch find each move of an offset in the next poll, although only the history shows it.
//
// A tool can only move a group without members. Periodic jobs and crash loops often lack members between two polls, so the
// watch first reads only the records that the coordinator has written since then. It reads the history if they have a
// commit without members.

// snapshot is a group in a poll.
type snapshot struct {
	began     time.Time // when the poll began; zero before the first one
	members   []string  // the sorted ids of those that are at work
	epoch     int64
	positions []position // sorted
}

// mayBeMoved reports whether a tool can have moved a group since an earlier snapshot.
func (now *snapshot) mayBeMoved(before *snapshot) bool {
	stayed := len(lists.Where(now.members, func(id string) bool { return isIn(before.members, id) }))
	// Under the newer protocols, a member can return with its id, but each departure raises the epoch.
	if now.epoch-before.epoch > int64(stayed) || now.hasGoneBack(before) {
		return true
	}
	if stayed > 0 {
		return false
	}
	return len(now.members)+len(before.members) > 0 || !slices.Equal(now.positions, before.positions)
}

func (now *snapshot) hasGoneBack(before *snapshot) bool {
	return slices.ContainsFunc(now.positions, func(at position) bool { return at.offset < before.offsetIn(at.partition) })
}

// offsetIn returns the offset in a partition, or traffic.NoOffset.
func (now *snapshot) offsetIn(p partition) int64 {
	i, ok := slices.BinarySearchFunc(now.positions, p, func(at position, p partition) int { return at.partition.compare(p) })
	if !ok {
		return traffic.NoOffset
	}
	return now.positions[i].offset
}

// moveWatch is the state of the search for moves in one group.
type moveWatch struct {
	// before is the poll up to which the moves are known, and now the last one.
	before, now snapshot
	checked     int64 // the time of the last commit that was examined
	// standalone is the kind of epoch that the group's consumer without membership writes, if a history has shown one.
	standalone traffic.Epoch
}

// describe notes the members that are at work in a poll.
func (w *moveWatch) describe(g *group.Group) {
	w.now.members = lists.Map(g.Members, func(m group.Member) string { return m.ID })
	slices.Sort(w.now.members)
	w.now.epoch = g.Epoch
	if len(g.Members) > 0 && w.standalone == traffic.EpochAbsent {
		w.standalone = traffic.EpochUnknown // the next commit without members and without an epoch can be a move again
	}
}

// needsRecords reports whether the records since the earlier snapshot can show a move.
func (w *moveWatch) needsRecords() bool {
	if w.before.began.IsZero() {
		return false
	}
	if w.standalone == traffic.EpochAbsent { // its commits look like those of a tool, so only their direction is evidence
		return w.now.hasGoneBack(&w.before)
	}
	return w.now.mayBeMoved(&w.before)
}

// lastUnexplained returns the time of the last new commit in the recent records of a group that has neither a member nor
// the usual consumer without membership as its origin, or 0.
func (w *moveWatch) lastUnexplained(g *traffic.GroupHistory) (last int64) {
	isVacant := vacancyTest(g.Changes, w.before.members)
	for _, u := range g.Cursors {
		offset := w.before.offsetIn(partition{u.Topic, u.Partition})
		for _, c := range u.Commits {
			if c.At <= w.checked {
				continue
			}
			isUsual := c.Epoch == w.standalone && c.Offset >= max(offset, 0)
			if !isUsual && isVacant(c.At) {
				last = max(last, c.At)
			}
			offset = c.Offset
		}
	}
	return last
}

// vacancyTest returns a function that reports whether a group with some members has none at a time, given its changes.
func vacancyTest(changes []traffic.GroupChange, ids []string) func(at int64) bool {
	members := map[string]traffic.RecordedMember{}
	for _, id := range ids {
		members[id] = traffic.RecordedMember{}
	}
	sizes := []int{len(members)} // before each change, and after the last one
	for i := range changes {
		changes[i].Apply(members)
		sizes = append(sizes, len(members))
	}
	return func(at int64) bool {
		i, isSameBatch := slices.BinarySearchFunc(changes, at, func(c traffic.GroupChange, at int64) int { return cmp.Compare(c.At, at) })
		return sizes[i] == 0 && (!isSameBatch || sizes[i+1] == 0)
	}
}

// findMoves makes the groups due whose offsets can have been moved since the last poll, and reports whether there are any.
func (s *survey) findMoves(ctx context.Context) (found bool) {
	if !s.mayReadJournals() || s.lacksTopic(journal.Offsets) {
		return false
	}
	candidates := map[string]*conduct{}
	for name, c := range s.recall.groups {
		if !s.polled[name] || s.isShareGroup(name) {
			continue
		}
		w := &c.moves
		w.now.began = s.began
		w.now.positions = slices.SortedFunc(slices.Values(c.positions), func(a, b position) int { return a.partition.compare(b.partition) })
		if w.needsRecords() {
			candidates[name] = c
		} else {
			w.before = w.now
		}
	}
	if len(candidates) > 0 {
		q := s.newInquiry(true, s.partOf(&budget{bytes: s.FetchLimit}, suspectBytes))
		found = q.findUnexplained(ctx, candidates)
	}
	return s.findMovedQueues() || found
}

// findUnexplained reads the recent records of some groups. A group whose log fails stays a candidate for the next poll.
func (q *inquiry) findUnexplained(ctx context.Context, groups map[string]*conduct) (found bool) {
	to := q.result.To.UnixMilli()
	logs := q.readNews(ctx, groups)
	for name, c := range groups {
		index, isHashed := q.hash.Of(name, len(q.topics[journal.Offsets]))
		own := lists.Where(logs, func(x *stretch) bool { return !isHashed || x.index == index })
		if len(own) == 0 || slices.ContainsFunc(own, func(x *stretch) bool { return x.why != nil }) {
			continue
		}
		w := &c.moves
		g := &traffic.GroupHistory{}
		for _, x := range own {
			if i := slices.IndexFunc(x.reader.Groups, func(g *traffic.GroupHistory) bool { return g.Name == name }); i >= 0 {
				g = x.reader.Groups[i]
			}
		}
		last := w.lastUnexplained(g)
		if last > 0 || slices.ContainsFunc(own, func(x *stretch) bool { return x.isCut }) {
			c.isUnsteady, found = true, true
		}
		w.checked = max(w.checked, min(lastCommit(g), to))
		if last <= to { // a history ends with its poll, so a later commit needs the next one
			w.before = w.now
		}
	}
	return found
}

// readNews returns the logs of some groups, with the records since the groups' earlier snapshots.
func (q *inquiry) readNews(ctx context.Context, groups map[string]*conduct) (all []*stretch) {
	from := q.polledAt
	for _, c := range groups {
		if c.moves.before.began.Before(from) {
			from = c.moves.before.began
		}
	}
	q.options.WantsGroup = func(name string) bool { return groups[name] != nil }
	logs := q.journals(ctx, journal.Offsets, slices.Sorted(maps.Keys(groups)))
	found := q.lookUpAll(logs, q.out.at(from).Add(-leastSkew).UnixMilli(), latest)
	for _, p := range logs {
		v := found[p]
		if v == nil {
			continue
		}
		x := &stretch{partition: p, from: v[0].Offset, end: v[1].Offset, budget: q.budget, reader: q.options.Reader(p.topic)}
		if x.from < 0 { // no record is that late
			x.from = x.end
		}
		all = append(all, x)
	}
	q.readStretches(ctx, all)
	for _, x := range all {
		if x.why != nil {
			q.miss(ctx, x.partition, *x.why)
		}
	}
	return all
}

// findMovedQueues is findMoves for share groups, whose log each poll reads anyway.
func (s *survey) findMovedQueues() (found bool) {
	to := s.out.at(s.polledAt).UnixMilli()
	moved := map[*conduct]int64{}
	for _, q := range s.queues.polled {
		c := s.recall.groups[q.Group]
		if c == nil {
			continue
		}
		for _, state := range slices.Backward(q.past) {
			if state.At <= c.moves.checked {
				break
			}
			if state.IsSet && state.At <= to {
				moved[c] = max(moved[c], state.At)
			}
		}
	}
	for c, at := range moved {
		c.isUnsteady, c.moves.checked = true, at
	}
	return len(moved) > 0
}

// learn notes what a history that ends at a time shows about the group.
func (w *moveWatch) learn(g *traffic.GroupHistory, to int64) {
	last := lastCommit(g)
	w.checked = max(w.checked, min(last, to))
	if len(w.now.members) > 0 || last == 0 {
		return
	}
	u := lists.Find(g.Cursors, func(u *traffic.CommitHistory) bool { return u.Last == last })
	commits := u.Marks()
	if len(commits) == 0 || last <= g.LastTurnover()+time.Second.Milliseconds() { // that is the last commit of a member
		return
	}
	if c := commits[len(commits)-1]; c.At > g.LastTurnover() && history.OriginsOf(g, u, nil, last).Of(c) == episode.ByConsumer {
		w.standalone = c.Epoch
	}
}

// lastCommit returns the time of the last commit of a group, or 0.
func lastCommit(g *traffic.GroupHistory) (last int64) {
	for _, u := range g.Cursors {
		last = max(last, u.Last)
	}
	return last
}

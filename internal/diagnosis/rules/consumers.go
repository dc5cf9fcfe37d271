package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/value/format"
)

func consumerRules() []*rule {
	interrupted := []string{"slow-poll", "session-expired", "duplicate-instance-id"}
	return []*rule{
		{
			name: "stuck", severity: failure, cause: "poison-record", find: stuck, follows: append(slices.Clone(interrupted), "mixed-formats"),
			about: "A consumer fetches the same offset three times over 3 s, and does not commit past it. If it reads on for 3 s each time and commits nothing, the cause is the missing commit.",
		},
		{
			name: "rebalance-loop", severity: warning, cause: "rebalance-loop", find: rebalanceLoop, follows: append(slices.Clone(interrupted), "stuck", nodeDown),
			about: "The same program joins a group three times, one after the other, or four members stay for less than 5 s. It is a notice if the group has no other member.",
		},
		{
			name: "member-died", severity: notice, cause: "member-died", find: membersDied, follows: append(slices.Clone(interrupted), "rebalance-loop", "stuck", nodeDown),
			about: "A member stops without leaving its group, and is removed after its session timeout. It is a warning if the same program does so again.",
		},
		{
			name: "rebalances", severity: notice, cause: "rebalance", find: rebalances, follows: append(slices.Clone(interrupted), "rebalance-loop", "stuck", nodeDown, "member-died"),
			about: "A group of any protocol rebalances three times. It is a warning if no member came or went in three of them.",
		},
		{
			name: "idle-members", severity: warning, cause: "idle-members", find: idleMembers,
			about: "A member has no partition for 10 s while its group has more members than partitions. It is a notice from 4 s on.",
		},
		{
			name: "offset-reset", severity: failure, cause: "offset-out-of-range", find: offsetReset, errors: []string{"OFFSET_OUT_OF_RANGE"},
			about: "A consumer's offset is outside of the log. The next Fetch shows how many records it skips or reads again.",
		},
		{
			name: "starts-at-latest", severity: notice, cause: "starts-at-latest", find: startsAtLatest,
			about: "A group has no offset for a partition with records, and begins at its end.",
		},
		{
			name: "stalled", severity: warning, cause: "consumer-stalled", find: stalled,
			follows: append(slices.Clone(interrupted), "stuck", "mixed-formats", "mixed-subscriptions", "open-transaction", "rebalance-loop", "not-authorized", "no-leader", "no-coordinator", nodeDown),
			about: "A group with members does not move its offset for 15 s, and for four of its usual intervals, although records wait, " +
				"or although it got records up to its last Fetch.",
		},
		{
			name: "lag-growing", severity: warning, cause: "lag-growing", find: lagGrowing,
			follows: append(slices.Clone(interrupted), "rebalance-loop", "hot-key", "open-transaction", nodeDown, "slow-follower"),
			about:   "The lag at the commits of a group, in one partition or in all of a consumer, rises for 8 s up to the last one, the oldest record has waited 4 s, and the group reads at most 90 % of what is written.",
		},
		{
			name: "share-lock-expired", severity: failure, cause: "share-lock-expired", find: shareLock, rows: true, errors: []string{"INVALID_RECORD_STATE"},
			about: "The acknowledgement of a share consumer is refused, because it no longer holds the records.",
		},
		{
			name: "share-redelivery", severity: warning, cause: "share-redelivery", find: shareRedelivery, follows: []string{"share-lock-expired", nodeDown},
			about: "A share group gets a record for the fourth time.",
		},
	}
}

// cursors returns the cursors for which a condition holds, in the order of their partitions.
func (q *inquiry) cursors(holds func(*model.Cursor) bool) []*model.Cursor {
	if q.allCursors == nil {
		q.allCursors = q.Cursors()
	}
	all := where(q.allCursors, holds)
	slices.SortStableFunc(all, func(a, b *model.Cursor) int { return comparePlaces(a.Partition.Place, b.Partition.Place) })
	return all
}

// byReader returns the cursors for which a condition holds, together for each reader and topic.
func (q *inquiry) byReader(holds func(*model.Cursor) bool) [][]*model.Cursor {
	type key struct {
		group  *model.Group
		client *model.Client
		topic  string
	}
	return groupBy(q.cursors(holds), func(u *model.Cursor) key {
		if u.Group != nil {
			return key{group: u.Group, topic: u.Partition.Topic}
		}
		return key{client: u.Client, topic: u.Partition.Topic}
	})
}

func cursorPlace(u *model.Cursor) model.Place { return u.Partition.Place }

// reads adds a finding about the cursors of one reader.
func (q *inquiry) reads(v *model.Evidence, all []*model.Cursor, format string, args ...any) *entry {
	return q.add(v, all[0].Client, format, args...).in(all[0].Group).about(each(all, cursorPlace))
}

// isStuck reports whether a consumer keeps going back to the same offset. One without a known group
// could commit elsewhere, so it must still do so at the end.
func (q *inquiry) isStuck(u *model.Cursor) bool {
	r := &u.Repeat
	return r.Count >= 3 && r.Span() >= 3*time.Second && (u.Committed.Known() || u.Position.At.Sub(r.Last) <= max(r.Span(), 5*time.Second))
}

func stuck(q *inquiry) {
	for _, all := range q.byReader(q.isStuck) {
		u := slices.MaxFunc(all, func(a, b *model.Cursor) int { return cmp.Compare(a.Repeat.Count, b.Repeat.Count) })
		r, p := &u.Repeat, u.Partition
		if neverCommits(all) {
			f := q.reads(&r.Evidence, all, "%s reads %s again after each restart, because it does not commit", reader(u), places(each(all, cursorPlace)))
			f.Cause = "missing-commits"
			f.say("%s began at offset %d of %s %s, and read on for up to %s without a commit", u.Client.Name(), r.Offset, p.Place, howOften(&r.Evidence), duration(r.Longest))
			continue
		}
		f := q.reads(&r.Evidence, []*model.Cursor{u}, "%s is stuck at offset %d of %s", reader(u), r.Offset, p.Place)
		f.Offset = new(r.Offset)
		text := u.Client.Name() + " fetched this record " + howOften(&r.Evidence)
		if r.Conns > 1 {
			text += ", after a restart each time"
		}
		if u.Committed.Known() {
			text += ", and never committed past it"
		}
		if f.say("%s", text); p.End.V > r.Offset+1 {
			f.say("%s behind it", prose.CountOf(int(p.End.V-r.Offset-1), "record waits", "records wait"))
		}
		if usual, n := usualFormat(q.topicOf(p)); r.HasValue && usual != nil && usual.Kind != r.Format.Kind {
			f.say("Its value is %s, but %s of %s in a sample of the topic are %s", oddText(r.Format), number(usual.Count), count(n, "value"), formatText(usual.Format))
		}
		if run, ok := p.WriterOf(r.Offset); ok && r.Offset < run.FirstEnd {
			f.say("%s wrote it %s", run.Client.Name(), moment(run.Seen))
		} else if ok {
			f.say("%s wrote it", run.Client.Name())
		}
		if others := where(all, func(o *model.Cursor) bool { return o != u }); len(others) > 0 {
			f.say("It also repeats %s", places(each(others, cursorPlace)))
		}
	}
}

// neverCommits reports whether a group repeats records only because it does not commit. A consumer
// that fails on a record stops there at once, and has committed what came before.
func neverCommits(all []*model.Cursor) bool {
	u := all[0]
	return u.Committed.Known() && (u.Committed.V < 0 || len(all) > 1) &&
		!slices.ContainsFunc(all, func(u *model.Cursor) bool { return u.Commits.Count > 0 || u.Repeat.Conns < 2 }) &&
		slices.ContainsFunc(all, func(u *model.Cursor) bool { return u.Repeat.Longest >= 3*time.Second })
}

func (q *inquiry) topicOf(p *model.Partition) *model.Topic {
	return cmp.Or(q.Topic(p.Topic), &model.Topic{})
}

func oddText(f format.Format) string {
	if f.Kind == format.Empty {
		return "empty or null"
	}
	return formatText(f)
}

func offsetReset(q *inquiry) {
	found := map[*model.Client]bool{}
	for _, all := range q.byReader(func(u *model.Cursor) bool { return u.Reset.Count > 0 }) {
		v, skipped, again := &model.Evidence{}, int64(0), int64(0)
		for _, u := range all {
			found[u.Client] = true
			if v.Merge(&u.Reset.Evidence); u.Reset.To.Known() {
				skipped, again = skipped+max(u.Reset.To.V-u.Reset.From, 0), again+max(u.Reset.From-u.Reset.To.V, 0)
			}
		}
		u, result := all[0], "cannot read"
		if skipped > 0 {
			result = "skipped " + count(skipped, "record") + " of"
		} else if again > 0 {
			result = "went back by " + count(again, "offset") + " in"
		}
		f := q.reads(v, all, "%s %s %s, because its offset was out of range", reader(u), result, places(each(all, cursorPlace)))
		r, p := &u.Reset, u.Partition
		if r.Checked {
			f.say("Its committed offset in %s is %d", p.Place, r.From)
		} else {
			f.say("It asked for offset %d of %s, and got OFFSET_OUT_OF_RANGE", r.From, p.Place)
		}
		if p.Start.Known() && p.Start.V > r.From {
			f.say("The log starts at %d, so %s deleted before it read them", p.Start.V, prose.CountOf(int(p.Start.V-r.From), "record was", "records were"))
		} else if p.End.Known() && p.End.V < r.From {
			f.say("The log ends at %d, so the topic was created again or truncated", p.End.V)
		}
		if r.To.Known() {
			f.say("It reset its position to %d %s", r.To.V, moment(r.To.Seen))
		}
	}
	for _, x := range q.failures() {
		q.missed[x] = !found[x.Client]
	}
}

func startsAtLatest(q *inquiry) {
	skipped := func(u *model.Cursor) int64 { return u.StartedAtEnd.V - u.Partition.Start.V }
	for _, all := range q.byReader(func(u *model.Cursor) bool { return u.StartedAtEnd.Known() && skipped(u) > 0 }) {
		v, sum := &model.Evidence{}, int64(0)
		for _, u := range all {
			v.Merge(seenAt(u.Committed.Seen, u.StartedAtEnd.Seen))
			sum += skipped(u)
		}
		v.Count = int64(len(v.Exchanges))
		f := q.reads(v, all, "%s had no committed offset, and started at the end of %s", reader(all[0]), places(each(all, cursorPlace)))
		f.say("It will not get the %s that were there already", count(sum, "record"))
	}
}

func shareLock(q *inquiry) {
	for _, x := range q.failures() {
		f := q.failed(x, "%s acknowledges records of %s after their acquisition lock has expired (%s)", describe(x.Client), target(x), x.Error)
		g := q.Group(x.Group)
		if g == nil {
			continue
		}
		if l := &g.Locks; l.Duration.Known() && l.Late > 0 {
			f.say("It took up to %s, and the lock lasts %s", duration(l.Late), duration(l.Duration.V))
		}
	}
}

func shareRedelivery(q *inquiry) {
	for _, g := range q.Groups() {
		if l := &g.Locks; l.Deliveries >= 4 {
			q.add(&l.Again, nil, "group %s got the record at offset %d of %s %s", g.Name, l.Offset, l.Place, times(l.Deliveries)).in(g).at(l.Place)
		}
	}
}

package lag

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

const manyStarts = 10

var Stuck = &check.Rule{
	Name:     "stuck",
	Title:    "A consumer does not get past a record",
	Severity: check.Error,
	Kind:     finding.Harm,
	Cause:    "poison-record",
	Needs:    check.Requests,
	Doc: check.Doc("A consumer fetches the same offset %v times over %v, and does not commit past it, as with a poison pill. "+
		"If it reads on for %v and commits nothing, or for %v in several partitions after earlier commits, the cause is the "+
		"missing commit. If it only reconnects, the cause can also be the network. A consumer without a group that "+
		"keeps seeking to that offset gets a warning, or a notice if it does so fewer than %v times. If a consumer "+
		"has passed an earlier record after retries, the new retries must be %v times as many or as long, or last "+
		"%v.",
		signs.StuckFetches, signs.StuckTime, signs.ReadsOnTime, signs.StallTime, manyStarts, signs.StuckFactor,
		signs.StallTime),
	Cases: []*check.Case{
		caseNeverCommits, caseCommitsFail, caseStartsOver, signs.CaseSeconds, caseFewStarts, caseReconnects,
	},
	Find: findStuck,
}

var (
	caseNeverCommits = &check.Case{
		Cause: "missing-commits", Because: "it {does|did} not commit",
		When: check.Doc("The consumer reads on each time, but commits nothing."),
	}
	caseStartsOver = &check.Case{
		Severity: check.Warning, Cause: "starts-over",
		When: check.Doc("A consumer without a group looks up the offset each time."),
	}
	caseFewStarts = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("It looks up another time or offset fewer than %v times.", manyStarts),
	}
	caseReconnects = &check.Case{
		Cause: "repeated-fetch",
		When:  check.Doc("The consumer only reconnects, and the record is like the others."),
	}
)

func findStuck(q *check.Pass) {
	for _, all := range stuckReaders(q) {
		u := slices.MaxFunc(all, func(a, b *model.Cursor) int { return cmp.Compare(a.Repeat.Count, b.Repeat.Count) })
		r := &u.Repeat
		if signs.NeverCommits(all) {
			x, reason := failedCommits.Of(q)[u.Client], "it does not commit"
			if x != nil {
				reason = "its commits fail"
			}
			f := signs.Reads(q, &r.Evidence, all, "%s {reads|read} %s again and again, because %s", signs.Reader(u), signs.ReadPlaces(all), reason)
			f.Head("%s {reads|read} %s again and again", signs.HeadName(u), signs.ReadPlaces(all))
			f.Is(caseNeverCommits)
			f.Say("%s began at %s, %s, as after a restart, and read on for up to %s without a commit",
				words.Capital(words.ClientName(u.Client)), signs.Record{Place: u.Partition.Place, Offset: r.Offset},
				words.Times(r.Count), words.Duration(r.Longest))
			if x != nil {
				f.IsWith(caseCommitsFail, signs.CauseOf(q, x))
				f.Say("OffsetCommit failed %s with %s", words.HowOften(&x.Evidence), x.Error)
			}
			continue // no record is at fault
		}
		if startsOver(q, u, all) {
			continue
		}
		f := stuckAt(q, u)
		suspectTurns(q, f, u)
		if others := lists.Where(all, func(o *model.Cursor) bool { return o != u }); len(others) > 0 {
			f.Say("The consumer also repeats records of %s", words.Places(lists.Map(others, signs.CursorPlace)))
			suspectKill(f, u)
		}
	}
}

// stuckReaders returns the stuck cursors of each reader and topic. A group stands for the earlier connections of
// its client that were stuck at the same record.
func stuckReaders(q *check.Pass) [][]*model.Cursor {
	type key struct {
		client    *model.Client
		partition *model.Partition
		offset    int64
	}
	ofGroups := lists.Where(signs.Suspects.Of(q), func(u *model.Cursor) bool { return u.Group != nil && signs.IsStuck(u) })
	inGroup := lists.SetOf(ofGroups, func(u *model.Cursor) key { return key{u.Client, u.Partition, u.Repeat.Offset} })
	return signs.ByReader(q, func(u *model.Cursor) bool {
		return signs.IsStuck(u) && (u.Group != nil || !inGroup[key{u.Client, u.Partition, u.Repeat.Offset}])
	})
}

// startsOver adds a consumer without a group if it looks up the offset before most of its repeats, and reports whether it does.
func startsOver(q *check.Pass, u *model.Cursor, all []*model.Cursor) bool {
	r, v := q.Book.ReadingOf(u), &u.Repeat
	if u.Group != nil || r == nil {
		return false
	}
	if r.Lookups.Offset != v.Offset || 2*r.Lookups.Count < v.Count {
		return false
	}
	f := signs.Reads(q, &v.Evidence, all, "%s {reads|read} %s again and again, from the same offset",
		signs.Reader(u), signs.ReadPlaces(all))
	f.Is(caseStartsOver)
	f.Say("It looked up where to begin, and began at %s, %s. The traffic has no group that keeps its position",
		signs.Record{Place: u.Partition.Place, Offset: v.Offset}, words.HowOften(&v.Evidence))
	if !signs.BlameSeconds(f, r.Lookups.Time) && v.Count < manyStarts {
		f.Is(caseFewStarts) // as when a user looks at a topic
	}
	return true
}

// stuckAt adds the finding about the record that a cursor repeats.
func stuckAt(q *check.Pass, u *model.Cursor) *check.Draft {
	r, p := &u.Repeat, u.Partition
	at := signs.Record{Place: p.Place, Offset: r.Offset}
	who, name := signs.Reader(u), signs.HeadName(u)
	if g := signs.GroupOf(q, u); g != nil {
		who, name = words.GroupName(g), words.Name(g.Name)
	}
	f := signs.Reads(q, &r.Evidence, []*model.Cursor{u}, "%s {is|was} stuck at %s (lag %s)",
		who, at, words.Number(max(p.End.V, u.Delivered.V)-r.Offset))
	f.Head("%s {is|was} stuck at %s", name, at.Address())
	f.Offset = new(r.Offset)
	tellNoticedStops(f, at)
	isOdd := r.HasValue && signs.Contrast(f, q.TopicNamed(p.Topic), at, r.Format)
	if run, ok := p.WriterOf(r.Offset); ok && r.Offset < run.FirstEnd {
		signs.Wrote(f, run.Client, run.At)
	} else if ok {
		f.Show("%s wrote that record", words.Capital(words.ClientName(run.Client)))
	}
	text, reconnects := "fetched that record "+words.HowOften(&r.Evidence), int64(r.Conns) >= r.Count-1
	if reconnects {
		text += ", on a new connection each time"
	}
	if u.Committed.Known() {
		text += ", and never committed past it"
	}
	f.Show("%s %s", words.Capital(words.ClientName(u.Client)), text)
	signs.SeeRecord(f, at)
	// A consumer that starts again asks for its offset. One that has lost a response only reconnects.
	restarts := u.Group != nil && u.Group.Polled.At.After(r.First)
	mayBeNetwork := reconnects && !restarts
	if mayBeNetwork && !isOdd {
		f.Is(caseReconnects)
	}
	// A consumer also repeats a good record while its database is down, or if the record does not arrive.
	if isOdd && !mayBeNetwork {
		f.Blame("%s {is|was} stuck at a poison pill", name)
		signs.SkipPills(q, f, signs.Pill{Cursor: u, Streak: traffic.StreakOf(r.Offset)})
	}
	return f
}

// suspectKill adds the other reason why a consumer repeats several partitions after each start, if it runs for a while each time.
func suspectKill(f *check.Draft, u *model.Cursor) {
	if r := &u.Repeat; r.Conns > 1 && r.Longest >= signs.ReadsOnTime && f.Move.Command == "" {
		f.Show("It went on fetching for up to %s after each start. If its log has no error, it may be ended before its first commit, "+
			"as by a liveness probe or a limit of memory", words.Duration(r.Longest))
	}
}

// suspectTurns adds that a consumer which keeps starting again has got past such repeats before, so that no record need be at fault.
func suspectTurns(q *check.Pass, f *check.Draft, u *model.Cursor) {
	other := mostPassed.Of(q)[u.Client]
	if other == nil || u.Repeat.Conns < 2 || f.Move.Command != "" {
		return
	}
	f.Show("It got past a record of %s after fetching it %s. If its log has no error, it may take only a few records at each start; "+
		"keep the consumer open instead", other.Partition.Place, words.Times(other.Passed.Count))
}

// mostPassed has the cursor in which each client has gone on after the most repeats, if it seemed to be stuck.
var mostPassed = check.NewSign(func(q *check.Pass) map[*model.Client]*model.Cursor {
	all := map[*model.Client]*model.Cursor{}
	for _, u := range lists.Where(signs.Suspects.Of(q), func(u *model.Cursor) bool { return u.Passed.Count >= signs.StuckFetches }) {
		if most := all[u.Client]; most == nil || u.Passed.Count > most.Passed.Count {
			all[u.Client] = u
		}
	}
	return all
})

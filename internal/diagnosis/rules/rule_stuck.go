package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

var stuck = &rule{
	name:     "stuck",
	severity: failure,
	kind:     finding.Harm,
	cause:    "poison-record",
	needs:    traffic.Messages,
	follows:  []*rule{slowPoll, sessionExpired, duplicateInstanceID, mixedFormats},
	doc:      doc("A consumer fetches the same offset three times over 3 s, and does not commit past it. If it reads on for 3 s each time and commits nothing, the cause is the missing commit."),
	find:     findStuck,
}

func findStuck(q *inquiry) {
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

package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

var offsetReset = &rule{
	name:     "offset-reset",
	severity: failure,
	kind:     finding.Damage,
	cause:    "offset-out-of-range",
	needs:    traffic.Messages,
	errors:   []string{"OFFSET_OUT_OF_RANGE"},
	doc:      doc("A consumer's offset is outside of the log. The next Fetch shows how many records it skips or reads again."),
	explains: func(q *inquiry, x *model.Failure) bool { return resetClients.of(q)[x.Client] },
	find:     findOffsetReset,
}

func findOffsetReset(q *inquiry) {
	for _, all := range q.byReader(func(u *model.Cursor) bool { return u.Reset.Count > 0 }) {
		v, skipped, again := &model.Evidence{}, int64(0), int64(0)
		for _, u := range all {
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
}

// resetClients are the clients with a known position that was out of range.
var resetClients = &fact[map[*model.Client]bool]{func(q *inquiry) map[*model.Client]bool {
	clients := map[*model.Client]bool{}
	for _, u := range q.cursors(func(u *model.Cursor) bool { return u.Reset.Count > 0 }) {
		clients[u.Client] = true
	}
	return clients
}}

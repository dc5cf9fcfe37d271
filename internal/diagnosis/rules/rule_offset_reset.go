package rules

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var offsetReset = &rule{
	name:     "offset-reset",
	severity: failure,
	kind:     finding.Damage,
	cause:    "offset-out-of-range",
	needs:    traffic.Messages,
	errors:   []string{"OFFSET_OUT_OF_RANGE"},
	doc:      doc("A consumer's offset is outside of the log. The next Fetch shows how many records it skips, or how far it goes back."),
	explains: func(q *inquiry, x *model.Failure) bool { return resetClients.of(q)[x.Client] },
	find:     findOffsetReset,
}

func findOffsetReset(q *inquiry) {
	for _, all := range q.byReader(wasReset) {
		v := merged(all, func(u *model.Cursor) *model.Evidence { return &u.Reset.Evidence })
		u := slices.MaxFunc(all, func(a, b *model.Cursor) int { return cmp.Compare(skippedByReset(a), skippedByReset(b)) })
		skipped, back := total(all, skippedByReset), total(all, func(u *model.Cursor) int64 { return max(-resetDistance(u), 0) })
		result, kind := "cannot read", finding.Harm
		if skipped > 0 {
			result, kind = "skipped "+count(skipped, "record")+" of", finding.Damage
		} else if back > 0 {
			result, kind = "went back by "+count(back, "offset")+" in", finding.Damage
		}
		f := q.reads(v, all, "%s %s %s: its offset was out of range", reader(u), result, readPlaces(all))
		f.Kind, f.Records = kind, skipped
		f.describeReset(u)
		if skipped == 0 {
			continue // no record was left out
		}
		gone := total(all, func(u *model.Cursor) int64 { return min(max(u.Partition.Start.V-u.Reset.From, 0), skippedByReset(u)) })
		if gone == skipped {
			f.say("All skipped records have been deleted")
		} else if gone > 0 {
			f.say("Of the skipped records, %s had been deleted, and %s can still be read", number(gone), number(skipped-gone))
			q.moveOffsets(f, all, "--to-earliest", "reads what remains, and all later records again")
		}
	}
}

// describeReset adds where a cursor was, where the log is, and where the consumer went on.
func (f *entry) describeReset(u *model.Cursor) {
	r, p := &u.Reset, u.Partition
	if r.Checked {
		f.say("The committed offset in %s was %d", p.Place, r.From)
	} else {
		f.say("The Fetch for offset %d of %s failed with OFFSET_OUT_OF_RANGE", r.From, p.Place)
	}
	isShorter := p.End.Known() && p.End.V < r.From
	switch {
	case p.Start.V > r.From:
		f.say("The log starts at offset %d", p.Start.V)
	case isShorter || resetDistance(u) < 0:
		f.Cause = "offset-beyond-end"
		f.say("The log ended before that offset, as it does after a topic is created again or truncated")
	}
	if r.To.Known() {
		f.say("The consumer reset its position to %d %s", r.To.V, moment(r.To.Seen))
	}
}

func wasReset(u *model.Cursor) bool { return u.Reset.Count > 0 }

// resetDistance returns how far a reset has moved a cursor, or 0 if the traffic does not show that.
func resetDistance(u *model.Cursor) int64 {
	if !u.Reset.To.Known() {
		return 0
	}
	return u.Reset.To.V - u.Reset.From
}

func skippedByReset(u *model.Cursor) int64 { return max(resetDistance(u), 0) }

// resetClients are the clients with a known position that was out of range.
var resetClients = &fact[map[*model.Client]bool]{func(q *inquiry) map[*model.Client]bool {
	clients := map[*model.Client]bool{}
	for _, u := range q.cursors(wasReset) {
		clients[u.Client] = true
	}
	return clients
}}

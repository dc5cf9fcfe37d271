package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var lagGrowing = &rule{
	name:     "lag-growing",
	severity: warning,
	kind:     finding.Harm,
	cause:    "lag-growing",
	needs:    traffic.Messages,
	asked:    aboutClients,
	follows:  []*rule{slowPoll, sessionExpired, duplicateInstanceID, rebalanceLoop, hotKey, openTransaction, nodeDown, slowFollower},
	doc:      doc("The lag at the commits of a group, in one partition or in all of a consumer, rises for 8 s up to the last one, the oldest record has waited 4 s, and the group reads at most 90 %% of what is written."),
	find:     findLagGrowing,
}

func findLagGrowing(q *inquiry) {
	grown := growths.of(q)
	for _, all := range q.byReader(func(u *model.Cursor) bool { return grown[u] != nil }) {
		v := &model.Evidence{}
		var before, now int64
		var read, written float64
		for _, same := range groupBy(all, func(u *model.Cursor) *growth { return grown[u] }) {
			part, lag := grown[same[0]].part, int64(0)
			first, last := part[0], part[len(part)-1]
			for _, u := range same {
				n, _ := u.Lag()
				lag += n
				v.Merge(seenAt(model.Seen{At: first.At}, u.Committed.Seen))
			}
			seconds := last.At.Sub(first.At).Seconds()
			before, now = before+first.Lag(), now+max(lag, last.Lag())
			read, written = read+float64(last.Committed-first.Committed)/seconds, written+float64(last.End-first.End)/seconds
		}
		v.Count = int64(len(v.Exchanges))
		u := all[0]
		f := q.reads(v, all, "%s falls behind on %s: its lag grew from %s to %s in %s", reader(u), places(each(all, cursorPlace)), number(before), count(now, "record"), duration(v.Span()))
		f.say("It commits %s records a second, but %s are written", perSecond(read), perSecond(written))
		if age := LagTimeText(u, u.Committed.At); age != "" {
			f.say("The oldest record had waited %s at the last commit", age)
		}
	}
}

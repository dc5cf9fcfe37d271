package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	leastRewritten          = 20
	rewrittenOrder  percent = 80
	rewrittenNovel  percent = 20
	rewrittenRounds         = 5
)

var recordsRewritten = &rule{
	name:     "records-rewritten",
	title:    "An application sends its records again",
	severity: warning,
	kind:     finding.Damage,
	cause:    "records-rewritten",
	needs:    traffic.Messages,
	follows:  slices.Concat([]*rule{recordsReread}, writeFaults(), readFaults()),
	doc: doc("At least %v records of a partition have the keys and values of earlier ones but new timestamps, %v of them in the order of their "+
		"originals, and %v of all different records are newer than the first of them. It is a notice unless the only producer does that "+
		"%v times, because a program that starts again can count from the beginning.", leastRewritten, rewrittenOrder, rewrittenNovel, rewrittenRounds),
	find: findRecordsRewritten,
}

func findRecordsRewritten(q *inquiry) {
	for _, all := range q.damagedLogs(func(l *audit.Log) audit.Damage { return l.Rewritten.Damage }) {
		replays := where(all, isReplay)
		if len(replays) == 0 {
			continue // they recur by themselves, as states do
		}
		f := q.damage(all, "%s written again to %s, with new timestamps (duplicates)", recordsWere(total(all, damaged.records)), damagedPlaces(all))
		f.say("They repeat the keys and values of earlier records in the same order, between new ones")
		f.say("The application has sent them, and not a retry of its library; consumers get all copies")
		if l := replays[0].log; l.Rewritten.Rounds < rewrittenRounds || !l.HasOneWriter() {
			f.Severity = notice
		}
	}
}

func isReplay(d damaged) bool {
	since, all := d.log.Novel()
	return d.Records >= leastRewritten && rewrittenOrder.reached(d.log.Rewritten.InOrder, d.Records) && rewrittenNovel.reached(since, all)
}

package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var recordsLate = &rule{
	name:     "records-late",
	title:    "Records arrive late",
	severity: notice,
	kind:     finding.Harm,
	cause:    "records-late",
	needs:    traffic.Messages,
	doc: doc("A consumer that got records within %v of their timestamps gets later ones after %v or more, and no warning explains that.",
		audit.Prompt, audit.LateAfter),
	find: findRecordsLate,
}

func findRecordsLate(q *inquiry) {
	for _, same := range readings.of(q) {
		all := damagedReadings(same, func(r *audit.Reading) audit.Damage { return r.Late.Damage })
		if len(all) == 0 {
			continue
		}
		r, longest := all[0].reading, slices.Max(each(all, func(d damaged) time.Duration { return d.reading.Late.Longest }))
		f := q.damage(all, "%s of %s reached %s up to %s late", count(total(all, damaged.records), "record"), damagedPlaces(all),
			readerOf(r), duration(longest))
		f.Records, f.residual = 0, true // they have arrived
		f.say("The delay began at %s; earlier records took less than %s from their timestamps", clock(f.First), duration(audit.Prompt))
		isDuring := func(x *model.Rebalance) bool { return !x.At.Before(f.First) && !x.At.After(f.Last) }
		if r.Group != nil && slices.ContainsFunc(r.Group.Rebalances, isDuring) {
			f.say("The group rebalanced in that time")
		}
	}
}

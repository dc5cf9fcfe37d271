package rules

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var recordsSkipped = &rule{
	name:     "records-skipped",
	title:    "A group skips records",
	severity: failure,
	kind:     finding.Damage,
	cause:    "consumer-seeks",
	needs:    traffic.Messages,
	follows:  slices.Concat([]*rule{offsetReset, commitAhead, recordsLost, topicRecreated, wrongTimestamps}, readFaults()),
	doc: doc("The position of a group passes offsets that were never delivered to it. It is a warning if the consumer or a tool "+
		"has chosen that, and a notice for a consumer without a known group that goes to the end, unless it has asked for a future time. "+
		"It is also a warning to jump over "+
		"%v records that the last consumer had fetched but not committed.", audit.LeastDiscarded),
	find: findRecordsSkipped,
}

// jump explains a reason for skipping or repeating records.
type jump struct {
	reason  audit.Reason
	cause   string
	chosen  bool // a program or a user has asked for it
	explain string
}

func jumps() []jump {
	return []jump{
		{audit.Deleted, "offset-out-of-range", false, "Retention or DeleteRecords had deleted them before the consumer asked for them"},
		{audit.Truncated, "log-truncated", false, "The log was truncated, and other records got offsets that the consumer had passed"},
		{audit.Replaced, "topic-deleted", false, "The topic was created again, and the consumer kept its position in the old one"},
		{audit.OutOfRange, "offset-out-of-range", false, "The consumer reset its position after OFFSET_OUT_OF_RANGE (auto.offset.reset)"},
		{audit.CommitLost, "no-committed-offset", false, "The group had no committed offset, so the consumer reset its position (auto.offset.reset)"},
		{audit.OwnCommit, "wrong-commit", false, "A member had committed that offset, and the consumer resumed there"},
		{audit.SetByTool, "offsets-set", true, "The offsets of the group were reset from outside"},
		{audit.ToEnd, "consumer-seeks", true, "The consumer looked up the latest offset, and sought to the end"},
		{audit.ToStart, "consumer-seeks", true, "The consumer looked up the earliest offset, and sought to the beginning"},
		{audit.Sought, "consumer-seeks", true, "The consumer changed its position with a seek"},
	}
}

func findRecordsSkipped(q *inquiry) {
	for _, same := range readings.of(q) {
		sums := map[audit.Reason]int64{}
		all := damagedReadings(same, func(r *audit.Reading) (sum audit.Damage) {
			skips, fetched := r.Skipped(), r.Discarded()
			skips[audit.ToEnd].Join(&fetched)
			for reason, d := range skips {
				sums[audit.Reason(reason)] += d.Records
				sum.Join(&d)
			}
			return sum
		})
		why := where(jumps(), func(j jump) bool { return sums[j.reason] > 0 })
		if len(why) == 0 {
			continue
		}
		n, r := total(all, damaged.records), all[0].reading
		all[0].Client = cmp.Or(r.Client, all[0].Client)
		f := q.damage(all, "%s skipped %s of %s", readerOf(r), count(n, "record"), damagedPlaces(all))
		f.sayUndelivered(all)
		f.explainJumps(why, r, func(j jump) int64 { return sums[j.reason] })
		q.blamePurge(f, r.Log.Partition.Topic)
		if why[0].reason == audit.CommitLost && q.wasSentFor(r.Group, q.Start, "DeleteGroups", "OffsetDelete") {
			f.Cause = "offsets-deleted"
		}
		if r.Log.Transactional {
			f.say("The partition has transactions, so offsets that the traffic does not show can also be markers")
		}
		if t := r.Future; why[0].chosen && f.First.Sub(t.At).Abs() < changeBefore {
			f.Severity, f.Cause = warning, "lookup-in-future"
			f.say("It asked for the first record of a time %s in the future %s", duration(t.V.Sub(t.At)), moment(t.Seen))
		} else if why[0].chosen && r.Group == nil {
			f.Severity = notice
		} else if why[0].chosen {
			f.Severity = warning
		}
	}
}

// sayUndelivered adds how much the consumers have received of the records that they skip, and of those before.
func (f *entry) sayUndelivered(all []damaged) {
	fetched := total(all, func(d damaged) int64 { return d.reading.Discarded().Records })
	if fetched == 0 {
		f.say("These offsets were never delivered to it")
	} else {
		f.say("A consumer had fetched %s of them, but its last commit left these out, so they seem to be unprocessed", number(fetched))
	}
	if more := total(all, func(d damaged) int64 { return d.reading.Unfinished }) - fetched; more > 0 {
		f.say("It had also received %s before them without a commit. Those that it had not processed are skipped too", count(more, "record"))
	}
}

// explainJumps adds the reasons of a reading's jumps, and takes the cause from the first one.
func (f *entry) explainJumps(why []jump, r *audit.Reading, records func(jump) int64) {
	f.Cause, f.certain = why[0].cause, len(why) == 1 && why[0].cause != "offset-out-of-range" // offset-reset has that step
	if reason := why[0].reason; reason == audit.SetByTool || reason == audit.CommitLost && r.Commits.All > 0 {
		f.admits = func(cause *entry) bool { return !slices.Contains(readFaults(), cause.rule) } // no member can do that to its offsets
	}
	for _, j := range why {
		if len(why) > 1 {
			f.say("%s (%s)", j.explain, count(records(j), "record"))
		} else {
			f.say("%s", j.explain)
		}
		if c := &r.Commits; j.reason == audit.SetByTool && c.Setter != nil {
			f.say("%s committed offset %d of %s %s, without being a member", capital(clientName(c.Setter)), c.Set.V, readingPlace(r), moment(c.Set.Seen))
		}
	}
}

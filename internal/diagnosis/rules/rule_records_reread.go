package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	manyReread   = 10
	manyRestarts = 3
)

var recordsReread = &rule{
	name:     "records-reread",
	title:    "A group reads records twice",
	severity: warning,
	kind:     finding.Damage,
	cause:    "consumer-seeks",
	needs:    traffic.Messages,
	follows:  slices.Concat([]*rule{offsetReset, commitBack, recordsLost, failingRequests, noCommits}, readFaults()),
	doc: doc("A group goes back, and receives records again that it had committed. It is a notice below %v records, as when a "+
		"commit crosses a rebalance. Or two of its consumers read a partition side by side for %v. Or a consumer ends or loses a "+
		"partition without a commit, so that the next one gets its records again; that is a notice below %v times, "+
		"unless it has crashed, or ended twice, before any commit. Or a group reads a topic and its copy; that is a notice "+
		"unless the name of the copy contains the other one.",
		manyReread, audit.SharedFor, manyRestarts),
	find: findRecordsReread,
}

func findRecordsReread(q *inquiry) {
	for _, same := range readings.of(q) {
		if !readSideBySide(q, same) { // otherwise each consumer seems to go back behind the commits of the other one
			wentBack(q, same)
		}
		endedUncommitted(q, same)
	}
	for _, r := range where(relays.of(q), func(r *audit.Relay) bool { return r.IsCopy && r.Input != r.Output }) {
		readWithCopy(q, r)
	}
}

// readWithCopy adds the other groups that read both the input and the output of a relay.
func readWithCopy(q *inquiry, relay *audit.Relay) {
	from, to := relay.Input.Name, relay.Output.Name
	for _, same := range groupBy(uses.of(q)[to].readings, func(r *audit.Reading) *model.Group { return r.Group }) {
		r := same[0]
		readsBoth := func(o *audit.Reading) bool {
			return o.Group == r.Group && o.Received.At.Sub(r.Began.At) >= audit.SharedFor
		}
		if r.Group == nil || r.Group == relay.Group || !slices.ContainsFunc(uses.of(q)[from].readings, readsBoth) {
			continue
		}
		n := min(relay.Passed, total(same, func(r *audit.Reading) int64 { return r.Delivered }))
		f := q.add(seenAt(r.Began.Seen, r.Received), r.Client, "%s reads %s and its copy %s: up to %s twice (duplicates)",
			readerOf(r), quoted(from), quoted(to), count(n, "record")).in(r.Group)
		f.Subject.Topic, f.Cause, f.apart = to, "reads-copy", true
		f.say("%s writes the values of the first topic to the second one", capital(readerName(relay.Reader)))
		if n < manyReread || !strings.Contains(to, from) {
			f.Severity = notice // a pattern does not match both by mistake
		}
	}
}

// wentBack adds the records that a group has got again after committing them.
func wentBack(q *inquiry, same []*audit.Reading) {
	all := damagedReadings(same, func(r *audit.Reading) audit.Damage { return r.Reread })
	if len(all) == 0 {
		return
	}
	n, r := total(all, damaged.records), all[0].reading
	f := q.damage(all, "%s went back and read %s of %s again (duplicates)", readerOf(r), count(n, "record"), damagedPlaces(all))
	f.delays = true
	if n < manyReread {
		f.Severity = notice
	}
	if r.MayBeNew {
		f.Text = fmt.Sprintf("%s went back and read %s of %s, which can be duplicates", capital(readerOf(r)), count(n, "record"), damagedPlaces(all))
		f.Cause = "offset-beyond-end"
		f.say("Its commit was beyond the end of the log. If the log was truncated or created again, these records are new, and earlier ones are lost")
		return
	}
	f.say("The group had committed these offsets already, so it processes the records twice")
	if more := total(same, (*audit.Reading).RereadUncommitted); more > 0 {
		f.say("It also got %s again that it had not committed. Those that it had processed are duplicates too", count(more, "record"))
	}
	f.explainJumps(where(jumps(), func(j jump) bool { return j.reason == r.Rewound }), r, nil)
	if r.Rewound == audit.Sought {
		f.blameSeconds(r.Lookups.Time)
	}
	if r.Rewound == audit.OutOfRange {
		f.Cause = "offset-beyond-end" // retention only moves a group forward
	}
	if r.Rewound == audit.CommitLost {
		f.Cause = "offsets-deleted" // the traffic has its commits
	}
}

// readSideBySide adds the records that two consumers of a group have both got, and reports whether there are any.
func readSideBySide(q *inquiry, same []*audit.Reading) bool {
	all := damagedReadings(same, func(r *audit.Reading) audit.Damage { return r.Shared })
	all = where(all, func(d damaged) bool { return d.Span() >= audit.SharedFor })
	if len(all) == 0 {
		return false
	}
	r := all[0].reading
	f := q.damage(all, "two consumers of %s both read %s: %s twice (duplicates)", readerOf(r), damagedPlaces(all),
		count(total(all, damaged.records), "record"))
	f.Cause = "shared-partition"
	f.say("%s at %s fetches the same offsets as %s, and both have committed for the group",
		capital(clientName(r.Rival)), r.Rival.Host, clientName(all[0].Client))
	return true
}

// endedUncommitted adds the records that a group has got again, because a consumer ended before it committed them.
func endedUncommitted(q *inquiry, same []*audit.Reading) {
	all := damagedReadings(same, func(r *audit.Reading) audit.Damage { return r.Uncommitted })
	if len(all) == 0 {
		return
	}
	n, restarts := total(all, damaged.records), slices.Max(each(all, func(d damaged) int { return d.reading.Restarts }))
	f := q.damage(all, "%s read %s of %s again (duplicates)", readerOf(all[0].reading), count(n, "record"), damagedPlaces(all))
	f.Cause, f.borrows = "ends-uncommitted", true
	f.admits = func(cause *entry) bool { // the errors of those who write its input end no consumer
		return cause.failure == nil || cause.failure.APIs[0] != "Produce" || cause.Subject.Topic != f.Subject.Topic
	}
	f.say("A consumer had received but not committed them when it ended or lost the partition, %s. Those that it had processed are processed twice",
		times(restarts))
	if stuckGroups.of(q)[all[0].reading.Group] {
		f.Kind = finding.Harm // it may never get to process them
		if q.report.book.HasProxy {
			f.Text = fmt.Sprintf("%s, or only a proxy before it, received %s of %s again",
				capital(readerOf(all[0].reading)), count(n, "record"), damagedPlaces(all))
		}
	}
	hasCommitted := slices.ContainsFunc(same, func(r *audit.Reading) bool { return r.Commits.Offset.V >= 0 })
	// A cache is loaded at each start by design, but it neither crashes nor starts again and again.
	hasLostAll := !hasCommitted && (restarts > 1 || slices.ContainsFunc(all[0].reading.Group.Former, died))
	if n < manyReread || restarts < manyRestarts && !hasLostAll {
		f.Severity = notice
	}
}

package records

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	manyRestarts = 3
	// retracedShare is more than the retries of a consumer that mostly succeeds.
	retracedShare check.Percent = 30
)

var RecordsReread = &check.Rule{
	Name:     "records-reread",
	Title:    "A group reads records twice",
	Severity: check.Warning,
	Kind:     finding.Damage,
	Fate:     "read again",
	Cause:    "consumer-seeks",
	Needs:    check.Requests,
	Doc: check.Doc("A group goes back, and receives records again that it had committed. Or two of its consumers read a "+
		"partition side by side for %v. Or a consumer ends or loses a partition without a commit, so that the "+
		"next one gets its records again; that is a notice below %v times, unless it has crashed, or ended "+
		"twice, before any commit, or was keeping up until a rebalance. Or it keeps going back to its commit "+
		"by itself; that is a notice below as many commits, or %v of its records. Or a group reads a topic "+
		"and its copy; that is a notice unless the name of the copy contains the other one.",
		guarantees.SharedFor, manyRestarts, retracedShare),
	Cases: []*check.Case{
		caseReadsCopy, caseOtherName, caseWentBack, caseFewReread, caseOutOfRange, caseTruncated, caseRecreated,
		caseNoCommit, caseOwnCommit, caseSetByTool, caseSeek, caseImposed, signs.CaseSeconds, caseCommitBeyondEnd,
		caseCommitsGone, caseSideBySide, caseRareRetreats, caseUncommitted, caseNeverProcessed, caseRevoked,
		caseFewRestarts,
	},
	Find: findRecordsReread,
}

var (
	caseReadsCopy = &check.Case{
		Cause: "reads-copy", Role: check.RoleApart,
		When: check.Doc("The group reads a topic and its copy."),
	}
	caseOtherName = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The name of the copy does not contain that of the topic."),
	}
	caseWentBack = &check.Case{
		Role: check.RoleDelays,
		When: check.Doc("The group goes back behind its commit."),
	}
	caseFewReread = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("It reads fewer than %v records again, as when a commit crosses a rebalance.", signs.ManyReread),
	}
	caseCommitBeyondEnd = &check.Case{
		Cause: "offset-beyond-end",
		When:  check.Doc("Its offset was beyond the end of the log."),
	}
	caseCommitsGone = &check.Case{
		Cause: "offsets-deleted",
		When:  check.Doc("The commits that the traffic shows are gone."),
	}
	caseSideBySide = &check.Case{
		Cause: "shared-partition",
		When:  check.Doc("Two of its consumers read a partition side by side."),
	}
	caseRareRetreats = &check.Case{
		Severity: check.Notice,
		When: check.Doc("It goes back to its last commit fewer than %v times, or for less than %v of its records.",
			manyRestarts, retracedShare),
	}
	caseUncommitted = &check.Case{
		Cause: "ends-uncommitted", Role: check.RoleBorrows,
		When: check.Doc("A consumer ends or loses a partition without a commit."),
	}
	caseNeverProcessed = &check.Case{
		Kind: new(finding.Harm),
		When: check.Doc("The group is stuck at these records."),
	}
	caseRevoked = &check.Case{
		Cause: "no-commit-on-revoke",
		When:  check.Doc("The consumer was keeping up until a rebalance."),
	}
	caseFewRestarts = &check.Case{
		Severity: check.Notice,
		When: check.Doc("That repeats fewer than %v records. Or it happens fewer than %v times, unless the consumer has "+
			"crashed, or ended twice, before any commit.", signs.ManyReread, manyRestarts),
	}
)

func findRecordsReread(q *check.Pass) {
	for _, same := range signs.Readings.Of(q) {
		if !readSideBySide(q, same) { // otherwise each consumer seems to go back behind the commits of the other one
			wentBack(q, same)
		}
		endedUncommitted(q, same)
		retraced(q, same)
	}
	echoed := signs.DamagedReadings(slices.Concat(signs.Readings.Of(q)...), func(r *guarantees.Reading) guarantees.Damage {
		return r.Echoed
	})
	for _, all := range lists.GroupBy(echoed, echoOf) {
		readWithCopy(q, all)
	}
}

// echo is a group with two topics that have the same records. Either can deliver them first.
type echo struct {
	group       *model.Group
	short, long string
}

func echoOf(d signs.Damaged) echo {
	return newEcho(d.Reading.Group, d.Reading.EchoOf.Name, d.Log.Topic.Name)
}

func newEcho(g *model.Group, a, b string) echo {
	if cmp.Or(len(a)-len(b), strings.Compare(a, b)) > 0 {
		a, b = b, a
	}
	return echo{g, a, b}
}

// readWithCopy adds a group that gets most records of a topic from a second one too.
func readWithCopy(q *check.Pass, all []signs.Damaged) {
	e := echoOf(all[0])
	n := lists.Total(all, signs.Damaged.Size)
	v := check.Merged(all, func(d signs.Damaged) *model.Evidence { return &d.Evidence })
	isCopier := func(r *guarantees.Relay) bool {
		return e == newEcho(e.group, r.Input.Name, r.Output.Name)
	}
	copiers := lists.Where(signs.ApparentRelays.Of(q), isCopier)
	isOwn := strings.HasSuffix(e.long, "-repartition") || slices.ContainsFunc(copiers, func(r *guarantees.Relay) bool {
		return r.Group == e.group
	})
	if n < guarantees.LeastPassed || v.Span() < guarantees.SharedFor || isOwn {
		return
	}
	originals := lists.Where(signs.Uses.Of(q)[e.short].Readings, func(r *guarantees.Reading) bool { return r.Group == e.group })
	isWhole := signs.BoundShare.Reached(n, lists.Total(originals, func(r *guarantees.Reading) int64 { return r.Distinct }))
	isNamesake := strings.Contains(e.long, e.short) // otherwise, no pattern matches both by mistake
	if copiers == nil && (!isWhole || !isNamesake) {
		return // a topic for retries has some of the records
	}
	f := q.Report(v, all[0].Client, "%s {reads|read} %s and its copy %s: at least %s twice (duplicates)",
		words.GroupName(e.group), words.Quoted(e.short), words.Quoted(e.long), words.Count(n, "record")).In(e.group)
	f.Is(caseReadsCopy)
	f.Subject.Topic = e.long
	f.Say("It has got the same keys and values from both topics")
	if copiers != nil {
		f.Say("%s writes the records of %s to the other one",
			words.Capital(signs.ReaderName(copiers[0].Reader)), words.Quoted(copiers[0].Input.Name))
	}
	if !isNamesake {
		f.Is(caseOtherName)
	}
}

// wentBack adds the records that a group has got again after committing them.
func wentBack(q *check.Pass, same []*guarantees.Reading) {
	all := signs.DamagedReadings(same, func(r *guarantees.Reading) guarantees.Damage { return r.Reread })
	if len(all) == 0 {
		return
	}
	n, r := lists.Total(all, signs.Damaged.Size), all[0].Reading
	f := signs.Damage(q, all, "%s went back and read %s of %s again (duplicates)",
		signs.ReaderOf(r), words.Count(n, "record"), signs.DamagedPlaces(all))
	f.Is(caseWentBack)
	if n < signs.ManyReread {
		f.Is(caseFewReread).Toll.IsCertain = true
	}
	if r.MayBeNew {
		f.Retitle("%s went back and read %s of %s, which can be duplicates",
			signs.ReaderOf(r), words.Count(n, "record"), signs.DamagedPlaces(all))
		f.Is(caseCommitBeyondEnd)
		f.Say("Its commit was beyond the end of the log. If the log was truncated or created again, " +
			"these records are new, and earlier ones are lost")
		return
	}
	f.Say("The group had committed these offsets already, so it processes the records twice")
	if more := lists.Total(same, (*guarantees.Reading).RereadUncommitted); more > 0 {
		f.Say("It also got %s again that it had not committed. Those that it had processed are duplicates too",
			words.Count(more, "record"))
	}
	explainJumps(f, lists.Where(jumps(), func(j jump) bool { return j.reason == r.Rewound }), r, nil)
	if r.Rewound == guarantees.Sought {
		signs.BlameSeconds(f, r.Lookups.Time)
	}
	if r.Rewound == guarantees.OutOfRange {
		f.Is(caseCommitBeyondEnd) // retention only moves a group forward
	}
	if r.Rewound == guarantees.CommitLost {
		f.Is(caseCommitsGone) // the traffic has its commits
	}
}

// readSideBySide adds the records that two consumers of a group have both got, and reports whether there are any.
func readSideBySide(q *check.Pass, same []*guarantees.Reading) bool {
	all := signs.DamagedReadings(same, func(r *guarantees.Reading) guarantees.Damage { return r.Shared })
	all = lists.Where(all, func(d signs.Damaged) bool { return d.Span() >= guarantees.SharedFor })
	if len(all) == 0 {
		return false
	}
	r := all[0].Reading
	f := signs.Damage(q, all, "two consumers of %s both read %s: %s twice (duplicates)",
		signs.ReaderOf(r), signs.DamagedPlaces(all),
		words.Count(lists.Total(all, signs.Damaged.Size), "record"))
	f.Head("two consumers of %s read the same %s of %s", signs.ReaderOf(r), words.Count(f.Records, "record"), signs.DamagedPlaces(all))
	f.Is(caseSideBySide)
	f.Say("%s at %s fetches the same offsets as %s, and both have committed for the group",
		words.Capital(words.ClientName(r.Rival)), r.Rival.Host, words.ClientName(all[0].Client))
	return true
}

// retraced adds the records that a consumer has got again, because it keeps going back to its commit.
func retraced(q *check.Pass, same []*guarantees.Reading) {
	retreating := lists.Where(same, func(r *guarantees.Reading) bool { return r.Retreats > 0 })
	all := signs.DamagedReadings(retreating, func(r *guarantees.Reading) guarantees.Damage { return r.Retraced })
	n := lists.Total(all, signs.Damaged.Size)
	retreats := slices.Max(lists.Map(same, func(r *guarantees.Reading) int { return r.Retreats }))
	if n < signs.ManyReread {
		return
	}
	f := signs.Damage(q, all, "%s went back to its last commit and read %s of %s again (duplicates)",
		signs.ReaderOf(all[0].Reading), words.Count(n, "record"), signs.DamagedPlaces(all))
	f.Toll.Occasion = finding.RefusedCommit
	f.Say("It did so after %s, without a rebalance or a pause. Those that it had processed are processed twice",
		words.Count(retreats, "commit"))
	f.Remedy = "Find the seek in the application. Keep it if it repeats records that have failed: without it, " +
		"they would be skipped."
	delivered := lists.Total(all, func(d signs.Damaged) int64 { return d.Reading.Delivered })
	if retreats < manyRestarts || !retracedShare.Reached(n, delivered) {
		f.Is(caseRareRetreats)
		f.Say("A handler of errors does that in order to try a record again")
	}
}

// forgetsCommit reports whether a member has left processed records uncommitted in a rebalance. If its commits usually have all that it
// has received, it does not fetch ahead.
func forgetsCommit(d signs.Damaged) bool {
	c := &d.Reading.Commits
	return d.Reading.Revoked && c.Level > 0 && 2*c.Level >= c.All
}

// endedUncommitted adds the records that a group has got again, because a consumer ended before it committed them.
func endedUncommitted(q *check.Pass, same []*guarantees.Reading) {
	all := signs.DamagedReadings(same, func(r *guarantees.Reading) guarantees.Damage { return r.Uncommitted })
	if len(all) == 0 {
		return
	}
	n := lists.Total(all, signs.Damaged.Size)
	restarts := slices.Max(lists.Map(all, func(d signs.Damaged) int { return d.Reading.Restarts }))
	f := signs.Damage(q, all, "%s read %s of %s again (duplicates)",
		signs.ReaderOf(all[0].Reading), words.Count(n, "record"), signs.DamagedPlaces(all))
	f.Is(caseUncommitted).Toll.Occasion = finding.RefusedCommit
	f.Say("A consumer had received but not committed them when it ended or lost the partition, %s. "+
		"Those that it had processed are processed twice",
		words.Times(restarts))
	if stuckGroups.Of(q)[all[0].Reading.Group] {
		f.Is(caseNeverProcessed) // it may never get to process them
		if q.Book.HasProxy {
			f.Retitle("%s, or only a proxy before it, received %s of %s again",
				signs.ReaderOf(all[0].Reading), words.Count(n, "record"), signs.DamagedPlaces(all))
		}
	}
	if n >= signs.ManyReread && slices.ContainsFunc(all, forgetsCommit) {
		f.Is(caseRevoked)
		f.Say("It was keeping up, and gave up its partitions in a rebalance without a commit")
		return
	}
	hasCommitted := slices.ContainsFunc(same, func(r *guarantees.Reading) bool { return r.Commits.Offset.V >= 0 })
	// A cache is loaded at each start by design, but it neither crashes nor starts again and again.
	hasLostAll := !hasCommitted && (restarts > 1 || slices.ContainsFunc(all[0].Reading.Group.Former, signs.Died))
	if n < signs.ManyReread || restarts < manyRestarts && !hasLostAll {
		f.Is(caseFewRestarts)
	}
}

var stuckGroups = check.NewSign(func(q *check.Pass) map[*model.Group]bool {
	all := map[*model.Group]bool{}
	for _, same := range signs.ByReader(q, signs.IsStuck) {
		all[same[0].Group] = !signs.NeverCommits(same)
	}
	return all
})

package records

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	shortCommits               = 6
	shortShare   check.Percent = 60
	shortRest                  = time.Second
	longRest                   = 75 * time.Second // sinks commit once a minute
)

var CommitShort = &check.Rule{
	Name:     "commit-short",
	Title:    "Commits are one too low",
	Severity: check.Warning,
	Cause:    "commit-off-by-one",
	Needs:    check.Commits | check.Offsets,
	Doc: check.Doc("A group commits the offset of the last record that it has read, instead of the next offset. Of "+
		"at least %v commits, %v point to the last record that was received or to the last one of a batch, and none "+
		"points past all records. One of them stays for %v without a new record, or is the last one of its "+
		"consumer. It must not be a periodic commit that has just met a single new record. For doctor, a group "+
		"rests exactly one record before the end in that share of its partitions, and at the end in none.",
		shortCommits, shortShare, shortRest),
	Cases: []*check.Case{caseBriefRest},
	Find:  findCommitShort,

	IsCorrected: hasStoppedCommittingShort,
}

var caseBriefRest = &check.Case{
	Severity: check.Notice,
	When:     check.Doc("Doctor finds a last record that is less than %v old.", longRest),
}

const shortEffect = "After each restart or rebalance, it reads the last record of each partition again, " +
	"and its lag never falls below 1"

func findCommitShort(q *check.Pass) {
	restsBeforeEnds(q)
	for _, all := range signs.Readings.Of(q) {
		v := check.Merged(all, func(r *guarantees.Reading) *model.Evidence { return &r.Commits.Short })
		commits := lists.Total(all, func(r *guarantees.Reading) int64 { return r.Commits.All })
		if commits < shortCommits || !shortShare.Reached(v.Count, commits) {
			continue
		}
		if slices.ContainsFunc(all, func(r *guarantees.Reading) bool { return r.Commits.Level > 0 }) {
			continue // it can commit everything
		}
		if !slices.ContainsFunc(all, func(r *guarantees.Reading) bool {
			return r.RestedUntil(q.Now) >= shortRest || r.Commits.Resumed
		}) {
			continue // it may always be processing the last record
		}
		isOneByOne := lists.Total(all, func(r *guarantees.Reading) int64 { return r.Delivered }) < 2*commits
		if isOneByOne && commits-v.Count > int64(len(all)) {
			continue // it falls further behind at times, so it can be working on the record at its commit
		}
		if slices.ContainsFunc(all, func(r *guarantees.Reading) bool { return !r.IsComplete(signs.PeriodOf(v)) }) {
			continue // the capture can lack the records or the commits that would show that
		}
		all = lists.Where(all, func(r *guarantees.Reading) bool { return r.Commits.Short.Count > 0 })
		list := lists.Map(all, signs.ReadingPlace)
		f := q.Report(v, all[0].Client, "%s {commits|committed} offsets of %s that {are|were} one too low",
			signs.ReaderOf(all[0]), words.FewPlaces(list)).In(all[0].Group).Among(list)
		f.Say("%s of %s are the offset of the last record that it had received or of a batch, and not that offset plus 1",
			words.Number(v.Count), words.Count(commits, "commit"))
		f.Say(shortEffect)
	}
}

// restsBeforeEnds adds the groups that leave exactly one record in several partitions.
func restsBeforeEnds(q *check.Pass) {
	for _, all := range signs.ByReader(q, func(u *model.Cursor) bool { return u.Owner != nil && signs.HasOffset(u) }) {
		short := lists.Where(all, func(u *model.Cursor) bool {
			if signs.LagOf(u) != 1 || signs.HoldUp(q, u, true) != nil {
				return false
			}
			wait := signs.WaitOf(q, u) // only a Fetch shows that it is no marker
			if u.Flow != nil && u.Flow.HasMoved() && q.Now.Sub(u.Moved) < signs.WaitingNoticeTime {
				return false // it is at work, and the timestamp can be that of an event
			}
			return wait.Method == traffic.Fetched && wait.Duration >= signs.WaitingNoticeTime
		})
		if len(short) < 2 || !shortShare.Reached(int64(len(short)), int64(len(all))) || slices.ContainsFunc(all, isLevel) {
			continue // it can be working on that record, or can commit everything
		}
		u, wait := short[0], signs.WaitOf(q, short[0])
		f := signs.Reads(q, signs.Throughout(q), short, "%s seems to commit offsets of %s that are one too low",
			signs.Reader(u), signs.ReadPlaces(short))
		f.Say("In each, the committed offset is that of the last record, and not that offset plus 1. That of %s is %s old",
			u.Partition.Place, signs.WaitText(wait))
		f.Say(shortEffect)
		if wait.Duration < longRest {
			f.Is(caseBriefRest)
		}
	}
}

// isLevel reports whether a reader can commit the end of a partition.
func isLevel(u *model.Cursor) bool {
	wasLevel := u.Flow != nil && u.Flow.ReachesEnd()
	return wasLevel || signs.LagOf(u) == 0 && u.Committed.V > 0
}

// hasStoppedCommittingShort reports whether a group has reached an end, or has left the topic. While records arrive,
// nothing shows the mistake.
func hasStoppedCommittingShort(q *check.Pass, f *finding.Finding) bool {
	all := signs.Cursors(q, func(u *model.Cursor) bool {
		return u.Group != nil && u.Group.Name == f.Subject.Group && slices.Contains(f.Topics(), u.Partition.Topic)
	})
	return len(all) == 0 || len(all[0].Group.Members()) == 0 || slices.ContainsFunc(all, isLevel)
}

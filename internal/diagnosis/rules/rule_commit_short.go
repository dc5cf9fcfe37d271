package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	shortCommits         = 6
	shortShare   percent = 60
	shortRest            = time.Second
)

var commitShort = &rule{
	name:     "commit-short",
	title:    "Commits are one too low",
	severity: warning,
	cause:    "commit-off-by-one",
	needs:    traffic.Messages,
	doc: doc("Of at least %v commits of a group, %v are the offset of the last record that it has received, or of the last one in a batch, "+
		"and none is after all of them. One of them stays for %v without a new record, or is the last one of its consumer.",
		shortCommits, shortShare, shortRest),
	find: findCommitShort,
}

func findCommitShort(q *inquiry) {
	for _, all := range readings.of(q) {
		v := merged(all, func(r *audit.Reading) *model.Evidence { return &r.Commits.Short })
		commits := total(all, func(r *audit.Reading) int64 { return r.Commits.All })
		if commits < shortCommits || !shortShare.reached(v.Count, commits) {
			continue
		}
		if slices.ContainsFunc(all, func(r *audit.Reading) bool { return r.Commits.Level > 0 }) {
			continue // it can commit everything
		}
		if !slices.ContainsFunc(all, func(r *audit.Reading) bool { return r.RestedUntil(q.Now) >= shortRest || r.Commits.Resumed }) {
			continue // it may always be processing the last record
		}
		if slices.ContainsFunc(all, func(r *audit.Reading) bool { return !r.IsComplete(periodOf(v)) }) {
			continue // the capture can lack the records or the commits that would show that
		}
		all = where(all, func(r *audit.Reading) bool { return r.Commits.Short.Count > 0 })
		list := each(all, readingPlace)
		f := q.add(v, all[0].Client, "%s commits offsets of %s that are one too low", readerOf(all[0]), fewPlaces(list)).in(all[0].Group).among(list)
		f.say("%s of %s are the offset of the last record that it had received or of a batch, and not that offset plus 1",
			number(v.Count), count(commits, "commit"))
		f.say("After each restart or rebalance, it reads the last record of each partition again, and its lag never falls below 1")
	}
}

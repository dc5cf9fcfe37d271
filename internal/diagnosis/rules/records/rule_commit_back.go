package records

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	backCommits  = 2
	rivalCommits = 3
)

var CommitBack = &check.Rule{
	Name:     "commit-back",
	Title:    "A commit goes back",
	Severity: check.Warning,
	Cause:    "commit-goes-back",
	Needs:    check.Requests,
	OrNeeds:  check.Commits,
	Doc: check.Doc("A consumer commits a lower offset than the last one, although it has not gone back. "+
		"Or the coordinator reports a lower one, except by fewer than %v just after a rebalance.", signs.ManyReread),
	Cases: []*check.Case{caseStray, caseRivals, caseSetByTool, caseBackOnce, caseFarBack},
	Find:  findCommitBack,
}

var (
	caseStray = &check.Case{
		Cause: "commits-unowned",
		When:  check.Doc("Another consumer reads the partitions."),
	}
	caseRivals = &check.Case{
		Cause: "group-id-shared",
		When:  check.Doc("It happens %v times in a group without members.", rivalCommits),
	}
	caseFarBack = &check.Case{
		Severity: check.Warning,
		When:     check.Doc("The coordinator reports offsets that are lower by %v, and no history shows a late commit.", signs.ManyReread),
	}
	caseBackOnce = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("It happens fewer than %v times.", backCommits),
	}
)

func findCommitBack(q *check.Pass) {
	reportedBack(q)
	for _, same := range signs.Readings.Of(q) {
		all := lists.Where(same, func(r *audit.Reading) bool { return r.Commits.Back.Count > 0 })
		if len(all) == 0 {
			continue
		}
		v := check.Merged(all, func(r *audit.Reading) *model.Evidence { return &r.Commits.Back })
		list := lists.Map(all, signs.ReadingPlace)
		f := q.Report(v, all[0].Client, "the committed offset of %s {goes|went} back in %s",
			signs.ReaderOf(all[0]), words.FewPlaces(list)).In(all[0].Group).Among(list)
		f.Say("A commit overwrote a higher one %s. After a restart or a rebalance, the group reads the records between them again",
			words.HowOften(v))
		if stray := all[0].Commits.Stray; stray != nil {
			f.Is(caseStray)
			f.Say("%s commits offsets of partitions that another consumer reads", words.Capital(words.ClientName(stray)))
		}
		if v.Count < backCommits {
			f.Is(caseBackOnce)
		}
	}
}

// reportedBack adds the groups of which only the coordinator shows that their offsets have gone back.
func reportedBack(q *check.Pass) {
	isBack := func(_ *model.Cursor, x model.Leap) bool {
		isUsual := x.InHandover && x.From-x.To < signs.ManyReread
		return x.To < x.From && !isUsual
	}
	for _, l := range leapsOf(q, model.Recommitted, isBack) {
		how := "by " + words.Number(l.size)
		if l.isPolled { // the group can have gone on before the next poll
			how = "by at least " + words.Number(l.size)
		}
		if l.most > 1 { // the same offsets can be in each leap
			how = words.Count(l.most, "time")
		}
		f := l.report(q, "the %s of %s went back %s in %s",
			words.ProgressOf(l.cursors[0].Group).Offset, signs.Reader(l.cursors[0]), how, signs.ReadPlaces(l.cursors))
		switch {
		case l.areSet:
			f.Say("The group reads the records between them again")
		case l.most >= rivalCommits && lacksMembers(l.cursors[0].Group):
			f.Is(caseRivals)
			f.Say("The group has no members, so several programs that assign partitions themselves can use its id")
		case l.areLate:
			f.Say("The next commit undid that before any rebalance, so it was probably a late commit, which repeated nothing")
		default:
			f.Say("A reset or a seek repeats the records between them. A late commit does so after the next rebalance")
			if l.isPolled && l.most < backCommits { // polls miss the moment without members in which a tool resets offsets
				f.Remedy = "Find out whether someone has reset the offsets, or a consumer has gone back or committed late."
			}
		}
		if l.size >= signs.ManyReread && !l.areLate {
			f.Is(caseFarBack)
		} else if l.most < backCommits {
			f.Is(caseBackOnce)
		}
	}
}

// lacksMembers reports whether a group was described, and has never had a member.
func lacksMembers(g *model.Group) bool { return !g.Status.First.IsZero() && len(signs.Members(g)) == 0 }

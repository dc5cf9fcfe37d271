package lag

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
)

const (
	lagMultiple                 = 2   // of its first lag, with which a consumer falls behind
	remainingLag  check.Percent = 90  // of that lag, with which it does not catch up
	surge                       = 10  // times the lag of a group that kept up
	remainingPeak check.Percent = 33  // of the highest lag after that
	leastPolled                 = 100 // records of a lag that only a coordinator reports
)

var LagRemains = &check.Rule{
	Name:     "lag-remains",
	Title:    "A consumer does not catch up",
	Severity: check.Notice,
	Kind:     finding.Harm,
	Cause:    "lag-growing",
	Needs:    check.Requests,
	OrNeeds:  check.Commits | check.Backlogs,
	Role:     check.RoleRemainder,
	Doc: check.Doc("A consumer has read for %v, but %v of its initial lag remains, and its next record has waited "+
		"all that time. The lag is that at its commits, or else at its Fetch requests. At commits, that needs %v "+
		"times as much, and %v of the peak.",
		signs.WaitingNoticeTime, remainingLag, surge, remainingPeak),
	Cases: []*check.Case{
		caseWaitsForCommits, caseWaitsForLookups, caseFetchLimited, caseSpareMembers, caseMultiplied, caseOverrun,
	},
	Find: findLagRemains,
}

var (
	caseMultiplied = &check.Case{
		Severity: check.Warning,
		When: check.Doc("The lag at Fetch requests grows to %v times as much, and a record has waited %v.",
			lagMultiple, signs.WaitingWarningTime),
	}
	caseOverrun = &check.Case{
		Severity: check.Warning,
		When: check.Doc("The lag at commits surges to %v times as much, and %v of the peak remain.",
			surge, remainingPeak),
	}
)

// course is the first and the last progress of a cursor.
type course struct {
	first, last model.Sample
	age         time.Duration // of the next record, at the last one
	byCommits   bool
	peak        int64
	level       time.Time // the last commit that had kept up; zero if none had
	isLevel     bool      // that was its last one, and a tool has asked for it since
}

func courseOf(u *model.Cursor) (c course) {
	p := u.Partition
	if all := u.History(); len(all) > 1 {
		c = course{first: all[0], last: all[len(all)-1], byCommits: true, peak: signs.PeakLag(all)}
		for _, s := range all {
			if s.Lag() <= c.last.Lag()/surge {
				c.level, c.isLevel = s.At, s.Committed == c.last.Committed
			}
		}
	} else if !u.Began().At.IsZero() && u.Delivered.Known() {
		c = course{first: u.Began(), last: model.Sample{
			At: u.Delivered.At, Committed: u.Delivered.V, End: p.EndAt(u.Delivered.At),
		}}
	}
	c.age, _ = p.Age(c.last.Committed, c.last.At)
	return c
}

// isOverrun reports whether a group that kept up has long been working on a backlog, and is far from its end.
func (c course) isOverrun() bool {
	isOld := min(c.age, c.last.At.Sub(c.level)) >= signs.WaitingWarningTime
	return !c.level.IsZero() && isOld && remainingPeak.Reached(c.last.Lag(), c.peak)
}

func findLagRemains(q *check.Pass) {
	if signs.HasSeveralClusters(q) {
		return // the offsets of several clusters cannot be told apart
	}
	for _, all := range signs.ByReader(q, lists.With(q, staysBehind)) {
		courses, u := lists.Each(all, courseOf), all[0]
		before := lists.Total(courses, func(c course) int64 { return c.first.Lag() })
		now := lists.Total(courses, func(c course) int64 { return c.last.Lag() })
		age := slices.Max(lists.Each(courses, func(c course) time.Duration { return c.age }))
		v := check.SeenAt(model.Seen{At: courses[0].first.At}, u.Position.Seen, u.Committed.Seen)
		v.Count = 1
		f := signs.Reads(q, v, all, "%s does not catch up on %s (lag %s)",
			signs.Reader(u), signs.ReadPlaces(all), words.Number(now))
		f.Say("The lag went from %s to %s in %s, and the next record had waited at least %s",
			words.Number(before), words.Count(now, "record"), words.Duration(v.Span()), words.Duration(age))
		if _, method := u.RecordAge(q.Now); method != "" {
			f.Say("The first unread record of %s is %s old", u.Partition.Place, signs.LagTimeText(u, q.Now))
			sayWorkless(q, f, u.Group)
		}
		sayBound(q, f, u.Client)
		if !courses[0].byCommits && now >= lagMultiple*before && age >= signs.WaitingWarningTime {
			f.Is(caseMultiplied)
		}
		if c := slices.IndexFunc(courses, course.isOverrun); c >= 0 {
			f.Is(caseOverrun)
			f.First = courses[c].level
			f.Say("It had kept up until %s. New records wait behind the backlog", words.Clock(f.First))
		}
	}
}

// staysBehind reports whether the consumer of a cursor still reads, but not enough for its lag.
func staysBehind(q *check.Pass, u *model.Cursor) bool {
	c := courseOf(u)
	if c.last.Committed <= c.first.Committed || q.Now.Sub(c.last.At) >= signs.WaitingNoticeTime {
		return false // it has stopped
	}
	if c.isLevel {
		return false // the lag is only that between two commits
	}
	if u.Partition.Held.Count > 0 || c.last.Lag() <= signs.Markers {
		return false // it may have all that it can get
	}
	if q.Asked && !staysLevel(u, c) {
		return false // doctor sees all groups, including those that delay a few records or work off an old backlog
	}
	return min(c.last.At.Sub(c.first.At), c.age) >= signs.WaitingNoticeTime &&
		remainingLag.Reached(c.last.Lag(), c.first.Lag())
}

// staysLevel reports whether a group with a large lag reads hardly more than is written, although it was behind from the start.
func staysLevel(u *model.Cursor, c course) bool {
	read := u.ReadRate()
	isLevel := read > 0 && u.Partition.WriteRate()*100 >= read*float64(remainingLag)
	return isLevel && min(c.first.Lag(), c.last.Lag()) >= leastPolled
}

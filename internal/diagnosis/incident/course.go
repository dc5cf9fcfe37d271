package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// Conclude gives the findings of each incident its course, and puts those that are over into the past tense. It is the
// last step before the outputs.
func Conclude(q *check.Pass, all []finding.Finding) {
	for _, in := range finding.Split(all) {
		c := measuredCourse(in)
		c.Seen, c.HasMarkers = q.Now, hasMarkers(q, in)
		if in[0].Triage.State != finding.Over {
			setCourse(in, c)
			continue
		}
		c.End = cmp.Or(in[0].Period.End, lastSign(in))
		conclude(q, in, c)
	}
}

// Close concludes an incident that a watch no longer finds. Its findings have the course up to that.
func Close(q *check.Pass, in []finding.Finding, end time.Time) {
	c := in[0].Course
	c.End, c.Seen = end, q.Now
	for i := range in {
		in[i].Triage = overAt(in[i].Triage, end)
	}
	conclude(q, in, c)
}

func conclude(q *check.Pass, in []finding.Finding, c finding.Course) {
	c.EndedBy = endingOf(q, in, &c)
	// Only a history has the time of the end itself, and none has that of a broker.
	isOfPoll := in[0].Period.Start.IsZero() && c.EndedBy.At.Equal(c.End) || c.EndedBy.Kind == finding.BrokerReturned
	c.EndedBy.IsRough = q.Asked && isOfPoll
	setCourse(in, c)
	for i := range in {
		in[i].PutInPast()
	}
}

func setCourse(in []finding.Finding, c finding.Course) {
	for i := range in {
		in[i].Course = c
	}
}

// matters returns the findings that make the time of an incident. Notices do not prolong a fault.
func matters(in []finding.Finding) []finding.Finding {
	return lists.Where(in, func(f finding.Finding) bool { return f.Severity > finding.Notice || in[0].Severity == finding.Notice })
}

func lastSign(in []finding.Finding) (last time.Time) {
	for _, f := range matters(in) {
		last = model.Later(last, f.Last)
	}
	return last
}

// measuredCourse returns the onset, the peak and the loss of an incident.
func measuredCourse(in []finding.Finding) (c finding.Course) {
	if in[0].Kind == finding.Advice {
		return c // it is about configs
	}
	var peaks finding.Peaks
	for _, f := range matters(in) {
		peaks = peaks.With(f.Peaks)
		if f.Kind == finding.Damage {
			c.Lost += f.Records
		}
		if first := cmp.Or(f.Onset, f.Episode.Span.Start, f.First); c.Onset.IsZero() || !first.IsZero() && first.Before(c.Onset) {
			c.Onset, c.IsOlder = first, f.Course.IsOlder
		}
	}
	// The table of groups has the onset that the judge gives, and a history knows more.
	title := finding.Incidents(in)[0].Finding
	isItsState := func(f finding.Finding) bool { return f.IsState && f.Subject.Group == title.Subject.Group }
	if i := slices.IndexFunc(in, isItsState); i >= 0 && title.IsTimed && !title.IsState {
		title = in[i]
	}
	if !title.Onset.IsZero() {
		c.Onset, c.IsOlder = title.Onset, title.Course.IsOlder
	}
	c.Onset, c.Peak = cmp.Or(in[0].Period.Start, c.Onset), peaks.Total()
	return c
}

// hasMarkers reports whether a topic in the peaks of an incident is known to get transactions.
func hasMarkers(q *check.Pass, in []finding.Finding) bool {
	getsTransactions := func(p finding.FlowPeak) bool { return q.HasMarkers(p.Topic) }
	return slices.ContainsFunc(in, func(f finding.Finding) bool { return slices.ContainsFunc(f.Peaks, getsTransactions) })
}

// endingOf returns what has changed at the end of an incident, as far as the model shows that.
func endingOf(q *check.Pass, in []finding.Finding, c *finding.Course) (none finding.Ending) {
	head := &in[0]
	if head.Subject.Cluster != "" {
		return none // the model is that of the first cluster
	}
	if i := slices.IndexFunc(in[1:], func(f finding.Finding) bool { return f.IsRepair }); i >= 0 {
		return finding.Ending{Kind: finding.OffsetMoved, At: in[i+1].Last, Skipped: in[i+1].Records}
	}
	if slices.Contains(nodeOutages, head.Rule) {
		return returnOf(q, head, c.End)
	}
	if slices.Contains(pastHolds, head.Rule) && len(in) > 1 {
		if head.Period.Start.IsZero() { // rounds only show when it was last open
			return finding.Ending{Kind: finding.TransactionEnded, At: c.End}
		}
		return finding.Ending{Kind: finding.TransactionEnded, At: head.Last}
	}
	isOfFlow := slices.Contains(standstills, head.Rule) || slices.Contains(backlogs, head.Rule)
	if title := finding.Incidents(in)[0]; isOfFlow || title.NamesCause && title.IsState {
		return recoveryOf(q, &title.Finding, c)
	}
	return none // its cause has a remedy, which nothing shows to be needless
}

// returnOf returns the end of the last outage of a node in an incident.
func returnOf(q *check.Pass, f *finding.Finding, end time.Time) (none finding.Ending) {
	for _, o := range slices.Backward(signs.Downtimes.Of(q)) {
		if o.IsAt(f.Subject.Node) && !o.To.IsZero() && !o.From.After(end) {
			return finding.Ending{Kind: finding.BrokerReturned, At: o.To}
		}
	}
	return none
}

// moveOf returns the records that tools have let some flows skip during an incident.
func moveOf(all []*signs.Standing, c *finding.Course) finding.Ending {
	e := finding.Ending{Kind: finding.OffsetMoved}
	for _, s := range all {
		for _, u := range s.Cursors {
			for _, x := range u.Leaps {
				isDuring := x.At.After(c.Onset) && !x.At.After(c.End)
				if isDuring && x.IsSet && x.To > x.From {
					e.At, e.Skipped = model.Later(e.At, x.At), e.Skipped+x.To-x.From
				}
			}
		}
	}
	return e
}

// recoveryOf returns how the group of a finding has got going again.
func recoveryOf(q *check.Pass, f *finding.Finding, c *finding.Course) (none finding.Ending) {
	hasMoved := func(s *signs.Standing) bool {
		return slices.ContainsFunc(s.Cursors, func(u *model.Cursor) bool { return u.Flow.HasMoved() && u.Moved.After(c.Onset) })
	}
	if !slices.ContainsFunc(flowsOf(q, f), hasMoved) {
		return none // it was deleted, replaced or retired
	}
	if moved := moveOf(flowsOf(q, f), c); moved.Skipped > 0 {
		return moved
	}
	var joined time.Time
	for _, at := range q.Group(f.Subject.Group).Joins() {
		// An earlier member has not helped.
		if at.After(c.Onset) && !at.After(c.End.Add(recoveryTime)) && c.End.Sub(at) <= restartTime {
			joined = model.Later(joined, at)
		}
	}
	switch {
	case !joined.IsZero():
		return finding.Ending{Kind: finding.ConsumerJoined, At: joined}
	case slices.Contains(backlogs, f.Rule):
		return finding.Ending{Kind: finding.BacklogDrained, At: c.End}
	}
	return finding.Ending{Kind: finding.CommitsResumed, At: c.End}
}

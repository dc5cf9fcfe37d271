package truth

import (
	"cmp"
	"slices"
	"time"
)

// gradeOutage returns the statements about the beginning and the end of the downtime of a broker.
func (g *Grader) gradeOutage(l *line, look Look) (all Statements) {
	c := l.Course
	stated := Span{c.Onset, cmp.Or(c.End, look.Seen.To)}
	own := slices.DeleteFunc(slices.Clone(g.journal.Outages), func(o Outage) bool { return !slices.Contains(o.Node, l.Subject.Node) })
	if len(own) == 0 || c.Onset.IsZero() {
		return nil
	}
	share := func(o Outage) time.Duration { return stated.overlap(Span{o.Left.From, cmp.Or(o.Returned.To, never())}) }
	o := slices.MaxFunc(own, func(a, b Outage) int { return cmp.Compare(share(a), share(b)) })
	add := func(field string, said time.Time, b Bound, truth Span) {
		margin := g.resolution
		if b == Approximate {
			margin += look.Poll
		}
		holds := agreesInTime(said, b, truth.widened(margin))
		all = append(all, Statement{Kind: Downtime, Field: field, Bound: b, Said: clock(said), Truth: truth.String(), Verdict: verdictOf(holds)})
	}
	add("onset", c.Onset, c.onsetBound(), o.Left)
	if !c.End.IsZero() {
		add("end", c.End, Approximate.when(c.EndIsApproximate), cmp.Or(o.Returned, At(never())))
	}
	return all.about(l.Subject.Node, l.Rule)
}

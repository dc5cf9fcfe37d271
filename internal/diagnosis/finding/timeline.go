package finding

import (
	"fmt"
	"slices"
	"time"
)

// mostDated is the number of incidents in a timeline.
const mostDated = 30

// Dated is an incident in a timeline.
type Dated struct {
	*Incident
	Index int // the index in Overview.Incidents, or -1 if the incident is folded
}

// Timeline returns the errors, the warnings and the notices about events in the order of their starts. If there are
// too many, it keeps the most severe ones, and counts the others.
func (o *Overview) Timeline() (all []Dated, more int) {
	add := func(in *Incident, index int) {
		isEvent := in.Course.HasHistory() && !in.Triage.Folded
		switch {
		case in.Course.IsZero() || in.Lead().Kind == Advice:
		case in.Severity() == Notice && !isEvent && !in.Explains():
		case len(all) == mostDated:
			more++
		default:
			all = append(all, Dated{in, index})
		}
	}
	for index, in := range o.Incidents {
		add(in, index)
	}
	for _, in := range o.folded {
		add(in, -1)
	}
	slices.SortStableFunc(all, func(a, b Dated) int { return a.Course.Onset.Compare(b.Course.Onset.Time) })
	return all, more
}

// Times returns a text such as "12:00:03 to 12:04:10" or "12:00:03, ongoing".
func (in *Incident) Times(clock func(time.Time) string) string {
	c := &in.Course
	from := c.Onset.Bound.Moment(clock(c.Onset.Time))
	if c.End.IsZero() {
		return from + ", ongoing"
	}
	return from + " to " + c.End.Bound.Moment(clock(c.End.Time))
}

// timeline returns the arguments of list for the incidents with their times.
func (p *Printer) timeline(o *Overview) (all Incidents, more int, columns func(*Incident) string) {
	dated, more := o.Timeline()
	width := 0
	for _, in := range dated {
		all = append(all, in.Incident)
		width = max(width, len(in.Times(p.Clock)))
	}
	return all, more, func(in *Incident) string { return fmt.Sprintf("%-*s  %-7s  ", width, in.Times(p.Clock), in.Severity()) }
}

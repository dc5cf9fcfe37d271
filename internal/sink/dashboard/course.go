package dashboard

import (
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/chart"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// course is the incidents of a Ticket on one axis of time.
type course struct {
	Period string
	Ticks  []tick
	Bars   []bar
	More   int
}

// bar is the time of an incident. Its position and width are in percent.
type bar struct {
	Severity, Text, Times string
	Anchor                string // "" for an incident that is summarized
	At, Width             float64
}

func anchorOf(incident int) string { return "incident-" + strconv.Itoa(incident+1) }

// spanOf returns when an incident began, and when it ended or was last seen.
func (a artist) spanOf(in *finding.Incident) (from, to time.Time) {
	return in.Course.Onset.In(a.End.Location()), in.Course.Until().In(a.End.Location())
}

// courseOf returns the timeline of an overview, or nil if that is empty.
func (a artist) courseOf(o *finding.Overview) *course {
	const leastWidth = 0.8
	all, more := o.Timeline()
	if all == nil {
		return nil
	}
	axis := artist{Data: &chart.Data{Start: a.Start, End: a.End, Step: time.Millisecond}}
	if earliest, _ := a.spanOf(&all[0].Incident); earliest.Before(axis.Start) {
		axis.Start = earliest
	}
	c := &course{Period: period(axis.Start, axis.End), Ticks: axis.picture("", nil).Ticks, More: more}
	clock := func(t time.Time) string { return words.ClockBefore(t.In(a.End.Location()), a.End) }
	for _, in := range all {
		from, to := a.spanOf(&in.Incident)
		b := bar{Severity: in.Severity.String(), Text: in.Summary(), Times: in.Times(clock)}
		if in.Index >= 0 {
			b.Anchor = anchorOf(in.Index)
		}
		b.Width = max(percent(float64(to.Sub(from)), float64(axis.length())), leastWidth)
		b.At = min(axis.at(from), 100-b.Width)
		c.Bars = append(c.Bars, b)
	}
	return c
}

// Fact is a figure of an incident.
type Fact struct{ Label, Text string }

// factsOf returns when an incident was, and what it has cost. A value that is unknown is left out.
func (a artist) factsOf(in *finding.Incident) (all []Fact) {
	add := func(holds bool, label, text string) {
		if holds {
			all = append(all, Fact{label, text})
		}
	}
	from, to := a.spanOf(in)
	c := &in.Course
	add(!c.IsZero(), "From", words.ClockBefore(from, a.End))
	add(!c.IsZero() && !c.End.IsZero(), "To", words.ClockBefore(to, a.End))
	add(!c.IsZero() && c.End.IsZero(), "Ongoing at", words.ClockBefore(to, a.End))
	add(c.Length() >= time.Second, "Duration", words.Duration(c.Length()))
	add(c.Lost > 0, "Records affected", words.Number(c.Lost))
	add(c.Peak.Lag > 0, "Highest lag", words.Count(c.Peak.Lag, "record"))
	add(c.Peak.Wait >= time.Second, "Longest time lag", words.Duration(c.Peak.Wait))
	add(c.EndText() != "", "Ended by", c.EndText())
	return all
}

package dashboard

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/chart"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/prose"
)

// mostIllustrated is the number of incidents that get a picture on a live page.
const mostIllustrated = 10

// Illustrate adds the pictures of the incidents, from a report that keeps its history.
func (p *Problems) Illustrate(r *report.Report) { p.illustrate(artistOf(r), nil, mostIllustrated) }

func (p *Problems) illustrate(a artist, moments []report.Moment, most int) {
	shown, _ := first(p.Incidents, most)
	p.pictures = nil
	for i := range shown {
		picture := a.incident(&shown[i], moments)
		isSame := func(o *Picture) bool { return o != nil && picture != nil && o.Title == picture.Title }
		if slices.ContainsFunc(p.pictures, isSame) && shown[i].Period.Start.IsZero() { // past incidents have their own marks
			picture = nil
		}
		p.pictures = append(p.pictures, picture)
	}
}

// Picture returns that of the incident with an index, or nil.
func (p Problems) Picture(i int) *Picture {
	if i >= len(p.pictures) {
		return nil
	}
	return p.pictures[i]
}

// noticeable is the delay from which the time of a client can show something about an incident.
const noticeable = 50 * time.Millisecond

// incident returns the curves of what an incident harms, or else its client if that is slow, or nil.
func (a artist) incident(in *finding.Incident, moments []report.Moment) *Picture {
	a = a.around(in)
	marks, legend := a.marksOf(in, moments)
	var picture *Picture
	switch harmed := a.harmedBy(in); {
	case len(harmed) > 1:
		picture = a.flow(harmed, marks)
	case len(harmed) == 1:
		picture = a.partition(harmed[0], marks)
	default:
		i := slices.IndexFunc(a.Clients, func(c *chart.Client) bool {
			return c.Name == in.Subject.Client && allows(in.Subject.Host, c.Host) && chart.Sum(c.Steps).Delay() >= noticeable
		})
		if i < 0 {
			return nil
		}
		picture = a.client(a.Clients[i], marks)
	}
	for _, text := range legend {
		picture.add("unseen", "", text)
	}
	return picture
}

// around returns an artist for the time of an incident and some more, so that a brief one shows in a long history.
func (a artist) around(in *finding.Incident) artist {
	if in.Period.Start.IsZero() {
		return a
	}
	const leastSteps = 20
	from, to := a.spanOf(in)
	margin := max(to.Sub(from), leastSteps*a.Resolution())
	a.Data = a.Between(from.Add(-margin), to.Add(margin))
	return a
}

// harmedBy returns the partitions of the group and topic that an incident harms most. For an incident about some
// records or without a group, that is a single partition.
func (a artist) harmedBy(in *finding.Incident) []*chart.Partition {
	var worst *chart.Partition
	for _, p := range a.Partitions {
		if in.Kind >= finding.Harm && concerns(&in.Finding, p) && (worst == nil || p.Lag() > worst.Lag()) {
			worst = p
		}
	}
	if worst == nil {
		return nil
	}
	if in.Subject.Group == "" || len(in.Offsets) > 0 || !isMeasured(worst) {
		return []*chart.Partition{worst}
	}
	return slices.DeleteFunc(slices.Clone(a.Partitions), func(p *chart.Partition) bool {
		return p.Topic != worst.Topic || !concerns(&in.Finding, p) || !isMeasured(p)
	})
}

func isMeasured(p *chart.Partition) bool {
	return p.Lines[chart.Written].Last() != chart.Unknown && p.Lines[chart.Committed].Last() != chart.Unknown
}

// flow draws the records that were written to some partitions of a topic, and those that one group has committed.
func (a artist) flow(parts []*chart.Partition, marks []mark) *Picture {
	sum := chart.Total(parts)
	p, y := a.picture(fmt.Sprintf("%s of %s, read by group %q", prose.Count(len(parts), "partition"), sum.Topic, sum.Group), marks), offsetScale(sum, nil)
	p.Unit, p.Levels = "records", y.levels(number)
	p.add("behind", a.lag(sum, y), "lag, "+number(sum.Lag())+" at the end")
	p.add("written", a.line(&sum.Lines[chart.Written], y), "written")
	p.add("committed", a.line(&sum.Lines[chart.Committed], y), "committed")
	return p
}

// marksOf returns the marks for the start and the end of an incident and for the events that can belong to it,
// with a line of the legend for each event.
func (a artist) marksOf(in *finding.Incident, moments []report.Moment) (marks []mark, legend []string) {
	from, to := a.spanOf(in)
	if at := a.at(from); at >= markGap { // otherwise it can have begun before the data
		marks = append(marks, mark{At: at, Class: "finding", Label: "start", Text: words.Clock(from)})
	}
	isFree := func(at float64) bool {
		return !slices.ContainsFunc(marks, func(m mark) bool { return max(m.At-at, at-m.At) < 1.5*markGap })
	}
	if at := a.at(to); in.Triage.State == finding.Over && isFree(at) {
		marks = append(marks, mark{At: at, Class: "finding", Label: "end", Text: words.Clock(to)})
	}
	for _, m := range a.eventsNear(from, in.Subject.Group, moments) {
		event := mark{At: a.at(m.Time), Text: words.Clock(m.Time) + " " + m.Text}
		if isFree(event.At) { // otherwise its label would cover another one
			event.Label = strconv.Itoa(len(legend) + 1)
			event.Text = event.Label + ": " + event.Text
		}
		marks, legend = append(marks, event), append(legend, event.Text)
	}
	return marks, legend
}

// eventsNear returns the few events of nodes and of a group that are closest to a time, in their order.
func (a artist) eventsNear(t time.Time, group string, moments []report.Moment) []report.Moment {
	const most = 3
	related := lists.Where(moments, func(m report.Moment) bool {
		isOfGroup := group != "" && m.Group == group
		return (isOfGroup || m.Kind == "node") && !m.Time.Before(a.Start) && !m.Time.After(a.End)
	})
	slices.SortStableFunc(related, func(x, y report.Moment) int { return cmp.Compare(x.Time.Sub(t).Abs(), y.Time.Sub(t).Abs()) })
	related, _ = first(related, most)
	slices.SortStableFunc(related, func(x, y report.Moment) int { return x.Time.Compare(y.Time) })
	return related
}

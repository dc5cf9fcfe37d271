package sim

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/diagnosis/trail"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/sink/inventory"
	"github.com/kscope/kscope/internal/testkit/truth"
	"github.com/kscope/kscope/internal/traffic"
)

// watchInterval is the default of doctor.
const watchInterval = 15 * time.Second

// Audit has the statements about some flows with outages.
type Audit struct {
	Statements truth.Statements
	// Mistakes has a line for each false statement, and Undated one for each outage that is not Dated.
	Mistakes, Undated []string
	// Dated is the number of outages to which --since gives a true and exact beginning if it has the whole history.
	Dated int
}

// Audit compares what doctor says about some flows of a seed with their journals.
func (l *Lab) Audit(seed uint64, flows int) (a Audit, err error) {
	for number := range uint64(flows) {
		f := DrawInterrupted(seed, number).Run()
		x := &auditor{Audit: &a, lab: l, flow: f, grader: truth.NewGrader(f.Journal()), dice: newDice(seed, number, observerStream)}
		x.checkWhole()
		x.checkDuring()
		x.watch()
		x.trace()
		err = errors.Join(err, x.err)
	}
	return a, err
}

// auditor looks at one flow.
type auditor struct {
	*Audit
	dice
	lab    *Lab
	flow   *Flow
	grader *truth.Grader
	err    error
}

// add grades an output, and returns its statements.
func (x *auditor) add(name string, output []byte, look truth.Look) truth.Statements {
	all, err := x.grader.Grade(output, look)
	x.Statements, x.err = append(x.Statements, all...), errors.Join(x.err, err)
	for _, s := range all.With(truth.False) {
		x.Mistakes = append(x.Mistakes, fmt.Sprintf("flow %d (%s), %s: %s", x.flow.Number, x.flow.Protocol, name, s))
	}
	return all
}

func (x *auditor) check(c Check) truth.Statements {
	c.History = []*Flow{x.flow}
	r, err := x.lab.Check(c.History, c)
	var output bytes.Buffer
	x.err = errors.Join(x.err, err, finding.WriteJSON(&output, r.Incidents()), inventory.WriteLagJSON(&output, r.Groups()))
	name := fmt.Sprintf("check at %v", c.At.Round(time.Second))
	if c.Since {
		name += fmt.Sprintf(" since %v", c.From.Round(time.Second))
	}
	return x.add(name+c.Cut.String(), output.Bytes(), truth.Look{Seen: truth.At(Clock(c.At)), Poll: time.Second})
}

// String returns a clause for the name of an output.
func (c Cut) String() string {
	switch {
	case c.At == 0:
		return ""
	case c.IsCompaction:
		return fmt.Sprintf(", compacted until %v", c.At.Round(time.Second))
	}
	return fmt.Sprintf(", read from %v", c.At.Round(time.Second))
}

// checkWhole asks for the whole history after the last outage.
func (x *auditor) checkWhole() {
	f := x.flow
	all := x.check(Check{At: f.Length, Since: true})
	for _, o := range f.Outages {
		isItsBeginning := func(s truth.Statement) bool {
			during := truth.Span{From: Clock(o.From - f.Interval - tick), To: Clock(o.To)}
			return s.Kind == truth.Beginning && s.Verdict == truth.True && s.Bound == truth.Exact && during.Has(s.At)
		}
		if slices.ContainsFunc(all, isItsBeginning) {
			x.Dated++
		} else {
			x.Undated = append(x.Undated, fmt.Sprintf("flow %d (%s): no exact beginning for %+v", f.Number, f.Protocol, o))
		}
	}
}

// cutBefore returns a cut of the history, which is often within an outage.
func (x *auditor) cutBefore(at time.Duration) Cut {
	return Cut{x.instant(x.flow.Outages[0].From, at-checkTime).Truncate(tick), x.chance(0.5)}
}

// checkDuring checks within each outage, while it ends, and after it. Each time has a whole history and a part of it.
func (x *auditor) checkDuring() {
	f := x.flow
	for _, o := range f.Outages {
		resumed := o.To + f.Interval
		if o.Left < o.To {
			resumed += f.Startup
		}
		for _, at := range []time.Duration{x.instant(o.From+time.Minute, o.To), resumed + x.instant(0, checkTime), x.instant(o.To, f.Length)} {
			x.check(Check{At: at, Since: x.chance(0.5)})
			x.check(Check{At: at, Since: x.chance(0.5), Cut: x.cutBefore(at)})
		}
		// The time in question begins within the outage, and doctor reads the log from shortly before that.
		x.check(Check{At: f.Length, Since: true, From: x.instant(o.From, o.To), Cut: Cut{At: (o.From - time.Minute).Truncate(tick)}})
	}
}

// watch follows the flow from some time before its second outage on.
func (x *auditor) watch() {
	f := x.flow
	w := Watch{Span: Span{x.instant(time.Minute, f.Outages[1].From), f.Length}, Interval: watchInterval}
	if w.From > f.Outages[0].From+checkTime && x.chance(0.5) {
		w.Cut = x.cutBefore(w.From)
	}
	var output bytes.Buffer
	err := x.lab.Watch([]*Flow{f}, w, func(at time.Duration, r *report.Report) {
		changes, _ := r.Changes()
		x.err = errors.Join(x.err, finding.WriteChanges(&output, changes, Clock(at)))
	})
	x.err = errors.Join(x.err, err)
	x.add(fmt.Sprintf("watch from %v%v", w.From.Round(time.Second), w.Cut), output.Bytes(), truth.Look{Poll: w.Interval})
}

// trace follows the records around the end of each outage, and some others. The simulator lacks the events of share groups.
func (x *auditor) trace() {
	f, at := x.flow, x.instant(x.flow.Outages[0].To, x.flow.Length)
	if f.Protocol == group.Share {
		return
	}
	for _, cut := range []Cut{{}, x.cutBefore(at)} {
		var output []byte
		r := f.tracedReader(at, cut)
		for _, written := range []time.Duration{f.Outages[0].From + tick, f.Outages[0].To, f.Outages[1].From + tick, x.instant(0, at), at} {
			record := f.recordsAt(0, min(written, at)) - 1
			v := r.Decide(trail.Record{Place: group.Place{Topic: f.topic}, Offset: f.offsetOf(record), Timestamp: f.stampOf(0, record)})
			output = fmt.Appendf(output, `{"topic":%q,"partition":0,"offset":%d,"trail":[%s]}`+"\n", f.topic, f.offsetOf(record), v.AppendJSON(nil, Clock(at)))
		}
		x.add(fmt.Sprintf("trail at %v%v", at.Round(time.Second), cut), output, truth.Look{Seen: truth.At(Clock(at))})
	}
}

// tracedReader returns what a cluster has stored about the group in its first partition.
func (f *Flow) tracedReader(at time.Duration, cut Cut) *trail.Reader {
	g := history([]*Flow{f}, Span{0, at}, false, cut).Groups[0]
	r := &trail.Reader{Group: f.group, Offset: f.commitAt(f.tickAt(at), 0), Complete: g.Complete}
	if cut.At > 0 {
		r.Hidden = "its history is cut"
	}
	members := lists.Map(f.recordedMembers(f.rosterAt(at)), func(m traffic.RecordedMember) string { return m.ID })
	r.SetHistory(g, group.Place{Topic: f.topic}, members, millis(at))
	return r
}

// Write writes the mistakes, and a table with the statements of each kind.
func (a *Audit) Write(w io.Writer) error {
	table := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	for _, line := range slices.Concat(a.Mistakes, a.Undated) {
		fmt.Fprintln(table, line)
	}
	fmt.Fprintln(table, "statements\ttrue\tof these bounded\tfalse\tnot covered")
	for _, kind := range truth.Kinds() {
		all := lists.Where(a.Statements, func(s truth.Statement) bool { return s.Kind == kind })
		count := func(v truth.Verdict) int { return len(truth.Statements(all).With(v)) }
		bounded := lists.Where(all, func(s truth.Statement) bool { return s.Verdict == truth.True && s.Bound != truth.Exact })
		fmt.Fprintf(table, "  %s\t%d\t%d\t%d\t%d\n", kind, count(truth.True), len(bounded), count(truth.False), count(truth.NotCovered))
	}
	fmt.Fprintf(table, "\n%s.\nWith a whole history, %d of %d outages have their beginning within one commit interval.\n",
		a.Statements.Summary(), a.Dated, a.Dated+len(a.Undated))
	return table.Flush()
}

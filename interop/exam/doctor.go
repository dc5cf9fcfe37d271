package exam

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Look is a use of kscope doctor in a case.
type Look string

// The looks.
const (
	During Look = "doctor" // with its defaults, once the fault has had time to show
	After  Look = "since"  // with --since, when the capture has ended
)

// Doctor runs kscope doctor with some arguments, and keeps the result.
type Doctor func(c Case, look Look, args ...string)

const (
	// tolerance is the time lag that the manual allows a group which --group names. A user notices no shorter delay.
	tolerance = 15 * time.Second
	// lookDelay is the time from the onset to the first look. The first record that a fault delays can be written a
	// little after the onset, because a consumer finishes its poll and its commit, each of which can take a second.
	lookDelay = tolerance + 2*time.Second
)

// beginLook starts the first look beside the fault. The applications run until it has ended, also after the capture.
func (r *run) beginLook() {
	if r.site.Doctor == nil {
		return
	}
	r.looking.Go(func() {
		r.pause(lookDelay)
		r.look(During)
	})
}

// lookBack waits for the first look, and then asks for the history of the case.
func (r *run) lookBack(began time.Time) {
	r.looking.Wait()
	r.look(After, "--since", time.Since(began).Round(time.Second).String())
}

// look asks only about the group of the case, because other cases have their faults at the same time.
func (r *run) look(look Look, flags ...string) {
	if r.site.Doctor == nil || r.ctx.Err() != nil {
		return
	}
	var args []string
	for _, n := range slices.Backward(r.nodes) { // faults hit the first ones
		args = append(args, n.Addr)
	}
	args = append(args, "--group", r.Group, "--client-id", examiner)
	r.site.Doctor(r.Case, look, append(args, flags...)...)
}

// Checkup has the grades of both looks at a case.
type Checkup struct{ During, After Grade }

// GradeLooks judges the outputs of kscope doctor -o json. They need not count all damaged records.
func (s *Sheet) GradeLooks(during, after []byte) (c Checkup, err error) {
	truth := s.Truth()
	for class, n := range truth {
		truth[class] = Count{Most: n.Most}
	}
	c.During, err = s.gradeBy(truth, during)
	if err != nil {
		return c, err
	}
	c.After, err = s.gradeBy(truth, after)
	return c, err
}

// String returns indented lines with the verdicts and their reasons.
func (c Checkup) String() string {
	part := func(look Look, g Grade) string {
		head := fmt.Sprintf("  %-9s %s", look+":", g.Verdict)
		return strings.Join(append([]string{head}, g.Reasons...), reasonIndent)
	}
	return part(During, c.During) + "\n" + part(After, c.After)
}

// together returns the verdict for a user who has read both.
func (c Checkup) together() Verdict {
	for _, v := range []Verdict{FalseAlarm, Wrong, Right, Partly, Missed} {
		if c.During.Verdict == v || c.After.Verdict == v {
			return v
		}
	}
	return Quiet
}

// SummaryOfLooks returns a table with the verdicts for the faults that requests can show, and for healthy runs.
// Of the other faults, it only counts wrong results.
func SummaryOfLooks(all []Checkup) string {
	const form = "%-15s %6v %6v %6v %6v %6v %12v %15v\n"
	text := fmt.Sprintf(form, "from an address", Right, Partly, Missed, Wrong, Quiet, FalseAlarm, "others wrong")
	addRow := func(name string, verdict func(Checkup) Verdict) {
		n, others := map[Verdict]int{}, map[Verdict]int{}
		for _, c := range all {
			if f, _ := findFault(c.During.Fault); f.needsTraffic {
				others[verdict(c)]++
			} else {
				n[verdict(c)]++
			}
		}
		text += fmt.Sprintf(form, name, n[Right], n[Partly], n[Missed], n[Wrong], n[Quiet], n[FalseAlarm], others[Wrong])
	}
	addRow("doctor", func(c Checkup) Verdict { return c.During.Verdict })
	addRow("doctor --since", func(c Checkup) Verdict { return c.After.Verdict })
	addRow("both", Checkup.together)
	return text
}

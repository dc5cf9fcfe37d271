package finding

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/view"
)

// mostShort is the number of incidents of one rule in the short form. A line names the subjects of the others.
const mostShort = 5

// Urgent returns the incidents of the short form: the errors and warnings, and what can explain a complaint. Those of
// a history are in the order of their onsets. It also returns the notices that it leaves out.
func Urgent(all Incidents) (urgent, notices Incidents) {
	o := Unfolded(all)
	for _, in := range slices.Concat(o.Incidents, o.Advice) {
		if in.Severity() > Notice || in.Explains() {
			urgent = append(urgent, in)
		} else {
			notices = append(notices, in)
		}
	}
	isExplained := slices.ContainsFunc(urgent, func(in *Incident) bool { return in.Severity() > Notice && in.Explains() })
	if isExplained { // the notices would only hide that answer
		notices = append(lists.Where(urgent, func(in *Incident) bool { return in.Severity() == Notice }), notices...)
		urgent = lists.Where(urgent, func(in *Incident) bool { return in.Severity() > Notice })
	}
	if slices.ContainsFunc(urgent, func(in *Incident) bool { return in.Course.HasHistory() }) {
		slices.SortStableFunc(urgent, func(a, b *Incident) int { return a.Course.Onset.Compare(b.Course.Onset) })
	}
	return urgent, notices
}

// lastScreen is the number of lines that a small terminal still shows, besides a verdict and the commands that it wraps.
const lastScreen = 16

// mostLines is the room for the incidents of the short form. With a table and the verdict, that is three small screens.
const mostLines = 50

// Short writes incidents in their short form. If they are many, each gets less evidence. If the first one matters most,
// and has left the screen, its headline begins the last paragraph, which Short then reports.
func (p *Printer) Short(all Incidents) (hasReminder bool) {
	room := EvidenceLines
	for room > 1 && heightOf(func(trial *Printer) { trial.short(all, room) }) > mostLines {
		room--
	}
	start := p.lines
	p.short(all, room)
	if len(all) < 2 || p.lines-start <= lastScreen {
		return false
	}
	first, last := all[0], all[len(all)-1]
	hasReminder = first.Severity() > last.Severity() || first.Explains() && !last.Explains()
	if hasReminder {
		p.Lines(false, "Begin with the first "+first.Severity().String()+": "+first.Summary()+".")
	}
	return hasReminder
}

// heightOf returns the number of lines that a function writes on a small terminal.
func heightOf(write func(*Printer)) int {
	trial := NewPrinter(io.Discard, view.Options{Width: ShortWidth})
	write(trial)
	return trial.lines
}

func (p *Printer) short(all Incidents, room int) {
	shown, hidden := map[string]int{}, []*telling(nil)
	var before []Line
	for i := range all {
		in := all[i].told()
		shown[in.lead.Rule]++
		if shown[in.lead.Rule] > mostShort {
			hidden = append(hidden, in)
			continue
		}
		b := in.shortIn(room, true)
		before = b.shareFix(before)
		p.Block(b)
	}
	for _, same := range lists.GroupBy(hidden, func(in *telling) string { return in.lead.Rule }) {
		title := prose.Number(len(same)) + " more like that"
		if names := lists.Each(same, func(in *telling) string { return in.lead.name() }); !slices.Contains(names, "") {
			title += ": " + prose.Some(names)
		}
		p.Block(Block{Severity: same[0].Severity().String(), Title: title, Rule: same[0].lead.Rule})
	}
}

// NoticesText returns a phrase with the number of some notices and their first rules, or "" if there are none.
func NoticesText(notices Incidents) string {
	if len(notices) == 0 {
		return ""
	}
	return prose.Count(len(notices), "notice") + " (" + prose.Some(lists.Each(notices, func(in *Incident) string { return in.Lead().Rule })) + ")"
}

// Item writes the line for an event of a watch. It is not wrapped, so that logs have one line for each event.
func (p *Printer) Item(at time.Time, item Item) {
	in := item.Incident.told()
	t := in.title()
	word, tone, text := in.Severity().String(), toneOf(in.Severity().String()), t.text
	if t.below != nil {
		text += "; " + t.below.headline()
	}
	switch facts := in.facts(true); {
	case item.Event == Ends:
		word, tone, text = "over", view.Good, withClause(text, "; ", in.Course.EndText())
	case len(facts) > 0 && in.lead.NamesCause:
		text += ": " + facts[0]
	}
	p.out.WriteString(at.Format(time.DateTime) + "  " + p.paintSeverity(tone, fmt.Sprintf("%-7s", word)) + "  " +
		inert(text) + "  " + p.options.Paint(view.Aside, "["+t.of.Rule+"]") + "\n")
}

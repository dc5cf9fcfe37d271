package lagtable

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/sink/inventory"
	"github.com/kscope/kscope/internal/sink/sheet"
	"github.com/kscope/kscope/internal/term"
	"github.com/kscope/kscope/internal/traffic"
)

// mostGroups is the number of groups in the table of all.
const mostGroups = 20

// Table is a sink that prints the lag after the first round.
type Table struct {
	Report   *report.Report
	Out      *term.Screen
	Note     func(format string, args ...any)
	Detailed bool // show all groups, and each partition

	hasNoted bool    // that groups are left out
	printed  *string // what the table was about, without the ages; nil before the first round
}

// Needs implements traffic.Sink.
func (*Table) Needs() traffic.Need { return traffic.Visits }

// Add implements traffic.Sink.
func (*Table) Add(*traffic.Event) error { return nil }

// Close implements traffic.Sink.
func (*Table) Close(*traffic.Summary) error { return nil }

// Round implements traffic.RoundSink.
func (t *Table) Round(*traffic.Round, *traffic.Summary) error {
	if t.printed != nil {
		return nil
	}
	groups := t.groups()
	t.printed = new(stateOf(groups))
	return t.print(groups, "", "\n")
}

// AppendIfChanged prints the table again, unless only the ages would differ.
func (t *Table) AppendIfChanged() error {
	groups := t.groups()
	if t.printed != nil && *t.printed == stateOf(groups) {
		return nil
	}
	return t.print(groups, "\n", "")
}

func (t *Table) groups() []*inventory.Group {
	return lists.Where(inventory.GroupsOf(t.Report, t.Report.Findings()), func(g *inventory.Group) bool {
		return t.Detailed || len(g.Partitions) > 0 || g.Protocol == model.ConnectType
	})
}

// stateOf returns a text that changes with the groups, but not with their order.
func stateOf(groups []*inventory.Group) string {
	offset := func(n *int64) int64 { return *cmp.Or(n, new(int64(-1))) }
	all := lists.Each(groups, func(g *inventory.Group) string {
		var text strings.Builder
		fmt.Fprintln(&text, g.Name, g.State, len(g.Members), g.Status.Text, g.Severity())
		for _, p := range g.Partitions {
			fmt.Fprintln(&text, p.Topic, p.Partition, offset(p.Committed), offset(p.End), p.Status.Text, p.Owner.ID, p.Seconds != nil)
		}
		return text.String()
	})
	slices.Sort(all)
	return strings.Join(all, "")
}

// print prints the first groups, or all of them with their partitions, between two texts.
func (t *Table) print(groups []*inventory.Group, before, after string) error {
	if len(groups) == 0 {
		return nil
	}
	shown := groups
	if !t.Detailed {
		shown = groups[:min(len(groups), mostGroups)]
	}
	fmt.Fprint(t.Out, before)
	err := write(t.Out, sheet.OfCheck(shown, t.Detailed))
	fmt.Fprint(t.Out, after)
	if more := len(groups) - len(shown); more > 0 && !t.hasNoted {
		t.hasNoted = true
		t.Note("%s left out; --group shows any group, and kscope describe lists them all", prose.CountOf(more, "more group is", "more groups are"))
	}
	return err
}

// write writes the tables of a sheet with its notes.
func write(out *term.Screen, s *sheet.Sheet) error {
	err := s.Write(out, out.Width(), sheet.Painter(out.Colors))
	for _, note := range report.Sentences(s.Notes) {
		fmt.Fprintln(out, prose.Wrap(note, cmp.Or(out.Width(), len(note))))
	}
	return err
}

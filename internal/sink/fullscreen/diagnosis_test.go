package fullscreen

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/sink/inventory"
	"github.com/kscope/kscope/internal/term"
	"github.com/kscope/kscope/view"
)

func render(write func(*term.Screen, *finding.Printer) error) string {
	var text strings.Builder
	screen := &term.Screen{File: os.Stdout, Text: &text}
	if err := write(screen, finding.NewPrinter(screen, view.Options{})); err != nil {
		return err.Error()
	}
	return text.String()
}

func TestGroupsMarkOldValues(t *testing.T) {
	lag := inventory.LagSum{Records: new(int64(7))}
	groups := []*inventory.Group{{LagSum: lag}, {LagSum: lag, OldSince: time.Date(2026, 1, 2, 9, 12, 13, 0, time.UTC)}}
	items := &groupItems{Diagnosis: &Diagnosis{render: render, groups: groups}}
	for i, want := range []bool{false, true} {
		line, detail := items.Line(i, 80), items.Detail(i, "")
		if strings.Contains(line, "7 (old)") != want || strings.Contains(detail, "Old values from 09:12:13") != want {
			t.Errorf("group %d: got %q and %q", i, line, detail)
		}
	}
}

func TestStalledAt(t *testing.T) {
	d := Diagnosis{groups: []*inventory.Group{{Name: "g", Partitions: []inventory.Progress{
		{Topic: "t", Committed: new(int64(5))},
		{Topic: "t", Partition: 1, Committed: new(int64(20)), LagSum: inventory.LagSum{Trend: "stalled"}},
	}}}}
	for group, want := range map[string]string{"g": `topic == "t" && (partition == 1 && offset >= 20 && offset <= 20)`, "other": ""} {
		if got := d.stalledAt(finding.Subject{Group: group}); got != want {
			t.Errorf("%s: got %s", group, got)
		}
	}
}

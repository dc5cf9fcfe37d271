package survey_test

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/chart"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/ui/inventory"
	"github.com/kscope/kscope/internal/ui/sheet"
)

// TestViewsOfALargeCluster compares the views of a brief cluster with those of a whole copy.
func TestViewsOfALargeCluster(t *testing.T) {
	testsize.Computes(t)
	testsize.Further(t) // a variant of TestFaultsInALargeCluster
	c, r, now := newLargeCluster(t), report.New(codec, "4.4"), 0
	s := watching(c.addrs[1].String())
	s.FetchLimit, r.Window = 0, time.Minute
	page, once := &inventory.Recorder{Report: r, Judges: true}, &inventory.Recorder{Report: r, Judges: true, IsOnce: true}
	unseen := &inventory.Recorder{Report: r, Judges: true} // nobody looks at it before the end
	open := sheet.Ref{Kind: sheet.Group, Name: "group-3"}
	err := c.runWith(s, 12, func(int) {
		page.With(page.Current(), open.Focus())
		now += 15
		c.change(func() { c.advance("group-1") })
	}, &clock{Report: r, round: func() int { return now }, now: time.Now().Add(time.Hour)}, page, once, unseen)
	if err != nil {
		t.Fatal(err)
	}
	brief, whole := page.Current(), once.Current()
	expect(t, fmt.Sprint(len(brief.Group("group-1").Partitions), len(brief.Group("group-2").Partitions), len(brief.Topic("topic-2").Partitions)), "100 0 0")
	if late := unseen.Current(); !reflect.DeepEqual(late, brief) || len(late.Group("group-2").History) < 12 {
		t.Error("a cluster that was only copied at the end differs from one that was copied in each round")
	}
	for _, ref := range []sheet.Ref{
		{}, {Kind: sheet.Group}, {Kind: sheet.Topic}, {Kind: sheet.Broker}, open, {Kind: sheet.Group, Name: "group-1"},
		{Kind: sheet.Group, Name: "group-2"}, {Kind: sheet.Topic, Name: "topic-2"}, {Kind: sheet.Broker, Name: "1"},
	} {
		shown := page.With(brief, ref.Focus())
		if got, want := textsOf(sheet.Shown(shown, ref)), textsOf(sheet.Shown(whole, ref)); !slices.Equal(got, want) {
			t.Errorf("%v:\ngot  %q\nwant %q", ref, got, want)
		}
		if shown != page.With(brief, ref.Focus()) {
			t.Errorf("%v was copied twice", ref)
		}
		limited := sheet.Shown(shown, ref)
		limited.Limit(8)
		first := sheet.First(shown, ref, 8)
		if got, want := keysOf(first), keysOf(limited); got != want {
			t.Errorf("the first rows of %v:\ngot  %s\nwant %s", ref, got, want)
		}
	}
}

// textsOf returns the facts and the sorted rows of a sheet, without what needs the history of several rounds.
func textsOf(s *sheet.Sheet) (all []string) {
	needsRounds := func(title string) bool { return title == "History" || title == "Records/s" }
	for _, f := range s.Facts {
		if !needsRounds(f.Label) {
			all = append(all, f.Label+"="+f.Text)
		}
	}
	for _, table := range s.Tables {
		for _, row := range table.Rows {
			line := fmt.Sprint(table.Title, row.Records)
			for i, cell := range row.Cells {
				if !needsRounds(table.Columns[i].Title) {
					line += "|" + cell.Text
				}
			}
			all = append(all, line)
		}
	}
	slices.Sort(all)
	return all
}

// keysOf returns the facts of a sheet, and the keys of its rows in their order.
func keysOf(s *sheet.Sheet) string {
	text, _ := json.Marshal(s.Facts)
	for _, table := range s.Tables {
		text = fmt.Append(text, " ", table.Title, table.More)
		for _, row := range table.Rows {
			text = fmt.Append(text, " ", row.Key)
		}
	}
	return string(text)
}

// TestFiguresOfALargeCluster checks the sums of a page, although polls ask for few start offsets, and charts have room for few groups.
func TestFiguresOfALargeCluster(t *testing.T) {
	testsize.Computes(t)
	testsize.Further(t) // a variant of TestFaultsInALargeCluster
	c, r, now := newLargeCluster(t), report.New(codec, "4.4"), 0
	s := watching(c.addrs[1].String())
	s.FetchLimit, r.Window = 0, time.Minute
	r.KeepChart(0)
	page := &inventory.Recorder{Report: r, Judges: true}
	const stopped = "group-9" // its topic has the last name, so it has no chart at first
	const healthy, faulty, interval = 4, 10, 15
	err := c.runWith(s, healthy+faulty, func(round int) {
		now += interval
		if round < healthy {
			c.change(func() { c.advance() })
		} else {
			c.change(func() { c.advance(stopped) })
		}
	}, &clock{Report: r, round: func() int { return now }, now: time.Now().Add(time.Hour)}, page)
	if err != nil {
		t.Fatal(err)
	}

	cluster := page.Current()
	for _, topic := range cluster.Topics {
		if !topic.Internal && topic.Records == nil {
			t.Errorf("%s has no number of offsets", topic.Name)
		}
	}
	facts := sheet.Shown(cluster, sheet.Ref{}).Facts
	rate := facts[slices.IndexFunc(facts, func(f sheet.Fact) bool { return f.Label == "Records/s" })]
	if want := largeGroups * largePartitions * 50.0 / interval; math.Abs(rate.Number-want) > want/100 || strings.Contains(rate.Text, "at least") {
		t.Errorf("got %s records a second, want %v", rate.Text, want)
	}

	charted := lists.IndexBy(r.Chart().Partitions, func(p *chart.Partition) string { return p.Group })
	if charted[stopped] == nil {
		t.Errorf("the chart lacks %s, whose status is %v", stopped, cluster.Group(stopped).Status)
	}
	for name, parts := range charted {
		lines := chart.Total(parts).Lines
		isLevel := slices.Equal(lines[chart.Written].Offsets, lines[chart.Committed].Offsets)
		if len(parts) != largePartitions || isLevel == (name == stopped) {
			t.Errorf("%s has %d partitions, with the lines %v", name, len(parts), lines)
		}
	}
}

// TestOfflinePartitionDoesNotLowerTheChartOfItsGroup has a commit beyond the last end that a poll has seen.
func TestOfflinePartitionDoesNotLowerTheChartOfItsGroup(t *testing.T) {
	const lag, rounds = 20, 4
	c, r, now := newCluster(t, ""), report.New(codec, "4.4"), 0
	offline, behind, offsets := c.topics["orders"][0], c.topics["orders"][1], c.groups["billing"].offsets
	c.change(func() { offsets[0], offsets[1] = offline.end, behind.end-lag })
	s := watching(c.addrs[1].String())
	s.FetchLimit = 0
	r.KeepChart(0)
	err := c.runWith(s, rounds, func(int) {
		now += 15
		c.change(func() {
			offline.leader = -1
			offsets[0] = offline.end + 5
		})
	}, &clock{Report: r, round: func() int { return now }, now: time.Now().Add(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	parts := lists.Where(r.Chart().Partitions, func(p *chart.Partition) bool { return p.Group == "billing" })
	if got := chart.Total(parts).Lag(); len(parts) != 2 || got != lag {
		t.Errorf("%d partitions have a lag of %d, want %d", len(parts), got, lag)
	}
}

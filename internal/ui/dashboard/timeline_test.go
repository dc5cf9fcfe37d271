package dashboard_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/ui/dashboard"
)

// skipping is a group that skips records, next to a partition without a consumer.
func skipping(t *testing.T) *report.Report {
	t.Helper()
	report := report.New(codec, "4.4")
	report.KeepChart(0)
	feed.Packets(t, codec, scene.Record(t, codec, `
		client app id=<b>app
		shop produce audit/0 took=200ms
		shop produce orders/0 n=10
		shop produce orders/0 n=20
		shop produce orders/0 n=70
		app join billing assigned=orders/0
		wait 5s
		app fetch orders/0 n=10
		wait 5s
		app fetch orders/0=30 n=10
		app commit orders/0=40`).Packets, report)
	return report
}

func TestTimeline(t *testing.T) {
	report := skipping(t)
	for focus, want := range map[dashboard.Focus]string{
		{}:                                `orders/0, read by group "billing"|audit/0|Client "<b>app" at 10.0.0.5|Client "shop" at 10.0.0.5|`,
		{Topic: "audit"}:                  `audit/0|Client "shop" at 10.0.0.5|`,
		{Client: "<b>app"}:                `orders/0, read by group "billing"|Client "<b>app" at 10.0.0.5|`,
		{Topic: "orders", Partition: "1"}: "",
	} {
		got, line := "", dashboard.TimelineOf(report, focus)
		for _, p := range append(line.Partitions, line.Clients...) {
			got += p.Title + "|"
		}
		if got != want {
			t.Errorf("%+v: got %s, want %s", focus, got, want)
		}
	}
	// The axis goes from 100 at the top to 0. The group gets offset 10 at half of the time.
	orders := dashboard.TimelineOf(report, dashboard.Focus{Group: "billing"}).Partitions[0]
	if got := fmt.Sprint(orders.Paths); !strings.Contains(got, " 90H100V70H") || !strings.Contains(got, "delivered M50.") {
		t.Errorf("the paths lack the gap or the delivery: %s", got)
	}
}

func TestTicketHasPictures(t *testing.T) {
	var b strings.Builder
	if err := (&dashboard.Ticket{Source: "trace.pcap"}).Write(&b, skipping(t)); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		`class="gap">skipped: orders/0, offsets 10 to 29`: 2, // next to the finding, and in the timeline
		">committed up to 40<":                            2,
		">committed: not seen<":                           1,
		", 12:00:00 to 12:00:10 ":                         1,
		">Time lag<":                                      2, // of the groups, and of the partitions
		"<b>app":                                          0,
		"NaN":                                             0,
		"ZgotmplZ":                                        0,
	} {
		if got := strings.Count(b.String(), text); got != want {
			t.Errorf("%s occurs %d times, want %d", text, got, want)
		}
	}
}

func TestTicketBeginsWithTimelineAndOpenWarnings(t *testing.T) {
	r := report.New(codec, "4.4")
	r.KeepChart(0)
	feed.Packets(t, codec, scene.Record(t, codec, `
		app join billing assigned=orders/0,1
		app commit orders/0=0 orders/1=0
		repeat 60 every 3s
			shop produce orders/0 n=2
			shop produce orders/1 n=3
			app heartbeat
		end`).Packets, r)
	var b strings.Builder
	if err := (&dashboard.Ticket{Source: "prod"}).Write(&b, r); err != nil {
		t.Fatal(err)
	}
	rest := b.String()
	for _, text := range []string{
		"<h1>prod</h1>", "1 warning needs attention", `<a href="#incident-1">billing is stuck`, ", ongoing</time>",
		`<article id="incident-1"`, " open>", "<small>Highest lag</small> <b>300 records</b>", "<dt>Fix</dt>",
		"<summary>All evidence and steps</summary>", "<dt>Why</dt>",
		"2 partitions of orders, read by group &#34;billing&#34;", `<h2 id="groups">`, `<h2 id="checked">`,
	} {
		var ok bool
		if _, rest, ok = strings.Cut(rest, text); !ok {
			t.Fatalf("%s is missing, or in another order:\n%s", text, b.String()[strings.Index(b.String(), "<body>"):])
		}
	}
}

func TestEventsOfSeveralDaysHaveDates(t *testing.T) {
	long := report.New(codec, "4.4")
	long.KeepChart(0)
	feed.Packets(t, codec, scene.Record(t, codec, `
		app join billing assigned=orders/0
		wait 25h
		shop produce orders/0`).Packets, long)
	for r, hasDates := range map[*report.Report]bool{long: true, skipping(t): false} {
		if e := dashboard.TimelineOf(r, dashboard.Focus{}).Events[0]; (e.Day != "") != hasDates {
			t.Errorf("%s has the day %q", e.Text, e.Day)
		}
	}
}

func TestSumOfAGroupSaysWhatItLacks(t *testing.T) {
	for last, want := range map[int]string{
		999:  `1,000 partitions of orders, read by group "billing"`,
		1099: `1,000 partitions of orders, read by group "billing", without 100 other partitions`,
	} {
		r := report.New(codec, "4.4")
		r.KeepChart(0)
		feed.Packets(t, codec, scene.Record(t, codec, strings.ReplaceAll(`
			app join billing assigned=orders/ALL
			app fetch orders/ALL n=10
			app commit orders/ALL=5
			wait 5s
			app commit orders/ALL=8`, "ALL", fmt.Sprint("0-", last))).Packets, r)
		groups := dashboard.TimelineOf(r, dashboard.Focus{}).Groups
		if len(groups) != 1 {
			t.Fatalf("got %d pictures of groups", len(groups))
		}
		if groups[0].Title != want {
			t.Errorf("got %q, want %q", groups[0].Title, want)
		}
	}
}

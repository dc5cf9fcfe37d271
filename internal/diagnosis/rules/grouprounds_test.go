package rules_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	scenes "github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// eachRoundsCase plays the scenes in testdata/groups as the traffic of doctor. A file has the name of its rule. The
// title of a scene can end with JSON for the type given.
func eachRoundsCase(t *testing.T, do func(*testing.T, *played)) {
	names, err := filepath.Glob("testdata/groups/*.txt")
	if err != nil || len(names) == 0 {
		t.Fatalf("no scenes: %v", err)
	}
	settings := regexp.MustCompile(`\{".*\}`)
	for _, name := range names {
		for _, c := range casesIn(t, name) {
			t.Run(filepath.Base(c.Place), func(t *testing.T) {
				r := newReport()
				playTo(t, c, asking(r, settings.FindAllString(c.Title, 1)...))
				do(t, &played{Case: c, rule: strings.TrimSuffix(filepath.Base(name), ".txt"), found: r.Incidents().Rows()})
				if err := r.Err(); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

func TestGroupsInRounds(t *testing.T) {
	eachRoundsCase(t, func(t *testing.T, p *played) {
		noteCases(t, p.found)
		phrases.addCase(p)
		if problems := p.Check(p.rule, p.found, false); problems != nil {
			t.Errorf("%s\n%s\n%s", p.Title, strings.Join(problems, "\n"), scenes.Format(p.found))
		}
	})
}

func TestStalledGroupBeginsWithItsRecord(t *testing.T) {
	r := newReport()
	playTo(t, casesIn(t, "testdata/groups/stalled.txt")[0], asking(r, `{"Backlog":{"Method":"fetch"}}`))
	if got := r.Incidents().Rows()[0].First; !got.Equal(state.At(0)) {
		t.Errorf("the first sign is at %v, want %v", got, state.At(0))
	}
	if g := r.Groups()[0]; g.Name != "billing" || g.Partitions[0].OwnerHost != "10.0.0.5" {
		t.Errorf("the first group is %+v", g)
	}
}

func TestTrendAtAnOddRecord(t *testing.T) {
	const sample = `"Sample":{"Offset":7,"Size":100,"Median":10,"Formats":[{"Kind":8,"Count":50,"Next":7}]}`
	const rounds = `partition orders/0
repeat 15 every 2s
  tool call ListGroups@4
  tool members app=orders/0
  tool committed orders/0=7
  tool offsets orders/0=100
end`
	for backlog, want := range map[string]string{`"Method":"fetch",` + sample: "stalled", `"Method":"fetch"`: ""} {
		r := newReport()
		feed.Packets(t, codec, state.Play(t, codec, rounds), asking(r, `{"Backlog":{`+backlog+`}}`))
		if got := r.Groups()[0].Partitions[0].Trend; got != want {
			t.Errorf("%s: got %q, want %q", backlog, got, want)
		}
	}
}

func TestWaitBeginsWithTheRecordAfterAMarker(t *testing.T) {
	const rounds = `partition orders/0
repeat 10 every 2s as i
  tool call ListGroups@4
  tool members app=orders/0
  tool committed orders/0=7
  tool offsets orders/0={{i < 2 ? 7 : (i < 8 ? 8 : 10)}}
end`
	r := newReport()
	feed.Packets(t, codec, state.Play(t, codec, rounds), asking(r, `{"Backlog":{"Method":"fetch","First":8,"Records":1,"Read":10}}`))
	if wait := r.Groups()[0].Flows[0].Wait; wait > 5*time.Second {
		t.Errorf("the record of the last seconds has waited for %v", wait)
	}
}

func TestFirstUnreadRecordIsNoMarker(t *testing.T) {
	for backlog, want := range map[string]string{
		`"Method":"fetch","First":8`:            "The first unread one is orders/0@8,",
		`"Method":"fetch","Records":1,"Read":9`: "The first unread one is at or after orders/0@7,",
		`"Method":"list-offsets"`:               "The first unread one is at or after orders/0@7,",
	} {
		r := newReport()
		playTo(t, casesIn(t, "testdata/groups/stalled.txt")[0], asking(r, `{"Backlog":{`+backlog+`}}`))
		if got := fmt.Sprint(r.Sheet().Facts); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %q in it", backlog, got, want)
		}
	}
}

func TestStatusHasDeletedRecords(t *testing.T) {
	const rounds = `repeat 3 every 2s
  tool call ListGroups@4
  tool members app=orders/0
  tool committed orders/0=7
  tool offsets orders/0=17
end`
	r := newReport()
	feed.Packets(t, codec, state.Play(t, codec, rounds), asking(r, `{"Backlog":{"Method":"fetch","Read":17,"Lost":10}}`))
	g := r.Groups()[0]
	if got, want := g.Status.String(), "keeps up (but up to 10 records were deleted unread)"; got != want || g.Partitions[0].Status.Text != "" {
		t.Errorf("got %q and %q for the partition, want %q and nothing", got, g.Partitions[0].Status, want)
	}
}

func TestEmptyGroupNamesTheEndOfItsLastMember(t *testing.T) {
	const rounds = `wait 1m
repeat 3 every 5s as i
  tool offsets orders/0={{50 + i}}
  tool members state=Empty
  tool committed orders/0=7
end`
	r := newReport()
	feed.Packets(t, codec, state.Play(t, codec, rounds), r)
	r.Inspect(func(c *model.Cluster) { c.Groups()[0].Status.Emptied = state.At(0) })
	state.Check(t, reportNames(r), `says("no-members", "last member left at 12:00:00") => true`, t.Name())
}

// Each new record hides the mistake, which then is a notice for a while. At last, the group commits the end.
func TestMistakeThatShowsNowAndThenAlertsOnce(t *testing.T) {
	const rounds = `partition orders/0
partition orders/1
repeat 5 as k
  repeat 24 every 5s
    tool call ListGroups@4
    tool members app=orders/0-1
    tool offsets orders/0,1={{k + 1}}
    tool committed orders/0,1={{k == 4 ? 5 : k}}
  end
end`
	d := asking(newReport(), `{"Watch":17,"Backlog":{"Method":"fetch","Every":120}}`)
	feed.Packets(t, codec, state.Play(t, codec, rounds), d)
	if got, want := strings.Join(d.events, ", "), "begin commit-short, end commit-short"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestProblemsOfOtherGroupsTakeALine(t *testing.T) {
	r := newReport()
	r.Address = "prod:9092"
	playTo(t, casesIn(t, "testdata/groups/stalled.txt")[0], asking(r, `{"Groups":null,"Complaints":["billing"]}`))
	of := func(group string) finding.Finding { return finding.Finding{Subject: finding.Subject{Group: group}} }
	own, others := r.SetAside(finding.Apart(of("billing"), of("mailer"), of(""), of("mailer"), of("audit")))
	if want := "2 other groups have problems: kscope doctor prod:9092"; len(own) != 2 || others != want {
		t.Errorf("got %d incidents and %q, want 2 and %q", len(own), others, want)
	}
}

package rules_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/omitted"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	scenes "github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

// healthyRounds has three brokers, and the group billing with a member.
const healthyRounds = `
partition orders/0,1 __consumer_offsets/0 replicas=1,2,3
repeat 2 every 1s
  tool call ListGroups@4
  tool metadata orders __consumer_offsets
  tool members app=orders/0,1
end
`

// before returns an interval of seconds before the first round.
func before(from, to int64) traffic.Interval {
	v := traffic.Interval{From: synth.Start.UnixMilli() - 1000*from}
	if to > 0 {
		v.To = synth.Start.UnixMilli() - 1000*to
	}
	return v
}

func outageOf(kind traffic.OutageKind, v traffic.Interval, topic string, partitions ...int32) traffic.Outage {
	return traffic.Outage{Interval: v, Kind: kind, Topic: topic, Partitions: partitions}
}

// headsAfter returns a line for each incident of some rules, after a change of what doctor knows.
func headsAfter(t *testing.T, rules string, change func(*doctor)) string {
	r := newReport()
	d := asking(r, `{"Topics":null,"Groups":null}`)
	d.Topics = nil
	change(d)
	feed.Packets(t, codec, state.Play(t, codec, healthyRounds), d)
	rows := r.Incidents().Rows()
	noteCases(t, rows)
	var lines []string
	for _, f := range rows {
		if strings.Contains(rules, f.Rule) && f.EffectOf() == "" {
			lines = append(lines, fmt.Sprintf("%v over=%v %s", f.Severity, f.Triage().State == finding.Over, f.Text))
		}
	}
	return strings.Join(lines, "\n")
}

func TestPastOutages(t *testing.T) {
	const offsets = "__consumer_offsets"
	for want, d := range map[string]traffic.Downtime{
		"error over=true Brokers 2 and 3 were down: 3 partitions refused writes for 120 s, and 1 group could not commit": {
			Absences: []traffic.Absence{{Interval: before(600, 400), Node: 3}, {Interval: before(520, 300), Node: 2}},
			Outages: []traffic.Outage{
				outageOf(traffic.Unwritable, before(520, 400), "orders", 0, 1), outageOf(traffic.Unwritable, before(520, 400), offsets, 0),
			},
		},
		"error over=true Broker 3 was down: orders/1 was offline for 100 s": {
			Absences: []traffic.Absence{{Interval: before(600, 500), Node: 3, Planned: true}},
			Outages:  []traffic.Outage{outageOf(traffic.Offline, before(600, 500), "orders", 1)},
		},
		"error over=true Brokers 2 and 3 were down: orders/1 was offline for 50 s": {
			Absences: []traffic.Absence{{Interval: before(600, 520), Node: 3}, {Interval: before(550, 0), Node: 2}},
			Outages:  []traffic.Outage{outageOf(traffic.Offline, before(550, 500), "orders", 1)},
		},
		"error over=true orders/1 was offline for 100 s, although no broker was fenced": {
			Outages: []traffic.Outage{outageOf(traffic.Offline, before(600, 500), "orders", 1)},
		},
		"warning over=true Broker 1 was down for at least 100 s": {
			Absences: []traffic.Absence{{Interval: before(600, 500), Node: 1, IsOlder: true}},
		},
		"notice over=true Brokers 1 and 2 were restarted in order": {
			Absences: []traffic.Absence{{Interval: before(600, 580), Node: 1, Planned: true}, {Interval: before(500, 480), Node: 2, Planned: true}},
		},
		"notice over=true Leaders changed at about 11:50:00 and between 11:52:00 and 11:54:00, as when brokers stop or return": {
			Elections: []traffic.Interval{before(600, 595), before(590, 585), before(480, 360)},
		},
		"error over=true The controllers had no working leader for 60 s, so no leader of a partition could change": {
			Leaderless: []traffic.Interval{before(600, 540)},
		},
		"error over=true The controllers had no working leader for 50 s, so no leader of a partition could change\n" +
			"warning over=true Broker 3 was down for 80 s, and writes could not be confirmed until the controllers had a leader again": {
			Leaderless: []traffic.Interval{before(600, 550)},
			Absences:   []traffic.Absence{{Interval: before(600, 520), Node: 3}},
		},
		"": {Absences: []traffic.Absence{{Interval: before(600, 0), Node: 4}}}, // the present has an absence that goes on
	} {
		got := headsAfter(t, "node-down no-controller", func(doc *doctor) {
			from, _ := before(3600, 0).Times()
			doc.Past = &traffic.History{From: from, To: synth.Start, Downtime: &d, HasTransactions: true, Step: 1 << 40}
		})
		if got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

// A transaction is open for the 170 s in which billing makes no progress, from 2,600 s before the check on.
func TestPastTransactionOfFailedBroker(t *testing.T) {
	const waited, stuck = "Broker 1 was down for 200 s, and 1 transaction waited", `Group "billing" made no progress`
	open := before(2600, 2430)
	pay := []traffic.Abort{{ID: "pay", Began: open.From, At: open.To, Timeout: 3 * time.Minute, Topics: []string{"orders"}}}
	for name, c := range map[string]struct {
		absence traffic.Absence
		timeout bool
		waits   bool
	}{
		"committed":           {absence: traffic.Absence{Interval: before(2590, 2390), Node: 1}, waits: true},
		"timed out":           {absence: traffic.Absence{Interval: before(2590, 2390), Node: 1}, timeout: true, waits: true},
		"controlled shutdown": {absence: traffic.Absence{Interval: before(2590, 2390), Node: 1, Planned: true}},
		"no replica":          {absence: traffic.Absence{Interval: before(2590, 2390), Node: 9}},
		"later failure":       {absence: traffic.Absence{Interval: before(2540, 2340), Node: 1}},
		"early return":        {absence: traffic.Absence{Interval: before(2590, 2570), Node: 1}},
	} {
		got := headsAfter(t, "node-down stalled open-transaction transaction-timeout", func(d *doctor) {
			d.Past = shift(pastCase{stall: 170}.history(), synth.Start.Sub(pastHour)-time.Hour)
			d.Past.Downtime = &traffic.Downtime{Logged: d.Past.From.UnixMilli(), Absences: []traffic.Absence{c.absence}}
			if c.timeout {
				d.Past.Aborts = pay
			} else {
				d.Past.Holds = pay
			}
		})
		isBlamed := strings.Contains(got, stuck) || strings.Contains(got, `ransaction "pay"`)
		if strings.Contains(got, waited) != c.waits || isBlamed == c.waits {
			t.Errorf("%s: got\n%s", name, got)
		}
	}
}

// Brokers 2 and 3 have returned, and only broker 2 is in sync again.
func TestHarmEndsBeforeItsOutage(t *testing.T) {
	const rounds = `
repeat 12 every 5s as i
  brokers {{i < 2 || i > 8 ? "1,2,3" : "1"}}
  partition orders/0 replicas=2,3 isr={{i < 2 ? "2,3" : "2"}} leader={{i < 2 || i > 8 ? 2 : -1}}
  tool call ListGroups@4
  tool metadata orders
end
`
	r := newReport()
	feed.Packets(t, codec, state.Play(t, codec, rounds), asking(r))
	if got := scenes.Format(r.Incidents().Rows()); !strings.Contains(got, "Brokers 2 and 3 were down, and orders/0 was offline") {
		t.Errorf("got\n%s", got)
	}
}

func TestSilentControllers(t *testing.T) {
	got := headsAfter(t, "no-controller not-checked", func(d *doctor) {
		d.Unforwarded = &traffic.Unforwarded{API: "DescribeQuorum", Brokers: []int32{1, 2}, Since: synth.Start}
		d.Gaps = []traffic.Gap{{Unchecked: omitted.Unchecked{Check: "controllers", Reason: traffic.SilentControllers}, Obstacle: omitted.Unreachable}}
	})
	if want := "error over=false The controllers do not respond, so no leader can change, and no topic can be created"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestPartsOfOneLossCountOnce(t *testing.T) {
	got := headsAfter(t, "records-lost", func(d *doctor) {
		polled := traffic.Truncation{Topic: "orders", From: 50, To: 100, Seen: synth.Start, Missed: synth.Start}
		committed := polled
		committed.To, committed.Group = 108, "billing"
		d.Losses = []traffic.Truncation{polled, committed, polled}
	})
	if want := "error over=false At least 58 acknowledged records were lost in orders/0: a replica that lacked them became the leader"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// pausedGroups returns an hour in which each of some groups reads its own topic, and none commits from second 1000 to 1100.
func pausedGroups(names ...string) *traffic.History {
	h := &traffic.History{From: pastHour, To: pastHour.Add(time.Hour), Step: time.Minute}
	for _, name := range names {
		own := pastCase{stall: 100}.history()
		own.Logs[0].Topic, own.Groups[0].Name, own.Groups[0].Cursors[0].Topic = name, name, name
		h.Logs, h.Groups = append(h.Logs, own.Logs...), append(h.Groups, own.Groups...)
	}
	return h
}

func TestSharedPauseBlamesNoGroup(t *testing.T) {
	withLog := pausedGroups("billing", "search")
	withLog.Downtime = &traffic.Downtime{Logged: pastTime(0)}
	uneven, longer := pausedGroups("search", "mail"), pastCase{stall: 400}.history()
	uneven.Groups[1].Cursors[0].Commits = pastCase{}.history().Groups[0].Cursors[0].Commits
	uneven.Logs, uneven.Groups = append(uneven.Logs, longer.Logs...), append(uneven.Groups, longer.Groups...)
	atElection := func(h *traffic.History, second int) *traffic.History {
		h.Downtime = &traffic.Downtime{Elections: []traffic.Interval{{From: pastTime(second), To: pastTime(second + 9)}}}
		return h
	}
	for want, h := range map[string]*traffic.History{
		"broker-down":                       atElection(pausedGroups("billing", "search"), 1000),
		"shared-outage ":                    atElection(pausedGroups("billing"), 1000),
		"shared-outage broker-restart":      atElection(pausedGroups("billing"), 800), // a second broker can have failed
		"consumer-stalled broker-restart":   atElection(pausedGroups("billing"), 2000),
		"consumer-stalled":                  pausedGroups("billing"),
		"shared-outage":                     pausedGroups("billing", "search", "mail"),
		"shared-outage  ":                   atElection(uneven, 1000),
		"consumer-stalled consumer-stalled": withLog, // the metadata log shows that the brokers have worked
	} {
		var causes []string
		for _, f := range findingsOfPast(t, h) {
			causes = append(causes, f.Cause)
		}
		if got := strings.Join(causes, " "); got != strings.TrimSpace(want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// hourEarlier moves a history so that it ends at the first round.
func hourEarlier(h *traffic.History) *traffic.History { return shift(h, -time.Hour) }

// shift moves a history of one group in one partition.
func shift(h *traffic.History, by time.Duration) *traffic.History {
	h.From, h.To = h.From.Add(by), h.To.Add(by)
	for i := range h.Logs[0].Probes {
		h.Logs[0].Probes[i].Asked += by.Milliseconds()
		h.Logs[0].Probes[i].Written += by.Milliseconds()
	}
	for i := range h.Groups[0].Cursors[0].Commits {
		h.Groups[0].Cursors[0].Commits[i].At += by.Milliseconds()
	}
	return h
}

func TestShortPauseCanBeAFailover(t *testing.T) {
	for _, c := range []struct {
		stall    int
		downtime *traffic.Downtime
		want     string
	}{
		{20, nil, `notice over=true Group "billing" made no progress at orders/0`},
		{20, &traffic.Downtime{Logged: pastTime(-3600)}, `warning over=true Group "billing" made no progress at orders/0`},
		{40, nil, `warning over=true Group "billing" made no progress at orders/0`},
	} {
		got := headsAfter(t, "stalled", func(d *doctor) {
			d.Survey.Groups, d.Past = []string{"billing"}, hourEarlier(pastCase{stall: c.stall}.history())
			d.Past.Downtime = c.downtime
		})
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%d s with %+v: got %q, want %q", c.stall, c.downtime, got, c.want)
		}
	}
}

func TestRetriesAfterAnElectionAreNoRewind(t *testing.T) {
	for second, want := range map[int]bool{995: false, 2000: true} {
		h := pastCase{back: []int{2, 2}}.history()
		h.Downtime = &traffic.Downtime{Elections: []traffic.Interval{{From: pastTime(second), To: pastTime(second + 5)}}}
		got := slices.ContainsFunc(findingsOfPast(t, h), func(f finding.Row) bool { return f.Rule == "commit-back" })
		if got != want {
			t.Errorf("election in second %d: commit-back is %v", second, got)
		}
	}
}

// The history of a watch has no elections. Its polls have missed broker 2 from second 10 on, and the commits go back at some later time.
func TestRetriesAfterAPolledFailureAreNoRewind(t *testing.T) {
	const rounds = `
repeat 3 every 5s as i
  brokers {{i < 2 ? "1,2" : "1"}}
  tool metadata orders
end
`
	for second, want := range map[int]bool{60: false, 300: true} {
		r := newReport()
		feed.Packets(t, codec, state.Play(t, codec, rounds), asking(r))
		h := pastCase{back: []int{2, 2}}.history()
		shift(h, synth.Start.Add(time.Duration(second-1000)*time.Second).Sub(pastHour))
		last := &traffic.Round{Began: h.To, Ended: h.To, History: h, Backlog: func(string, int32, int64) *traffic.Backlog { return nil }}
		if err := r.Round(last, &traffic.Summary{}); err != nil {
			t.Fatal(err)
		}
		if got := r.Incidents().Has(func(f *finding.Finding) bool { return f.Rule == "commit-back" }); got != want {
			t.Errorf("second %d: commit-back is %v", second, got)
		}
	}
}

// findingsOfPast returns the findings of a check that has nothing but a history.
func findingsOfPast(t *testing.T, h *traffic.History) []finding.Row {
	r := newReport()
	r.Adapt(traffic.Everything | traffic.Visits)
	if err := r.Round(&traffic.Round{Began: h.To, Ended: h.To, History: h}, &traffic.Summary{}); err != nil {
		t.Fatal(err)
	}
	rows := r.Incidents().Rows()
	noteCases(t, rows)
	return rows
}

// TestTransactionOfFailedBroker has a transaction that begins with the second round. Broker 9 has a replica, and was fenced before the first.
func TestTransactionOfFailedBroker(t *testing.T) {
	const rounds = `
brokers 1,2
partition orders/0 replicas=1,2,9
repeat 8 every 5s as i
  tool call ListGroups@4
  tool metadata orders
  tool offsets orders/0={{i == 0 ? 40 : 50}}
  tool offsets orders/0=40 committed
end
`
	for seconds, want := range map[int64]string{10: "node-down", 600: ""} {
		r := newReport()
		d := asking(r)
		d.Past = &traffic.History{From: synth.Start.Add(-time.Hour), To: synth.Start, Background: true}
		d.Past.Downtime = &traffic.Downtime{Logged: d.Past.From.UnixMilli(), Absences: []traffic.Absence{{Interval: before(seconds, 0), Node: 9}}}
		feed.Packets(t, codec, state.Play(t, codec, rounds), d)
		rows := r.Incidents().Rows()
		noteCases(t, rows)
		i := slices.IndexFunc(rows, func(f finding.Row) bool { return f.Rule == "open-transaction" })
		if i < 0 || rows[i].EffectOf() != want {
			t.Errorf("fenced %d s earlier: want an effect of %q, got\n%s", seconds, want, scenes.Format(rows))
		}
	}
}

// Broker 2 leaves the cluster after 50 s. The group rebalances from a second on.
func TestRebalanceAfterFailedBroker(t *testing.T) {
	const rounds = `
partition orders/0 replicas=1,2
repeat %d every 5s as i
  brokers {{i < 10 ? "1,2" : "1"}}
  tool call ListGroups@4
  tool metadata orders
  tool members a b state={{5 * i < %d ? "Stable" : "PreparingRebalance"}}
end
`
	for _, c := range []struct {
		begins, now int
		want        string
	}{{100, 130, "node-down"}, {10, 130, ""}, {160, 190, ""}, {60, 190, ""}} {
		r := newReport()
		feed.Packets(t, codec, state.Play(t, codec, fmt.Sprintf(rounds, c.now/5, c.begins)), asking(r))
		rows := r.Incidents().Rows()
		noteCases(t, rows)
		i := slices.IndexFunc(rows, func(f finding.Row) bool { return f.Rule == "long-rebalance" })
		if i < 0 || rows[i].EffectOf() != c.want {
			t.Errorf("%+v: got\n%s", c, scenes.Format(rows))
		}
	}
}

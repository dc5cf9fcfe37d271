package survey_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/ui/exporter"
)

// events watches for some rounds of a second each, and returns the events with their rounds and ids.
func (c *cluster) events(s *survey.Source, rounds int, step func(v service, round int)) string {
	v, now := service{Report: report.New(codec, "4.4")}, 0
	s.Watch, v.Window, v.page = true, 3500*time.Millisecond, exporter.New(v.Report, time.Hour)
	var lines []string
	err := c.runWith(s, rounds+1, func(round int) {
		changes, _ := v.Changes()
		for _, x := range changes {
			if x.Unchecked == nil {
				lines = append(lines, fmt.Sprintf("%d: %s %d %s %s: %s", now, x.Event, x.ID, x.Severity, x.Rule, x.Text))
			}
		}
		now = round
		c.change(func() { step(v, round) })
	}, &clock{Report: v.Report, round: func() int { return now * max(c.poll, 1) }, now: time.Now().Add(time.Hour)}, v.page)
	if err != nil {
		c.t.Fatal(err)
	}
	return strings.Join(lines, "\n")
}

// outages take the sight of the group billing, or give it back.
var outages = map[string]func(c *cluster, isAway bool){
	"the coordinator is loading": func(c *cluster, isAway bool) { c.loading = isAway },
	"offsets fail": func(c *cluster, isAway bool) {
		c.denied["OffsetFetch"] = map[bool]string{true: "COORDINATOR_LOAD_IN_PROGRESS"}[isAway]
	},
	"the list fails": func(c *cluster, isAway bool) {
		c.loading, c.denied["ListGroups"] = isAway, map[bool]string{true: "COORDINATOR_NOT_AVAILABLE"}[isAway]
	},
}

// TestOutageOfCoordinator has no sight from the rounds 30 to 59. A record arrives in a given round, and the group may commit it.
// Its rhythm is unknown, so a stop takes five times the tolerance.
func TestOutageOfCoordinator(t *testing.T) {
	testsize.Computes(t)
	for name, test := range map[string]struct {
		written, commits int
		want             []string
	}{
		"stalled before":     {written: 1, want: []string{"1…: begin 1 notice stalled: …", "3…: change 1 warning stalled: …"}},
		"stalled until then": {written: 1, commits: 60, want: []string{"1…: begin 1 notice stalled: …", "60: end 1 …"}},
		"commits later":      {written: 28, commits: 85},
		"written meanwhile":  {written: 31, commits: 85},
		"stalled since":      {written: 24, want: []string{"89: begin 1 notice stalled: …", "3…: change 1 warning stalled: …"}},
	} {
		for i, how := range slices.Sorted(maps.Keys(outages)) {
			if !testsize.Takes(i+test.written+test.commits/60, 2*len(outages)) { // the quick size has at most one for each test
				continue
			}
			t.Run(name+", "+how, func(t *testing.T) {
				c, p, s := withLog(t, 0)
				outage, fetches := outages[how], 0
				expect(t, c.events(s, 400, func(v service, round int) {
					outage(c, round >= 30 && round < 60)
					switch round {
					case test.written:
						p.write(plain, values(10, "x")...)
					case test.commits:
						c.groups["billing"].offsets[0] = p.end
					case 30:
						fetches = c.sent["Fetch"]
					case 50:
						held := fmt.Sprint("kscope_findings_unchecked ", map[bool]int{true: 1}[test.written == 1])
						expect(t, v.series("kscope_round_success|kscope_findings_un|kafka_consumergroup_lag"), "kscope_round_success 0", held)
						if has := v.series(`kscope_finding.*"stalled"`) != ""; has != (test.written == 1) {
							t.Errorf("the metrics have the finding: %v", has)
						}
					}
				}), test.want...)
				if test.written == 1 && c.sent["Fetch"] != fetches {
					t.Error("the same records were read again")
				}
			})
		}
	}
}

// TestCauseThatShowsLater has a group that is stuck before the records around its offset can be read.
func TestCauseThatShowsLater(t *testing.T) {
	c, p, s := withLog(t, 0)
	p.write(plain, "POISON")
	p.write(plain, values(50, `{"id":1}`)...)
	var causes []string
	c.denied["Fetch"] = "NOT_LEADER_OR_FOLLOWER"
	c.events(s, 30, func(v service, round int) {
		c.denied["Fetch"] = map[bool]string{true: "NOT_LEADER_OR_FOLLOWER"}[round < 20]
		changes, _ := v.Changes()
		for _, x := range changes {
			if x.Rule == "stalled" {
				causes = append(causes, fmt.Sprint(x.Event, " ", x.Severity, " ", x.Cause))
			}
		}
	})
	expect(t, strings.Join(causes, "\n"), "begin warning consumer-stalled", "change warning poison-record")
}

// TestNothingBeginsWithoutSight expects the loss with the first offset that is seen again. It later joins the incident of its cause.
func TestNothingBeginsWithoutSight(t *testing.T) {
	c, p, s := withLog(t, 0)
	c.groups["billing"].state, c.groups["billing"].members = "Empty", nil
	expect(t, c.events(s, 30, func(_ service, round int) {
		c.loading = round >= 2 && round < 12
		if round == 3 { // the group may have read these
			p.write(plain, values(10, "x")...)
			p.start = 5
		}
	}), "12: begin 1 warning records-deleted: …", "21: begin 2 warning no-members: …", "21: change 1 warning records-deleted: …")
}

func TestLostPermissionEndsNothing(t *testing.T) {
	for _, name := range []string{"billing", "orders"} {
		t.Run(name, func(t *testing.T) {
			c, p, s := withLog(t, 0)
			p.write(plain, values(10, "x")...)
			expect(t, c.events(s, 40, func(_ service, round int) {
				c.forbidden = map[bool]string{true: name}[round >= 15 && round < 35]
				if round == 37 {
					c.groups["billing"].offsets[0] = p.end
				}
			}), "8: begin 1 warning stalled: …", "3…: end 1 warning stalled: …")
		})
	}
}

func TestLeaderlessTimeIsNoStall(t *testing.T) {
	c, p, s := withLog(t, 0)
	p.write(plain, values(10, "x")...)
	expect(t, c.events(s, 75, func(_ service, round int) {
		p.leader = 1
		if round >= 5 && round < 35 {
			p.leader = -1
		}
	}), "8: begin 1 error no-leader: …", "39: end 1 …", "6…: begin 2 warning stalled: …") // it gets the time of the outage to return
}

func TestRebalanceAroundOutage(t *testing.T) {
	c := newCluster(t, "")
	c.groups["billing"].state = "PreparingRebalance"
	expect(t, c.events(c.source(), 60, func(_ service, round int) { c.loading = round >= 3 && round < 30 }),
		"5…: begin 1 warning long-rebalance: …")
}

func TestFirstRecordOfIdleGroup(t *testing.T) {
	c, p, s := withLog(t, -1)
	expect(t, c.events(s, 30, func(_ service, round int) {
		if round == 20 {
			p.write(plain, "x")
		}
	}), "28: begin 1 notice no-commits: …")
}

func TestFailedTasks(t *testing.T) {
	c, status, s := withLog(t, 0)
	c.topics, c.groups = map[string][]*partition{"connect-status": {status}}, map[string]*group{"workers": {"classic", "Stable", "", nil, [][]any{{}}}}
	report := func(task, state string) {
		status.store(0, []byte("status-task-"+task), []string{`{"state":"` + state + `","worker_id":"workers-0"}`})
	}
	report("a-0", "FAILED")
	s.WantsTopic = func(name string) bool { return name == "orders" }
	expect(t, c.events(s, 40, func(_ service, round int) {
		switch round {
		case 2:
			report("b-0", "FAILED")
		case 4:
			report("a-1", "FAILED")
		case 6:
			report("b-0", "RUNNING")
			report("c-0", "FAILED")
		case 8:
			c.groups["workers"].state, c.groups["workers"].members = "Empty", nil
		case 18:
			clear(c.groups)
		case 30:
			c.groups["workers"] = &group{"classic", "Stable", "", nil, [][]any{{}}}
			report("c-0", "RUNNING")
		}
	}), `0: begin 1 error task-failed: Task "a-0" …`, `2: begin 2 …"b-0" …`, `4: change 1 …2 tasks of connector "a" …`,
		`6: begin 3 …"c-0" …`, `6: end 2 …`, `30: end 3 …`)
}

// TestExpiringRecords has records that are two hours old, by the clock of the test.
func TestExpiringRecords(t *testing.T) {
	testsize.Computes(t)
	const stalled, expiring = "8: begin 1 warning stalled: …", "records-expiring: Retention can delete records of orders/0 "
	stopped := []string{"0: begin 1 notice no-members: …", "1: change 1 warning no-members: …", "1: begin 2 warning " + expiring + "…"}
	for name, test := range map[string]struct {
		hours              float64
		policy             string
		isEmpty, grows     bool
		reads, cannotFetch bool
		want               []string
	}{
		"stalled":       {hours: 2.5, want: []string{stalled, "8: begin 2 warning " + expiring + `in … that group "billing" has not read`}},
		"overdue":       {hours: 1, want: []string{stalled, "…" + expiring + "at any time…"}},
		"has time":      {hours: 3, want: []string{stalled}},
		"compacted":     {hours: 1, policy: "compact", want: []string{stalled}},
		"not read":      {hours: 1, cannotFetch: true, grows: true, want: []string{stalled}},
		"catches up":    {hours: 1, reads: true, want: []string{"1: begin 1 notice lag-remains: …"}},
		"abandoned":     {hours: 1, isEmpty: true, want: stopped},
		"stopped":       {hours: 1, isEmpty: true, grows: true, want: stopped},
		"self-assigned": {hours: 1, isEmpty: true, reads: true, grows: true, want: []string{"0: begin 1 notice no-members: …", "1: change 1 notice lag-remains: …"}},
	} {
		t.Run(name, func(t *testing.T) {
			c, p, s := withLog(t, 0)
			c.settings = map[string]string{"cleanup.policy": cmp.Or(test.policy, "delete"), "retention.ms": fmt.Sprint(int(test.hours * 3600e3))}
			if test.isEmpty {
				c.groups["billing"].state, c.groups["billing"].members = "Empty", nil
			}
			if test.cannotFetch {
				s.FetchLimit = 0
			}
			p.write(plain, values(50, "x")...)
			expect(t, c.events(s, 20, func(service, int) {
				if test.grows {
					p.write(plain, "x")
				}
				if test.reads {
					c.groups["billing"].offsets[0]++
				}
			}), test.want...)
		})
	}
}

// TestTrendAfterOutage has no sight from the rounds 20 to 39. Producers write 10 records a second.
func TestTrendAfterOutage(t *testing.T) {
	testsize.Computes(t)
	const begins, behind = ": begin 1 warning lag-growing: …", "51: begin 1 notice lag-remains: …"
	for name, test := range testsize.SampleMap(map[string]struct {
		before, after int64 // records that the group reads in a second
		want          []string
	}{
		"rejoins":     {before: 10, after: 10, want: []string{behind, "58: end 1 notice …"}},
		"slow before": {before: 3, after: 10, want: []string{"…" + begins, "58: end 1 …"}},
		"slow always": {before: 3, after: 3, want: []string{"…" + begins}},
		"slow since":  {before: 10, after: 3, want: []string{behind, "59: change 1 warning lag-growing: …"}},
	}, 2) {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, "")
			g, p := c.groups["billing"], c.topics["orders"][0]
			s := c.source()
			s.Groups = []string{"billing"} // so that the strict tolerance applies
			expect(t, c.events(s, 80, func(_ service, round int) {
				p.end += 10
				c.topics["orders"][1].end += 10
				g.offsets[1] += 10
				c.loading = round >= 20 && round < 40
				switch {
				case round < 20:
					g.offsets[0] += test.before
				case round == 40:
					g.offsets[0]++
				case round == 58 && test.after == 10:
					g.offsets[0] = p.end
				case round > 50:
					g.offsets[0] += test.after
				}
			}), test.want...)
		})
	}
}

func TestOldLag(t *testing.T) {
	c := newCluster(t, "")
	var old []bool
	c.events(c.source(), 4, func(v service, round int) {
		old = append(old, !v.Groups()[0].OldSince.IsZero())
		c.loading = round == 1 || round == 2
	})
	expect(t, fmt.Sprint(old), "[false true true false]")
}

func TestOutageIsOneGap(t *testing.T) {
	c := newCluster(t, "")
	c.change(func() {
		delete(c.addrs, 2)
		c.topics, c.groups = map[string][]*partition{"orders": {{leader: 1, replicas: []any{1}, inSync: []any{1}}}}, nil
	})
	ids := map[int]bool{}
	v := c.watch(c.source(), 6, func(v service, _ int) {
		c.servers[1].Close()
		changes, _ := v.Changes()
		for _, x := range changes {
			if x.Rule == "not-checked" {
				ids[x.ID] = true
			}
		}
	})
	if text := summary(v.Report); len(ids) != 1 || !strings.Contains(text, "no contact with any broker") {
		t.Errorf("got %d findings about gaps:\n%s", len(ids), text)
	}
}

func TestGroupWithAnotherTopic(t *testing.T) {
	for topic, want := range map[string]string{"orders": "No problems found", "audit": "Nothing matches: …"} {
		c := newCluster(t, "")
		c.change(func() { c.topics["audit"] = []*partition{replicated(1)} })
		s := c.source()
		s.Groups, s.Topics = []string{"billing"}, []string{topic}
		r, err := c.run(s, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		verdict := r.Verdict().Text
		expect(t, verdict, want)
	}
}

func TestTopicsOfGroupAreSelectedAfterOutage(t *testing.T) {
	c := newCluster(t, "4.4")
	c.topics["other"] = []*partition{replicated(1)}
	s := c.source()
	s.Groups = []string{"billing"}
	want, err := c.run(s, 2, nil)
	if err != nil {
		t.Fatal(err)
	}
	c.change(func() { c.denied["ListGroups"] = "COORDINATOR_LOAD_IN_PROGRESS" })
	got, err := c.run(s, 2, func(int) { c.change(func() { clear(c.denied) }) })
	if err != nil || got.Extent() != want.Extent() {
		t.Errorf("got %q and %v, want %q", got.Extent(), err, want.Extent())
	}
}

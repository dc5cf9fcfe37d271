package survey_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// lives have the states of the group billing in each round, which repeat: its member is stable (S), joining (J),
// killed and started again at once (K), or absent.
var lives = map[string]string{
	"hangs":     "S",
	"exits":     "SSSS" + strings.Repeat(".", 80),
	"restarts":  "SSSS..",
	"is brief":  "JJS..J..",
	"is killed": "SKJK" + strings.Repeat("J", 18),
}

// stopAt watches a group that stands after 50 values of JSON, before the given ones. From round 50 on, it is past them if
// it skips. The result has the events, and the finding at round 45.
func stopAt(t *testing.T, life string, skips bool, unread ...string) (events string, f *finding.Finding) {
	c, p, s := withLog(t, 50)
	p.write(plain, values(50, `{"id":1}`)...)
	p.write(plain, unread...)
	events = c.events(s, 80, func(v service, round int) {
		g := c.groups["billing"]
		state := life[round%len(life)]
		if g.members == nil || state == 'K' {
			c.starts++
		}
		switch {
		case state == 'S' || g.offsets[0] > 50:
			g.state, g.members = "Stable", [][]any{{0}}
		case state == '.':
			g.state, g.members = "Empty", nil
		default:
			g.state, g.members = "PreparingRebalance", [][]any{{}}
		}
		if round == 45 {
			all := v.Incidents()
			if len(all) != 1 {
				t.Errorf("got %d incidents", len(all))
			}
			f = all[0].Root()
		}
		if skips && round == 50 {
			g.offsets[0] = p.end
		}
	})
	return events, f
}

func hasSkip(f *finding.Finding) bool { return strings.Contains(fmt.Sprint(f.Steps), "kscope seek") }

func TestStopIsOneIncidentWhateverItsMembersDo(t *testing.T) {
	for name, life := range testsize.SampleMap(lives, 3) {
		events, f := stopAt(t, life, true, slices.Concat([]string{"POISON"}, values(50, `{"id":1}`))...)
		if f.Cause != "poison-record" || f.Offset == nil || *f.Offset != 50 || !hasSkip(f) {
			t.Errorf("%s: got %s with %+v", name, f.Text, f.Steps)
		}
		if strings.Count(events, " warning ") != 2 || !strings.Contains(events, ": end 1 warning ") {
			t.Errorf("%s: want one warning that ends, got\n%s", name, events)
		}
	}
}

// TestStopOutlastsCommitsOfOtherPartitions has a consumer that the polls miss. Each of its runs reads two partitions, and
// ends at a poison pill in the third.
func TestStopOutlastsCommitsOfOtherPartitions(t *testing.T) {
	const pill, poll = 4, 15
	for name, runs := range map[string][]int{ // in rounds after the pill
		"a run is no turn":           {2, 3},
		"a run is no onset":          {1, 3},
		"the pauses become no habit": {5, 10},
	} {
		c, p, s := withLog(t, 50)
		p.write(plain, values(50, `{"id":1}`)...)
		c.poll, s.Groups, c.topics["orders"] = poll, []string{"billing"}, []*partition{p, replicated(1), replicated(1)}
		g := c.groups["billing"]
		g.offsets, g.members = []int64{50, 100, 100}, [][]any{{0, 1, 2}}
		var onset time.Time
		c.events(s, pill+14, func(v service, round int) {
			if round == pill {
				p.write(plain, "POISON")
			} else if round == pill+1 {
				g.state, g.members = "Empty", nil
			}
			for i, o := range c.topics["orders"] {
				o.write(plain, values(poll, `{"id":1}`)...)
				if round < pill {
					g.offsets[i] = o.end
				} else if i > 0 && slices.Contains(runs, round-pill) {
					g.offsets[i] = o.end - 12
				}
			}
			if round < pill+2 {
				return
			}
			all := v.Incidents()
			if len(all) != 1 {
				t.Errorf("%s: round %d has %d incidents", name, round, len(all))
				return
			}
			f := all[0].Root()
			if onset = cmp.Or(onset, f.Onset.Time); f.Cause != "poison-record" || !f.Onset.Equal(onset) {
				t.Errorf("%s: round %d has %s, with an onset that has moved by %v", name, round, f.Cause, f.Onset.Sub(onset))
			}
		})
	}
}

// The consumer ends at the pill before it has committed the usual record of the same poll.
func TestGroupThatHasDiedAtAPillGetsTheSkip(t *testing.T) {
	_, f := stopAt(t, lives["exits"], false, slices.Concat([]string{`{"id":1}`, "POISON"}, values(50, `{"id":1}`))...)
	if f.Cause != "poison-record" || !strings.HasSuffix(f.Move.Command, "orders/0@52 --old=50") || !strings.HasSuffix(f.Move.Risk, "2 records") {
		t.Errorf("got %s with %+v", f.Text, f.Move)
	}
}

// The group stands at offset 50. The timestamp of each offset is its second.
func TestRecordWaitsFromItsBatchOrMarkerOn(t *testing.T) {
	for kind, arrived := range map[int]int64{plain: 649, committed: 650} {
		c, p, s := withLog(t, 50)
		c.change(func() {
			p.write(plain, values(50, "{}")...)
			p.write(kind, values(600, "{}")...)
		})
		afterTwentyRounds(t, s).Inspect(func(m *model.Cluster) {
			if b := m.Cursors()[0].Backlog(); !b.Written.Equal(writtenAt(50)) || !b.Arrived.Equal(writtenAt(arrived)) {
				t.Errorf("kind %d: got %v and %v", kind, b.Written.Sub(epoch), b.Arrived.Sub(epoch))
			}
		})
	}
}

// The group stands at offset 50, with which the backlog of a writer begins. The timestamp of each offset is its second.
func TestRecordOfACopiedBacklogWaitsFromItsEnd(t *testing.T) {
	for name, c := range map[string]struct {
		before, after int // the records in each batch
		arrived       int64
	}{
		"the writer has caught up":      {1, 1, 349},
		"the writer is still behind":    {1, 50, 399},
		"the group was behind too":      {50, 1, 349},
		"all batches take a long while": {50, 50, 149},
	} {
		cluster, p, s := withLog(t, 50)
		cluster.change(func() {
			for _, part := range [][2]int{{50, c.before}, {300, 100}, {50, c.after}} {
				for batch := range slices.Chunk(values(part[0], "{}"), part[1]) {
					p.write(plain, batch...)
				}
			}
		})
		afterTwentyRounds(t, s).Inspect(func(m *model.Cluster) {
			if b := m.Cursors()[0].Backlog(); !b.Arrived.Equal(writtenAt(c.arrived)) {
				t.Errorf("%s: the record has arrived after %v", name, b.Arrived.Sub(epoch))
			}
		})
	}
}

func TestSkipPassesThePillOfEachPartition(t *testing.T) {
	for pills, want := range testsize.SampleMap(map[int]struct {
		headline, risk string
		places         int
	}{
		1:  {"at a poison pill", "loses the record", 1},
		3:  {"at a poison pill in 3 partitions", "loses 3 records", 3},
		30: {"at a poison pill in 30 partitions", "loses 30 records", 30},
	}, 2) {
		c, _, s := withLog(t, 50)
		g := c.groups["billing"]
		c.topics["orders"], g.offsets, g.members = nil, nil, [][]any{{}}
		for i := range pills + 1 { // the last partition stands at a usual record
			p := replicated(1)
			p.write(plain, values(50, `{"id":1}`)...)
			g.offsets = append(g.offsets, p.end)
			if i < pills {
				p.write(plain, "POISON")
			}
			p.write(plain, values(20, `{"id":1}`)...)
			c.topics["orders"] = append(c.topics["orders"], p)
			g.members[0] = append(g.members[0], i)
		}
		f := &finding.Finding{}
		c.events(s, 46, func(v service, _ int) {
			if all := v.Incidents(); len(all) > 0 {
				f = all[0].Root()
			}
		})
		places := strings.Count(f.Move.Command, fmt.Sprintf("@%d", g.offsets[0]+1))
		if !strings.HasSuffix(f.Headline.Now, want.headline) || !strings.HasSuffix(f.Move.Risk, want.risk) || places != want.places {
			t.Errorf("%d pills: got %q with %+v", pills, f.Headline.Now, f.Move)
		}
	}
}

// The patterns are the unread records of each partition: x is text, b is binary, f lacks a field, and a dot is usual.
func TestSkipPassesAdjacentPillsAndNamesLaterOnes(t *testing.T) {
	const usual = "...................."
	values := map[rune]string{'.': `{"id":1}`, 'x': "POISON", 'b': "\xff\xfe\x01", 'f': "{}"}
	for patterns, want := range testsize.SampleMap(map[string]struct{ places, risk, later string }{
		"x" + usual:                      {"orders/0@51", "the record", ""},
		"xx" + usual:                     {"orders/0@52", "2 records", ""},
		"xxxxxxxx" + usual:               {"orders/0@58", "8 records", ""},
		"ff" + usual:                     {"orders/0@52", "2 records", ""},
		"xbf" + usual:                    {"orders/0@53", "3 records", ""},
		"x...x" + usual:                  {"orders/0@51", "the record", "orders/0@54"},
		"x.f..bbb" + usual:               {"orders/0@51", "the record", "orders/0@52 and orders/0@55 to orders/0@57"},
		"x" + usual + " .....x" + usual:  {"orders/0@51", "the record", "orders/1@55"},
		"x" + usual + " ...ff" + usual:   {"orders/0@51", "the record", "orders/1@53 and orders/1@54"},
		"x" + usual + " x xx":            {"orders/0@51 orders/1@51 orders/2@52", "4 records", ""},
		"x" + usual + " xxxxxxxxxxxxxxx": {},
	}, 4) {
		c, _, s := withLog(t, 50)
		g := c.groups["billing"]
		c.topics["orders"], g.offsets, g.members = nil, nil, [][]any{{}}
		for i, pattern := range strings.Fields(patterns) {
			p := replicated(1)
			p.end = 0
			for _, kind := range strings.Repeat(".", 50) + pattern {
				p.write(plain, values[kind])
			}
			g.offsets = append(g.offsets, 50)
			c.topics["orders"] = append(c.topics["orders"], p)
			g.members[0] = append(g.members[0], i)
		}
		var all finding.Incidents
		c.events(s, 46, func(v service, _ int) { all = v.Incidents() })
		f := all[0].Root()
		_, places, _ := strings.Cut(f.Move.Command, " billing ")
		places, _, _ = strings.Cut(places, " --old=50")
		if f.Cause != "poison-record" || places != want.places || strings.TrimPrefix(f.Move.Risk, "the group loses ") != want.risk {
			t.Errorf("%s: got %s with %+v", patterns, f.Cause, f.Move)
		}
		for _, text := range []string{f.Evidence.String(), fmt.Sprint(all[0].Short(true).Lines)} {
			_, later, _ := strings.Cut(text, "can stop again at ")
			if later, _, _ = strings.Cut(later, "."); later != want.later {
				t.Errorf("%s: want the later pills %q, got %s", patterns, want.later, text)
			}
		}
	}
}

func TestNewFormatIsNotSkipped(t *testing.T) {
	for name, life := range testsize.SampleMap(lives, 5) {
		_, f := stopAt(t, life, false, values(50, "a,1")...)
		if f.Cause != "poison-record" || hasSkip(f) || !strings.Contains(f.Remedy, "do not skip") {
			t.Errorf("%s: got %s with %+v", name, f.Text, f.Steps)
		}
	}
}

func TestWhatKeepsStartingNeedsNoStart(t *testing.T) {
	_, f := stopAt(t, lives["restarts"], false, values(50, `{"id":1}`)...)
	if f.Rule != "stalled" || !strings.Contains(f.Headline.Now, "crashes at each start") || strings.Contains(f.Remedy, "Start") {
		t.Errorf("got %s: %q with %q", f.Rule, f.Headline.Now, f.Remedy)
	}
}

func TestNamedGroupNeedsNoStartBesideItsNextVersion(t *testing.T) {
	c, p, s := withLog(t, 0)
	p.write(plain, values(10, "x")...)
	c.groups["billing-v2"] = &group{"classic", "Stable", "orders", []int64{10}, [][]any{{0}}}
	c.groups["billing"].state, c.groups["billing"].members = "Empty", nil
	s.Groups = []string{"billing"}
	var f *finding.Finding
	c.events(s, 30, func(v service, _ int) {
		if all := v.Incidents(); len(all) > 0 {
			f = all[0].Root()
		}
	})
	if f == nil || !strings.Contains(f.Evidence.String(), `"billing-v2"`) || strings.Contains(f.Remedy, "Start") {
		t.Errorf("got %+v", f)
	}
}

// TestPillOutlastsGaps has a group that stands at a poison pill, while kscope loses the sight of it from round 30 to 40, and cannot
// read the records again afterwards.
func TestPillOutlastsGaps(t *testing.T) {
	for name, test := range testsize.SampleMap(map[string]struct {
		gap  func(c *cluster, p *partition, isAway bool)
		want string
	}{
		"the topic is hidden": {func(c *cluster, _ *partition, isAway bool) {
			c.forbidden = map[bool]string{true: "orders"}[isAway]
			c.groups["billing"].offsets = map[bool][]int64{false: {50}}[isAway]
		}, "poison-record"},
		"a new leader is behind": {func(_ *cluster, p *partition, isAway bool) {
			p.end = map[bool]int64{true: 100, false: 101}[isAway]
		}, "poison-record"},
		"retention deletes the pill": {func(_ *cluster, p *partition, _ bool) { p.start = 51 }, "poison-record consumer-stalled"},
	}, 3) {
		c, p, s := withLog(t, 50)
		p.write(plain, slices.Concat(values(50, `{"id":1}`), []string{"POISON"}, values(50, `{"id":1}`))...)
		var causes []string
		c.events(s, 70, func(v service, round int) {
			if round >= 30 {
				c.denied["Fetch"] = "TOPIC_AUTHORIZATION_FAILED"
				test.gap(c, p, round < 40)
			}
			for f := range v.Incidents().Findings() {
				if f.Rule == "stalled" && f.Severity > finding.Notice {
					causes = append(causes, f.Cause)
				}
			}
		})
		if got := strings.Join(slices.Compact(causes), " "); got != test.want {
			t.Errorf("%s: got the causes %q, want %q", name, got, test.want)
		}
	}
}

// Nothing shows that a consumer has ever run, so none can have failed at the record.
func TestOddRecordThatNoMemberHasMetGetsNoSkip(t *testing.T) {
	c, p, s := withLog(t, 50)
	c.groups["billing"].state, c.groups["billing"].members = "Empty", nil
	p.write(plain, values(50, `{"id":1}`)...)
	s.Groups = []string{"billing"}
	var last *finding.Finding
	c.events(s, 80, func(v service, round int) {
		if round == 1 {
			p.write(plain, slices.Concat([]string{"POISON"}, values(50, `{"id":1}`))...)
		}
		if all := v.Incidents(); len(all) > 0 {
			last = all[0].Root()
		}
	})
	if last == nil || last.Rule != "no-members" || last.Severity != finding.Warning || hasSkip(last) {
		t.Errorf("got %+v", last)
	}
}

func TestLossOutlastsAPollThatMissesItsGroup(t *testing.T) {
	c := newCluster(t, "")
	c.topics["orders"][0].start, c.topics["orders"][0].end = 150, 200
	s := c.source()
	s.TimeLag = true
	r, err := c.run(s, 3, func(round int) { c.change(func() { c.loading = round == 2 }) })
	if err != nil || !r.Incidents().Has(func(f *finding.Finding) bool { return f.Rule == "records-deleted" }) {
		t.Errorf("got %v and %v", err, r.Incidents().Rows())
	}
}

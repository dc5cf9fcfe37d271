package survey_test

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/survey/checkfile"
	"github.com/kscope/kscope/internal/survey/coordinatorlog"
	"github.com/kscope/kscope/internal/traffic"
)

const longestCheck = 20 * time.Second

func subjects(all []traffic.Wait) string {
	return strings.Join(lists.Map(all, func(w traffic.Wait) string { return w.Subject }), ", ")
}

// patientCheck runs a check whose step before each further round reports whether that follows. It returns the first waits.
func (s *story) patientCheck(step func() bool) (r *report.Report, awaited string) {
	source, r := s.source(), report.New(codec, "4.4")
	p := &survey.Patience{Longest: longestCheck, Waits: r.Waits}
	source.TimeLag, source.FetchLimit, source.Lately = true, 256<<20, longestCheck
	source.Prolong = func(context.Context) bool {
		if awaited == "" {
			awaited = subjects(p.Remaining(longestCheck - survey.Shortest))
		}
		return awaited != "" && step()
	}
	var saved bytes.Buffer
	if err := s.runWith(source, 2, nil, r, checkfile.NewWriter(&saved, codec, source.Info())); err != nil {
		s.t.Fatal(err)
	}
	sameAsSaved(s.t, r, &saved)
	return r, awaited
}

// slowing reads half of the records from a second on.
func slowing(from int) func(*story) {
	return func(s *story) {
		s.member("a", true)
		if s.now%5 == 0 {
			s.commit(min(s.now, (from+s.now)/2))
		}
	}
}

func TestCheckOnlyWaitsForWhatIsUndecided(t *testing.T) {
	testsize.Computes(t)
	const billing = `group "billing"`
	for _, c := range testsize.Sample([]struct {
		name   string
		step   func(*story)
		change func(*story)
		want   string
	}{
		{"healthy", healthy, nil, ""},
		{"periodic job", func(s *story) { s.serve(s.now%600 < 20) }, nil, ""},
		{"dead service", func(s *story) { s.serve(s.now < 3000) }, nil, ""},
		{"stall", func(s *story) { s.member("a", true); s.work(s.now <= 3000) }, nil, ""},
		{"decline", slowing(3000), nil, ""},
		{"stall that will be one", func(s *story) { s.member("a", true); s.work(s.now <= lastSecond-50) }, nil, billing},
		{"decline that will be one", slowing(lastSecond - 90), nil, billing},
		{"no history", healthy, func(s *story) { delete(s.topics, coordinatorlog.Offsets) }, billing},
		{"rebalance", healthy, func(s *story) { s.groups["billing"].state = "PreparingRebalance" }, billing},
		{"shrunken ISR", healthy, func(s *story) { s.log("orders").inSync = []any{1} }, "the leaders and replicas"},
		{"open transaction", healthy, func(s *story) { s.log("audit").end, s.log("audit").holds, s.txn = 9, 2, "pay" },
			"the open transaction in audit/0 at offset 7"},
		{"dead letters", rejecting(lastSecond), nil, `topic "rejected"`},
		{"former dead letters", rejecting(lastSecond - 100), nil, ""},
	}, 3) {
		s := newStory(t)
		s.play(c.step)
		if c.change != nil {
			c.change(s)
		}
		if _, got := s.patientCheck(func() bool { return false }); got != c.want {
			t.Errorf("%s: it waits for %q, want %q", c.name, got, c.want)
		}
	}
}

// rejecting writes a dead letter each second for half a minute.
func rejecting(until int) func(*story) {
	return func(s *story) {
		healthy(s)
		if s.in(until-30, until) {
			s.reject("rejected", "orders", "billing")
		}
	}
}

func TestFurtherRoundsFindDeadLetters(t *testing.T) {
	s, rounds := newStory(t), 0
	s.play(rejecting(lastSecond))
	r, _ := s.patientCheck(func() bool {
		rounds++
		if rounds <= 6 {
			s.change(func() { s.reject("rejected", "orders", "billing") })
		}
		return rounds <= 6
	})
	expect(t, ofRule(r, "dead-letters"), "warning At least 6 records could not be processed…")
}

func TestNewWaitsDoNotProlongACheck(t *testing.T) {
	var next []string
	p := &survey.Patience{Waits: func(time.Duration, time.Duration) []traffic.Wait {
		return lists.Map(next, func(s string) traffic.Wait {
			return traffic.Wait{Subject: s, Left: time.Duration(len(s)), IsNamed: s == "named"}
		})
	}}
	var got []string
	for _, next = range [][]string{{"a", "bb", "a"}, {"a", "c"}, {"bb", "c"}, {"c", "named"}} {
		got = append(got, subjects(p.Remaining(time.Second)))
	}
	if want := []string{"bb, a", "a", "", "named"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestCheckDoesNotWaitForAnOutage has a group without a history and an open transaction, for which a check otherwise waits until its end.
func TestCheckDoesNotWaitForAnOutage(t *testing.T) {
	for name, test := range map[string]struct {
		inSync      []any
		seesConfigs bool
		least, most time.Duration
	}{
		"one broker is down":    {[]any{1, 2}, false, longestCheck, longestCheck},
		"writes may be refused": {[]any{1}, false, time.Second, longestCheck / 2},
		"writes are refused":    {[]any{1}, true, 0, 0},
	} {
		c, p, s := withLog(t, 5)
		p.write(plain, values(20, "x")...)
		p.replicas, p.inSync, p.holds, c.txn, c.minimum = []any{1, 2, 3}, test.inSync, 10, "pay", "2"
		if len(p.inSync) == 1 {
			delete(c.addrs, 2)
		}
		if test.seesConfigs {
			c.topics[coordinatorlog.Offsets] = []*partition{{leader: 1, replicas: p.replicas, inSync: p.inSync}}
		} else {
			c.denied["DescribeConfigs"] = "TOPIC_AUTHORIZATION_FAILED"
		}
		s.Watch = false
		r := report.New(codec, "4.4")
		if err := c.runWith(s, 2, nil, r); err != nil {
			t.Fatal(err)
		}
		var left time.Duration
		waits := r.Waits(longestCheck, longestCheck)
		for _, w := range waits {
			left = max(left, w.Left)
		}
		if left < test.least || left > test.most {
			t.Errorf("%s: it waits for %v", name, waits)
		}
	}
}

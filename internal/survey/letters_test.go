package survey_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/survey"
)

func ofOrders(src *survey.Source) { src.Topics = []string{"orders"} }

// log returns the only partition of a topic, which it creates if necessary.
func (s *story) log(topic string) *partition {
	if s.topics[topic] == nil {
		s.topics[topic] = []*partition{replicated(1)}
		s.topics[topic][0].end = 0
	}
	return s.topics[topic][0]
}

// reject writes a dead letter as Spring does. It has no headers if the origin is empty.
func (s *story) reject(topic, origin, group string) {
	var headers []string
	if origin != "" {
		headers = []string{"kafka_dlt-original-topic", origin, "kafka_dlt-original-consumer-group", group, "kafka_dlt-exception-fqcn", "Oops"}
	}
	s.appendBatch(s.log(topic), 0, [][]byte{nil}, []byte("x"), headers...)
}

// ofRule lists the findings of a rule.
func ofRule(r *report.Report, rule string) string {
	var all []string
	for _, f := range r.Incidents().Rows() {
		if f.Rule == rule {
			all = append(all, fmt.Sprint(f.Severity, " ", f.Text))
		}
	}
	return strings.Join(all, "; ")
}

func TestDeadLettersOfTheSelection(t *testing.T) {
	testsize.Computes(t)
	const found = `warning At least 30 records could not be processed, and went to the dead-letter topic "rejected"`
	for _, c := range testsize.Sample([]struct {
		name, topic, origin, group string
		selection                  func(*survey.Source)
		want                       string
	}{
		{"its group", "rejected", "orders", "billing", ofBilling, found},
		{"its topic", "rejected", "orders", "mailer", ofOrders, found},
		{"another group", "rejected", "orders", "mailer", ofBilling, ""},
		{"another topic", "rejected", "refunds", "billing", ofOrders, ""},
		{"the topic itself", "rejected", "orders", "billing", func(src *survey.Source) { src.Topics = []string{"rejected"} }, found},
		{"its name", "orders.DLT", "", "", ofBilling, `notice 30 records went to the dead-letter topic "orders.DLT"`},
		{"another name", "refunds.DLT", "", "", ofBilling, ""},
	}, 3) {
		s := newStory(t)
		s.play(healthy)
		s.log(c.topic)
		source := s.source()
		source.TimeLag, source.FetchLimit = true, 1<<20
		c.selection(source)
		r, err := s.run(source, 2, func(int) {
			s.change(func() {
				for range 30 {
					s.reject(c.topic, c.origin, c.group)
				}
			})
		})
		if got := ofRule(r, "dead-letters"); got != c.want || err != nil {
			t.Errorf("%s: got %q and %v, want %q", c.name, got, err, c.want)
		}
	}
}

func TestWatchListsABurstOfDeadLettersOnce(t *testing.T) {
	for name, c := range map[string]struct {
		rejects  func(round int) bool
		warnings int
	}{
		"a trickle follows": {func(round int) bool { return round < 16 || round == 32 }, 1},
		"it pauses":         {func(round int) bool { return round < 16 || 20 < round && round < 24 }, 2},
	} {
		cluster, orders, source := withLog(t, 5000)
		orders.write(plain, values(5000, "x")...)
		letters := replicated(1)
		cluster.poll, cluster.topics["orders.DLT"] = 5, []*partition{letters}
		listed := 0
		events := cluster.events(source, 40, func(v service, round int) {
			orders.write(plain, values(30, "x")...)
			cluster.groups["billing"].offsets[0] = orders.end
			if c.rejects(round) {
				letters.write(plain, values(30, "x")...)
			}
			listed = len(lists.Where(v.WithEnded(), func(in *finding.Incident) bool { return in.Root().Rule == "dead-letters" }))
		})
		if n := len(regexp.MustCompile(`begin \d+ warning dead-letters`).FindAllString(events, -1)); n != c.warnings || listed != 1 {
			t.Errorf("%s: got %d incidents after\n%s", name, listed, events)
		}
	}
}

func TestPastDeadLetters(t *testing.T) {
	testsize.Computes(t)
	burst := func(s *story) bool { return s.in(999, 1300) }
	for _, c := range testsize.Sample([]struct {
		name, topic, origin string
		rejects             func(*story) bool
		want, text          string
	}{
		{"burst", "rejected", "orders", burst, "warning dead-letters 1000-1299", "300 records could not"},
		{"two bursts", "rejected", "orders", func(s *story) bool { return burst(s) || s.in(1999, 2100) },
			"warning dead-letters 1000-1299, warning dead-letters 2000-2099", "100 records could not"},
		{"up to now", "rejected", "orders", func(s *story) bool { return s.now >= 3000 }, "", "warning 600 records could not"},
		{"trickle", "rejected", "orders", func(s *story) bool { return s.now%300 == 7 }, "notice dead-letters 7-3307", "12 records"},
		{"all are retried", "orders-retry-0", "orders", burst, "warning dead-letters 1000-1299", "retry topic"},
		{"some are retried", "orders-retry-0", "orders", func(s *story) bool { return burst(s) && s.now%10 == 0 }, "notice dead-letters 1000-1290", "retry topic"},
		{"no headers", "orders-dlq", "", burst, "warning dead-letters 1000-1299", "300 records went"},
		{"other records", "errors", "", burst, "", ""},
	}, 3) {
		s := newStory(t)
		s.play(func(s *story) {
			healthy(s)
			if c.rejects(s) {
				s.reject(c.topic, c.origin, "billing")
			}
		})
		for _, selection := range []func(*survey.Source){ofBilling, ofOrders} {
			r := s.ask(selection)
			if got, text := s.ended(r), ofRule(r, "dead-letters"); got != c.want || !strings.Contains(text, c.text) {
				t.Errorf("%s: got %q with %q, want %q with %q", c.name, got, text, c.want, c.text)
			}
		}
	}
}

// connectStory has a source connector that writes a topic. Its task fails, and is repaired unless that second is 0.
func connectStory(t *testing.T, topic string, repaired int) *story {
	s := newStory(t)
	s.groups["workers"] = &group{"classic", "Stable", "", nil, [][]any{{}}}
	s.play(func(s *story) {
		state := map[int]string{1000: "FAILED", repaired: "RUNNING"}[s.now]
		healthy(s)
		if s.now == 0 {
			s.appendTo(s.log("connect-status"), 0, []byte("status-topic-"+topic+":connector-export"), []byte("{}"))
		} else if state != "" {
			s.appendTo(s.log("connect-status"), 0, []byte("status-task-export-0"), []byte(`{"state":"`+state+`","worker_id":"workers-0"}`))
		}
	})
	return s
}

func TestFailedConnectorOfTheSelection(t *testing.T) {
	for topic, want := range map[string]bool{"orders": true, "refunds": false} {
		for _, selection := range []func(*survey.Source){ofBilling, ofOrders} {
			s := connectStory(t, topic, 0)
			source := s.source()
			source.TimeLag, source.FetchLimit = true, 1<<20
			selection(source)
			r, err := s.run(source, 1, nil)
			if err != nil || r.Incidents().HasErrors() != want || (ofRule(r, "task-failed") != "") != want {
				t.Errorf("connector of %s: got %v and %v", topic, r.Incidents().Rows(), err)
			}
		}
	}
}

func TestRepairedTask(t *testing.T) {
	const incident = "warning task-failed 1000-1300"
	for topic, want := range map[string]string{"orders": incident, "refunds": ""} {
		s := connectStory(t, topic, 1300)
		if all, named := s.ended(s.ask()), s.ended(s.ask(ofOrders)); all != incident || named != want {
			t.Errorf("connector of %s: got %q, and %q with --topic", topic, all, named)
		}
	}
}

func TestLookingFurtherKeepsRoundsSmall(t *testing.T) {
	const rounds = 10
	s := connectStory(t, "orders", 0)
	s.reject("orders-dlq", "orders", "billing")
	source := s.source()
	source.TimeLag, source.FetchLimit, source.Watch = true, 1<<20, true
	ofBilling(source)
	_, err := s.run(source, 3+rounds, func(round int) {
		if round == 3 {
			s.change(func() { clear(s.sent) })
		}
	})
	requests := 0
	for _, n := range s.sent {
		requests += n
	}
	if err != nil || s.sent["Fetch"] > 0 || requests > 20*rounds {
		t.Errorf("got %v, and in %d rounds %v", err, rounds, s.sent)
	}
}

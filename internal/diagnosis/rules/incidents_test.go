package rules_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	scenes "github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/traffic"
)

// outline returns the severity and rule of each incident, with the rules of its effects.
func outline(all []finding.Row) string {
	var lines []string
	for _, in := range incidentsOf(all) {
		line := in.Severity().String() + " " + in.Lead().Rule
		for _, f := range effectsIn(in) {
			line += " > " + f.Rule
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "; ")
}

// stopBroker lets broker 2 stop while a producer writes to it.
func stopBroker(s *scene, inOrder bool) {
	batch := func() string { return batchOf(fmt.Sprintf(idempotent, 0), "k=v") }
	s.cluster([]int{1, 2}, led(2, 0, "2,1", "2,1"))
	lost := s.other("app", brokerAt(2))
	lost.write(0, 0, 0, batch())
	s.wait(time.Minute)
	if inOrder {
		lost.write(0, -1, 6, batch())
		s.cluster([]int{1}, led(1, 1, "2,1", "1"))
	}
	lost.Request("Metadata", 9, `{}`)
	lost.hangUp()
	s.repeat(9, time.Second, func(i int) {
		s.r.Refuse(fmt.Sprint("10.0.0.5:", 51000+i), brokerAt(2))
		if !inOrder {
			s.cluster([]int{1, 2}, led(2, 0, "2,1", "2,1"))
		}
	})
	s.cluster([]int{1}, led(1, 1, "2,1", "1"))
	s.write(0, 1, 0, batch())
}

func TestOneIncident(t *testing.T) {
	for inOrder, want := range map[bool]string{
		false: "error node-down > under-replicated > leaders-moved > unanswered",
		true:  "notice node-down > under-replicated > leaders-moved > unanswered",
	} {
		s := newScene(t)
		stopBroker(s, inOrder)
		if got := outline(findingsOf(t, s.r)); got != want {
			t.Errorf("in order %v: %s, want %s", inOrder, got, want)
		}
	}
}

func TestTimeline(t *testing.T) {
	s := newScene(t)
	stopBroker(s, false)
	s.enter(1, true, "0,1")
	late := s.other("late", brokerAddr)
	s.wait(time.Second)
	late.enter(2, true, "1")
	r := report.New(codec, "4.4")
	feed.Packets(t, codec, s.r.Packets, r)
	var got []string
	for _, m := range r.Timeline() {
		if m.Kind != "finding" {
			got = append(got, m.Text)
		}
	}
	want := []string{
		"Broker 2 at 10.0.0.10:9092 stopped responding",
		"The cluster removed broker 2",
		"The in-sync replicas (ISR) of orders/0 changed from [1, 2] to [1]",
		"The leader of orders/0 moved from broker 2 to broker 1",
		"Consumer app joined group billing",
		`Group "billing" rebalanced to generation 2, because "late" joined; it took 60 µs; orders/1 moved from "app" to "late"`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q\nwant %q", got, want)
	}
}

func TestManyHealthyClients(t *testing.T) {
	s := newScene(t)
	for i := range 1500 {
		healthy := s.r.App(t, codec, fmt.Sprint("healthy-", i), fmt.Sprint("10.0.1.5:", 10000+i), brokerAddr)
		healthy.Call("Heartbeat", 4, `{"groupId":"other"}`, `{}`)
	}
	s.heartbeats(20, 16, time.Second)
	if got := outline(findingsOf(t, s.r)); got != "warning failing-requests" {
		t.Errorf("%q", got)
	}
}

// TestHealthy has traffic with errors that are normal, or that have another meaning than they seem to.
func TestHealthy(t *testing.T) {
	for name, play := range map[string]func(*scene){
		"transactions in a tight loop": func(s *scene) {
			s.repeat(300, time.Millisecond, func(i int) {
				s.Call("AddPartitionsToTxn", 3, `{"v3AndBelowTransactionalId":"tx"}`,
					fmt.Sprintf(`{"resultsByTopicV3AndBelow":[{"name":"orders","resultsByPartition":[{"partitionErrorCode":%d}]}]}`, min(i%30, 1)*51))
			})
		},
		"controllers are no clients": func(s *scene) {
			s.repeat(200, 20*time.Millisecond, func(int) {
				s.Call("Fetch", 12, `{"replicaId":2,"topics":[{"topic":"__cluster_metadata"}]}`, `{"responses":[{"topic":"__cluster_metadata","partitions":[{"errorCode":6}]}]}`)
			})
		},
		"a rolling restart with one client id": func(s *scene) {
			var members []*scene
			s.repeat(6, time.Second, func(i int) {
				members = append(members, s.other("rdkafka", brokerAddr))
				members[i].enter(2*i+1, true, "0")
				if i >= 3 {
					members[i-3].leave()
				}
				for _, m := range members[max(i-2, 0):] {
					m.stay(1)
				}
			})
		},
	} {
		s := newScene(t)
		play(s)
		if all := findingsOf(t, s.r); len(all) > 0 && all[0].Severity > finding.Notice {
			t.Errorf("%s: %+v", name, all[0])
		}
	}
}

// TestFatalErrors expects a single finding, without advice about retries.
func TestFatalErrors(t *testing.T) {
	for code, want := range map[int]string{35: "error failing-requests", 10: "error message-too-large"} {
		s := newScene(t)
		s.repeat(30, time.Millisecond, func(i int) { s.write(0, -1, code, batchOf(fmt.Sprintf(idempotent, i), "k=v")) })
		if got := findingsOf(t, s.r)[0]; got.Severity.String()+" "+got.Rule != want {
			t.Errorf("error %d: %s", code, got.Text)
		}
	}
}

func TestWindow(t *testing.T) {
	s, r := newScene(t), report.New(codec, "4.4")
	r.Window = time.Minute
	s.write(0, -1, 10, batchOf("", "k=v"))
	feed.Packets(t, codec, s.r.Packets, r)
	if len(r.Incidents().Rows()) == 0 {
		t.Fatal("no finding")
	}
	if err := r.Tick(&traffic.Summary{Now: s.r.Now.Add(2 * time.Minute)}); err != nil || len(r.Incidents().Rows()) > 0 {
		t.Errorf("%v, %+v", err, r.Incidents().Rows())
	}
}

func TestOrderOfRulesDoesNotMatter(t *testing.T) {
	reversed := slices.Clone(sharedRules)
	slices.Reverse(reversed)
	for _, rule := range testsize.Sample(report.Descriptions(), 3) {
		if !hasScenes(rule) {
			continue
		}
		packets, _ := trafficOf(t, rule.Name, true)
		r, backwards := newReport(), reportOf(reversed...)
		feed.Packets(t, codec, packets, r)
		feed.Packets(t, codec, packets, backwards)
		if got, want := scenes.Format(backwards.Incidents().Rows()), scenes.Format(r.Incidents().Rows()); got != want {
			t.Errorf("%s:\n%swant:\n%s", rule.Name, got, want)
		}
	}
}

func TestPanicOfARule(t *testing.T) {
	broken := &check.Rule{Name: "broken", Find: func(q *check.Pass) {
		q.Report(check.SeenAt(), nil, "half a finding")
		q.Report(nil, nil, "a finding without evidence")
	}}
	s, r := newScene(t), reportOf(append([]*check.Rule{broken}, sharedRules...)...)
	s.write(0, -1, 10, batchOf("", "k=v"))
	feed.Packets(t, codec, s.r.Packets, r)
	if all := r.Incidents().Rows(); all[0].Rule != "message-too-large" || strings.Contains(scenes.Format(all), "half a finding") {
		t.Errorf("findings:\n%s", scenes.Format(all))
	}
	if err := r.Err(); err == nil || !strings.Contains(err.Error(), "rule broken") || !slices.Contains(r.Coverage().Gaps, "the rule broken has failed") {
		t.Errorf("error %v, gaps %q", err, r.Coverage().Gaps)
	}
}

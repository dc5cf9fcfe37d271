package rules_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/testkit/synth"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

// report returns the findings in recorded traffic.
func report(t *testing.T, r *synth.Recorder) []finding.Finding {
	found := newReport()
	r.Run(t, codec, found)
	return found.Findings()
}

// scene is the traffic of one client.
type scene struct {
	*synth.App
	r *synth.Recorder
	t *testing.T
}

const (
	clientAddr = "10.0.0.5:50001"
	brokerAddr = "10.0.0.9:9092"
)

func (s *scene) wait(d time.Duration) { s.r.Now = s.r.Now.Add(d) }

// reconnect opens another connection of the client.
func (s *scene) reconnect(port int) {
	s.App = s.r.App(s.t, codec, "app", fmt.Sprintf("10.0.0.5:%d", port), brokerAddr)
}

// produce sends a batch of n records to a partition of the topic orders.
func (s *scene) produce(partition, n int, batch string) {
	s.produced(partition, n, batch, 0)
}

func (s *scene) produced(partition, n int, batch string, took time.Duration) {
	s.t.Helper()
	records := strings.TrimSuffix(strings.Repeat(`{"value":"QUJD"},`, n), ",")
	s.Request("Produce", 9, fmt.Sprintf(`{"acks":-1,"topicData":[{"name":"orders","partitionData":[{"index":%d,"records":[{%s"records":[%s]}]}]}]}`, partition, batch, records))
	s.wait(took)
	s.Respond(fmt.Sprintf(`{"responses":[{"name":"orders","partitionResponses":[{"index":%d}]}]}`, partition))
}

func (s *scene) join(generation int, reason string) {
	s.t.Helper()
	s.Call("JoinGroup", 9, fmt.Sprintf(`{"groupId":"billing","protocolType":"consumer","protocols":[],"reason":%q}`, reason), fmt.Sprintf(`{"generationId":%d}`, generation))
}

func (s *scene) heartbeats(n, error int, pause time.Duration) {
	s.t.Helper()
	for range n {
		s.Call("Heartbeat", 4, `{"groupId":"billing"}`, fmt.Sprintf(`{"errorCode":%d}`, error))
		s.wait(pause)
	}
}

const idempotent = `"producerId":7,"producerEpoch":0,"baseSequence":%d,`

// sample is traffic for a rule: some with a problem, and similar traffic without it.
type sample struct {
	rule       string
	text       string // of the finding
	bad, clean func(*scene)
}

var samples = []sample{
	{
		"rebalances", `Group "billing" rebalanced 3 times`,
		func(s *scene) {
			s.join(1, "")
			s.join(2, "poll timeout has expired")
			s.join(3, "poll timeout has expired")
			s.Call("LeaveGroup", 3, `{"groupId":"billing"}`, `{}`)
			s.join(4, "")
		},
		func(s *scene) {
			for range 10 {
				s.join(1, "")
			}
		},
	},
	{
		"sequence-gap", `Client "app" skipped sequence numbers in orders/0`,
		func(s *scene) {
			s.produce(0, 5, fmt.Sprintf(idempotent, 0))
			s.produce(0, 5, fmt.Sprintf(idempotent, 10))
		},
		func(s *scene) {
			s.produce(0, 5, fmt.Sprintf(idempotent, 0))
			s.produce(0, 5, fmt.Sprintf(idempotent, 5))
			s.produce(0, 5, fmt.Sprintf(idempotent, 5)) // a retry
			s.produce(0, 5, fmt.Sprintf(idempotent, 10))
		},
	},
	{
		"not-idempotent", `Client "app" writes without idempotence to "orders"`,
		func(s *scene) { s.produce(0, 1, "") },
		func(s *scene) { s.produce(0, 1, fmt.Sprintf(idempotent, 0)) },
	},
	{
		"tiny-batches", `Client "app" sends 101 batches a second of less than 1 kB to "orders"`,
		func(s *scene) {
			for range 101 {
				s.produced(0, 1, "", 10*time.Millisecond)
			}
		},
		func(s *scene) { // few in each second
			for range 101 {
				s.produced(0, 1, "", 100*time.Millisecond)
			}
		},
	},
	{
		"no-compression", `Client "app" sends batches of 12 kB and more without compression to "orders"`,
		func(s *scene) {
			for range 100 {
				s.produce(0, 2000, "")
			}
		},
		func(s *scene) {
			for range 100 {
				s.produce(0, 200, "")
			}
		},
	},
	{
		"short-connections", `Client "app" opened 50 connections for 150 requests`,
		func(s *scene) {
			for i := range 50 {
				s.reconnect(40000 + i)
				s.heartbeats(3, 0, 0)
			}
		},
		func(s *scene) {
			for i := range 50 {
				s.reconnect(40000 + i)
				s.heartbeats(6, 0, 0)
			}
		},
	},
}

// TestRules shows that each rule can report a problem, and does not always do so.
func TestRules(t *testing.T) {
	for _, test := range allSamples() {
		for _, bad := range []bool{true, false} {
			s := &scene{r: &synth.Recorder{}, t: t}
			s.App = s.r.App(t, codec, "app", clientAddr, brokerAddr)
			if bad {
				test.bad(s)
			} else {
				test.clean(s)
			}
			found := report(t, s.r)
			i := slices.IndexFunc(found, func(f finding.Finding) bool { return f.Rule == test.rule })
			if i >= 0 != bad {
				t.Errorf("%s: found %v, want %v in %+v", test.rule, i >= 0, bad, found)
			} else if bad && (found[i].Text != test.text || found[i].Count == 0 || found[i].Remedy == "") {
				t.Errorf("%s: %+v\nwant %s", test.rule, found[i], test.text)
			}
		}
	}
}

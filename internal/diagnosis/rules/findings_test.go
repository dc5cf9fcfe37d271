package rules_test

import (
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/rules"
	"github.com/kscope/kscope/internal/testkit/certs"
	"github.com/kscope/kscope/internal/testkit/synth"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

// report returns the findings in recorded traffic.
func report(t *testing.T, r *synth.Recorder) []finding.Finding {
	found := rules.New(codec, "4.4")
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

func (s *scene) login(error int, lifetime time.Duration) {
	s.t.Helper()
	s.Call("SaslHandshake", 1, `{"mechanism":"PLAIN"}`, `{"mechanisms":["PLAIN"]}`)
	s.Call("SaslAuthenticate", 2, `{"authBytes":"AGFsaWNlAHNlY3JldA=="}`,
		fmt.Sprintf(`{"errorCode":%d,"errorMessage":null,"authBytes":"","sessionLifetimeMs":%d}`, error, lifetime.Milliseconds()))
}

func (s *scene) metadata(host string, port int) {
	s.t.Helper()
	s.Call("Metadata", 9, `{"topics":[{"name":"orders"}]}`, fmt.Sprintf(`{"brokers":[{"nodeId":1,"host":%q,"port":%d}]}`, host, port))
}

func (s *scene) heartbeats(n, error int, pause time.Duration) {
	s.t.Helper()
	for range n {
		s.Call("Heartbeat", 4, `{"groupId":"billing"}`, fmt.Sprintf(`{"errorCode":%d}`, error))
		s.wait(pause)
	}
}

// handshake opens a connection with TLS to a broker whose certificate has an end.
func (s *scene) handshake(end time.Time) {
	s.t.Helper()
	template := certs.Server("broker")
	template.NotAfter = end
	cert := certs.Issue(s.t, tls.Certificate{}, template)
	conn := s.r.Dial("10.0.0.5:50002", "10.0.0.9:9093")
	client, broker := conn.Pipe()
	done := make(chan error)
	go func() {
		done <- tls.Server(broker, &tls.Config{Certificates: []tls.Certificate{cert}, MaxVersion: tls.VersionTLS12}).Handshake()
	}()
	if err := errors.Join(tls.Client(client, &tls.Config{InsecureSkipVerify: true}).Handshake(), <-done); err != nil {
		s.t.Fatal(err)
	}
	conn.Close()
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
		"refused-version", "Client app at 10.0.0.5 uses Fetch v3, which Kafka 4.4 does not support",
		func(s *scene) { s.Call("Fetch", 3, `{}`, `{}`) },
		func(s *scene) { s.Call("Fetch", 4, `{}`, `{}`) },
	},
	{
		"authentication-rejected", "Brokers rejected user alice of client app at 10.0.0.5: SASL_AUTHENTICATION_FAILED",
		func(s *scene) { s.login(58, 0) },
		func(s *scene) { s.login(0, 0) },
	},
	{
		"tls-failed", "Connections from 10.0.0.5 to 10.0.0.9:9092 failed 1 time: the broker uses TLS, but not the client",
		func(s *scene) {
			s.Request("ApiVersions", 0, `{}`)
			s.Conn.Send(synth.Broker, []byte("\x15\x03\x03\x00\x02\x02\x0a"))
			s.Conn.Close()
		},
		func(s *scene) { s.handshake(synth.Start.AddDate(1, 0, 0)) },
	},
	{
		"certificate-expires", "The certificate of broker 10.0.0.9:9093 expires within 30 days: CN=broker on 2026-01-12",
		func(s *scene) { s.handshake(synth.Start.AddDate(0, 0, 10)) },
		func(s *scene) { s.handshake(synth.Start.AddDate(1, 0, 0)) },
	},
	{
		"authentication-expired", "Client app at 10.0.0.5 sent 1 request after its authentication had expired",
		func(s *scene) { s.login(0, time.Minute); s.wait(2 * time.Minute); s.heartbeats(1, 0, 0) },
		func(s *scene) {
			s.login(0, time.Minute)
			s.wait(50 * time.Second)
			s.login(0, time.Minute)
			s.wait(50 * time.Second)
			s.heartbeats(1, 0, 0)
		},
	},
	{
		"local-address", "Client app at 10.0.0.5 learned the address localhost:9092, which is its own machine",
		func(s *scene) { s.metadata("localhost", 9092) },
		func(s *scene) { s.metadata("10.0.0.9", 9092) },
	},
	{
		"unreachable-address", "Client app at 10.0.0.5 cannot connect to 10.0.0.10:9092, an address that it learned from a broker",
		func(s *scene) {
			s.metadata("10.0.0.10", 9092)
			s.r.Refuse("10.0.0.5:50002", "10.0.0.10:9092")
			s.r.Refuse("10.0.0.5:50003", "10.0.0.10:9092")
		},
		func(s *scene) { // nobody told the client this address
			s.metadata("10.0.0.10", 9092)
			s.r.Refuse("10.0.0.5:50002", "10.0.0.11:9092")
			s.r.Refuse("10.0.0.5:50003", "10.0.0.11:9092")
		},
	},
	{
		"malformed-request", "Client app at 10.0.0.5 sent a malformed request 1 time: Heartbeat v4",
		func(s *scene) {
			s.Request("Heartbeat", 4, `{}`)
			s.spoil()
		},
		func(s *scene) { s.Request("Heartbeat", 4, `{}`) },
	},
	{
		"malformed-response", "Client app at 10.0.0.5 got a malformed response from 10.0.0.9:9092 1 time: Heartbeat v4",
		func(s *scene) {
			s.beat(0)
			s.spoil()
		},
		func(s *scene) { s.beat(0) },
	},
	{
		"unmatched-response", "Broker 10.0.0.9:9092 responded 1 time without a matching request, to 10.0.0.5:50001",
		func(s *scene) {
			s.Request("Heartbeat", 4, `{}`)
			s.Request("Heartbeat", 4, `{}`)
			s.Swap()
			s.Respond(`{}`)
			s.Respond(`{}`)
		},
		func(s *scene) {
			s.Request("Heartbeat", 4, `{}`)
			s.Request("Heartbeat", 4, `{}`)
			s.Respond(`{}`)
			s.Respond(`{}`)
		},
	},
	{
		"failing-requests", "10 of 20 requests of client app at 10.0.0.5 failed with NOT_COORDINATOR: Heartbeat for group billing",
		func(s *scene) { s.heartbeats(10, 16, time.Second); s.heartbeats(10, 0, time.Second) },
		func(s *scene) { s.heartbeats(5, 16, time.Second); s.heartbeats(20, 27, time.Second) },
	},
	{
		"retries-without-pause", "Client app at 10.0.0.5 repeated failed requests 10 times without a pause: Heartbeat with NOT_COORDINATOR",
		func(s *scene) { s.heartbeats(11, 16, time.Millisecond) },
		func(s *scene) { s.heartbeats(11, 16, 100*time.Millisecond) },
	},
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
		"throttled", "A quota delayed client app at 10.0.0.5 1 time, in Heartbeat",
		func(s *scene) { s.Call("Heartbeat", 4, `{}`, `{"throttleTimeMs":100}`) },
		func(s *scene) { s.Call("Heartbeat", 4, `{}`, `{}`) },
	},
	{
		"slow-partition", "10 of 10 Produce requests for orders/3 took more than 10 times as long as usual, on broker 10.0.0.9:9092",
		func(s *scene) {
			for range 100 {
				s.produced(0, 1, "", time.Millisecond)
			}
			for range 10 {
				s.produced(3, 1, "", 100*time.Millisecond)
			}
		},
		func(s *scene) {
			for i := range 110 {
				s.produced(i/100*3, 1, "", 100*time.Millisecond)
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
		"not-idempotent", `Client app at 10.0.0.5 writes without idempotence to "orders"`,
		func(s *scene) { s.produce(0, 1, "") },
		func(s *scene) { s.produce(0, 1, fmt.Sprintf(idempotent, 0)) },
	},
	{
		"tiny-batches", `Client app at 10.0.0.5 sends 101 batches a second of less than 1 kB to "orders"`,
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
		"no-compression", `Client app at 10.0.0.5 sends batches of 12 kB and more without compression to "orders"`,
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

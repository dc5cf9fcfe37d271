package logline

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/diagnosis/cause"
)

// stepTexts returns the entries for the names of steps.
func stepTexts() map[string]string {
	const (
		python  = "kafka.conn: <BrokerConnection node_id=1 host=b:9092 <connecting>>"
		java    = "[Consumer clientId=a, groupId=g] "
		unknown = "org.apache.kafka.common.errors.UnknownTopicOrPartitionException: no such topic"
		server  = " (kafka.server.BrokerServer)"
	)
	return map[string]string{
		"...":        "...",
		"connects":   "INFO " + python + ": Connection complete.",
		"member":     "INFO kafka.coordinator: Successfully joined group g",
		"refused":    "ERROR Connect attempt to " + python + " returned error 111. Disconnecting.",
		"closed":     "ERROR " + python + ": socket disconnected",
		"no-name":    "ERROR kafka.conn: DNS lookup failed for b:9092",
		"other-name": "ERROR kafka.conn: DNS lookup failed for c:9092",
		"expired":    "ERROR Expiring 1 record(s) for orders-0:120000 ms has passed since batch creation",
		"metadata":   "INFO " + java + "Cluster ID: q1Sh",
		"idle":       "INFO " + java + "Node -1 disconnected.",
		"joins":      "INFO " + java + "Successfully joined group with generation 1",
		"finds":      "INFO " + java + "Discovered group coordinator b:9092 (id: 2147483645 rack: null)",
		"no-seed":    "WARN " + java + "Connection to node -1 (s/10.0.0.1:9092) could not be established.",
		"no-node":    "WARN " + java + "Connection to node 2 (b/10.0.0.2:9092) could not be established.",
		"password":   "ERROR " + java + "Authentication failed: Invalid username or password",
		"no-topic":   "WARN " + java + "Error while fetching metadata with correlation id 3 : {t=UNKNOWN_TOPIC_OR_PARTITION}",
		"lookup":     "ERROR [AdminClient clientId=ui] Lookup of t failed\n" + unknown,
		"send":       "ERROR [Producer clientId=p] Send to t failed\n" + unknown,
		"caller":     "ERROR Application run failed\n" + unknown,
		"range":      "ERROR " + java + "OFFSET_OUT_OF_RANGE",
		"no-group":   "WARN " + java + "COORDINATOR_NOT_AVAILABLE",
		"scram":      "ERROR rdkafka: invalid credentials with SASL mechanism SCRAM-SHA-512",
		"old":        "INFO librdkafka v2.0.2 initialized",
		"recent":     "INFO librdkafka v2.10.0 initialized",
		"started":    "INFO [KafkaRaftServer nodeId=1] Kafka Server started",
		"stops":      "INFO [BrokerServer id=1] Transition from STARTED to SHUTTING_DOWN",
		"replay":     "INFO Replayed BrokerRegistrationChangeRecord(brokerId=1, brokerEpoch=7, fenced=-1)",
		"2-stops":    "INFO Unfenced broker 2 has requested and been granted a controlled shutdown.",
		"2-is-up":    "INFO The request from broker 2 to unfence has been granted",
		"no-voter":   "WARN [RaftManager id=1] Connection to node 2 (/10.0.0.2:9093) could not be established.",
		"no-leader":  "WARN [ReplicaFetcher leaderId=2] failed\njava.io.IOException: Connection to b:9092 (id: 2 rack: null) failed.",
		"trace":      "INFO [ReplicaFetcher leaderId=2] ended\njava.io.IOException: Client was shutdown before response was read",
		"replicas":   "ERROR NotEnoughReplicasException" + server,
		"port":       "ERROR Socket server failed to bind to 0.0.0.0:9092: Address already in use" + server,
		"denied":     "ERROR [BrokerLifecycleManager id=1] CLUSTER_AUTHORIZATION_FAILED",
		"writes":     "INFO writing 1 messages to orders (partition: 0)",
		"no-dial":    "ERROR kafka.(*Client).Produce: dial tcp 10.0.0.2:9092: connect: connection refused",
		"no-dial-3":  "ERROR kafka.(*Client).Produce: dial tcp 10.0.0.9:0->10.0.0.3:9092: connect: connection refused",
		"gives-up":   "ERROR kafka.errors.NoBrokersAvailable",
		"standby":    "INFO received empty assignments for group, g as member m",
		"commits":    "INFO committed offsets for group g:",
		"expires":    "INFO Member m in group g has failed, removing it from the group" + server,
		"drops":      "INFO [RaftManager id=1] Node -2 disconnected.",
		"cancels":    "INFO [RaftManager id=1] Cancelled in-flight FETCH request due to node 2 being disconnected",
		"begins":     "INFO starting (kafka.server.KafkaServer)",
		"2-started":  "INFO [KafkaRaftServer nodeId=2] Kafka Server started",
		"repairs":    "WARN Corruption found in segment 0, truncating to offset 4415 (kafka.log.LogLoader)",
		"ephemeral":  "ERROR Error while creating ephemeral at /brokers/ids/1 (kafka.zk.KafkaZkClient)",
		"exists":     "ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)\na.KeeperException$NodeExistsException: NodeExists",
		"crashes":    "ERROR Fatal error during KafkaServer startup\na.ZebraException: no grass",
		"no-zk":      "WARN Session 0x0 for server z:2181 (org.apache.zookeeper.ClientCnxn)\njava.net.ConnectException: Connection refused",
		"has-zk":     "INFO Session establishment complete on server z:2181 (org.apache.zookeeper.ClientCnxn)",
		"exits":      "ERROR Exiting Kafka. (kafka.Kafka$)",
		"no-self":    "WARN [Controller id=1, targetBrokerId=1] Connection to node 1 (b/10.0.0.1:9092) could not be established.",
		"app-begins": "INFO Starting Billing using Java 21",
		"app-ready":  "INFO Started Billing in 2.1 seconds (process running for 2.5)",
		"app-fails":  "ERROR Application run failed\na.ConfigException: No resolvable bootstrap urls given in bootstrap.servers",
		"too-large":  "ERROR a.RecordTooLargeException: The message is 9 bytes when serialized which is larger than 8",
		"loading":    "ERROR kafkajs [Consumer] Crash: KafkaJSProtocolError: The coordinator is loading and hence can't process requests",
		"restarts":   "ERROR kafkajs [Consumer] Restarting the consumer in 300ms",
		"has-joined": "INFO kafkajs [ConsumerGroup] Consumer has joined the group",
		"odd":        "WARN The moon is in phase 3" + server,
	}
}

// runTexts returns the entries for further steps, about starts and waits.
func runTexts() map[string]string {
	return map[string]string{
		"duplicate":  "INFO Unable to register broker 1 because the controller returned error DUPLICATE_BROKER_REGISTRATION (kafka.server.BrokerServer)",
		"signal":     "INFO Terminating process due to signal SIGINT",
		"launch":     "INFO Registered kafka:type=kafka.Log4jController MBean",
		"no-id":      "kafka-storage: error: argument --cluster-id/-t: expected one argument",
		"no-format":  "ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)\na.RuntimeException: No readable meta.properties files found.",
		"no-log4j":   "ERROR Could not read configuration file from URL [file:/etc/kafka/log4j.properties].",
		"ignores":    "ERROR Ignoring configuration file [file:/etc/kafka/log4j.properties].",
		"ignores-2":  "ERROR Ignoring configuration file [file:/etc/kafka/other.properties].",
		"no-class":   "Error: Could not find or load main class a.Ready\nCaused by: java.lang.ClassNotFoundException: a.kafka.Ready",
		"no-acl":     "ERROR [Consumer clientId=a, groupId=g] Offset commit failed on partition t-1 at offset 12: Group authorization failed.",
		"no-beat":    "INFO [Consumer clientId=a, groupId=g] Group coordinator b:9092 is unavailable or invalid due to cause: session timed out without receiving a heartbeat response.",
		"waits":      "ERROR Could not publish\norg.apache.kafka.common.errors.TimeoutException: Topic bills not present in metadata after 60000 ms.",
		"sent":       "INFO Wrote bill 7 to bills-2 at offset 15",
		"sent-other": "INFO Wrote bill 7 to bills-old-2 at offset 15",
	}
}

// spelled returns a log for steps of the form "SECONDS NAME", with commas between them. A step can end
// with "*N", which repeats it each second.
func spelled(steps string) string {
	var lines []string
	texts := stepTexts()
	maps.Copy(texts, runTexts())
	for step := range strings.SplitSeq(steps, ", ") {
		at, name, _ := strings.Cut(step, " ")
		name, times, _ := strings.Cut(name, "*")
		start, _ := strconv.Atoi(at)
		n, _ := strconv.Atoi(times)
		for i := range max(n, 1) {
			lines = append(lines, fmt.Sprint(start+i, " ", texts[name]))
		}
	}
	return logOf(lines...)
}

func TestStories(t *testing.T) {
	explain := explainer()
	for _, c := range []struct{ steps, want, says string }{
		{"0 connects, 70 closed, 70 refused*3, 74 no-name, 78 connects", "(broker-away)", "Broker 1 was away from 2026-03-02 00:01:00 to 00:01:08."},
		{"0 connects, 70 refused*400, 480 connects", "broker-away", "over"},
		{"0 connects, 70 refused*3, 74 no-name", "broker-down", "does not show that the broker is back"},
		{"0 connects, 70 other-name", "unknown-host", ""},
		{"0 metadata, 30 no-node*20", "advertised-listener", ""},
		{"0 metadata, 900 no-seed*20", "broker-unreachable", ""},
		{"0 metadata, 900 no-node*20", "broker-down", "has ever worked"},
		{"0 connects, 70 refused*3, 900 connects", "(broker-away)", "at least 00:01:02, and back by"},
		{"0 connects, 70 refused, 78 connects, 900 refused", "broker-down (broker-away)", ""},
		{"0 connects, 70 refused*130, 200 expired, 201 connects", "broker-away <delivery-timeout", ""},
		{"0 connects, 70 refused, 75 connects, 170 refused, 175 connects, 270 refused, 275 connects, 370 refused, 375 connects", "broker-away", ""},
		{"0 connects, 0 member, 70 closed*20", "broker-down", ""},
		{"0 connects, 0 closed, 900 connects, 900 closed", "connection-closed", "security_protocol"},
		{"0 connects, 900 closed", "connection-closed", "has worked with its configs"},
		{"0 refused*3, 9 connects", "(advertised-listener)", "over"},
		{"0 metadata, 0 finds, 0 no-node*20, 900 metadata, 900 no-node*20, 920 finds", "advertised-listener", ""},
		{"0 joins, 70 no-node*5, 80 finds", "(broker-away)", "Broker 2"},
		{"0 idle*40", "bootstrap-disconnected", "ongoing"},
		{"0 password, 600 joins", "bad-credentials", "over"},
		{"0 joins, 1 ..., 600 password", "bad-credentials", "new"},
		{"0 joins, 20 no-topic, 21 range*5", "offset-beyond-end (unknown-topic)", "created again"},
		{"0 no-group*2, 60 range*5", "offset-out-of-range (no-coordinator)", ""},
		{"0 no-topic, 1 joins, 21 range*5", "offset-out-of-range (unknown-topic)", ""},
		{"0 ..., 70 lookup, 75 ...", "(unknown-topic)", "only briefly"},
		{"0 ..., 70 lookup*60, 135 ...", "unknown-topic", ""},
		{"0 ..., 70 lookup", "unknown-topic", ""},
		{"0 ..., 70 lookup, 70 caller, 75 ...", "unknown-topic", ""},
		{"0 ..., 70 send, 75 ...", "unknown-topic", ""},
		{"0 scram", "bad-credentials", "before 2.6.1"},
		{"0 old, 1 scram", "scram-nonce", ""},
		{"0 recent, 1 scram", "bad-credentials", ""},
		{"0 started, 70 stops, 75 replay, 90 started", "(broker-restart)", "00:01:00 to 00:01:20"},
		{"0 ..., 70 2-stops, 70 trace, 75 no-voter*5, 90 2-is-up", "(broker-restart)", "over"},
		{"0 ..., 70 2-stops, 71 replicas*20, 95 no-voter", "not-enough-replicas (broker-restart)", ""},
		{"0 ..., 70 2-stops, 75 no-voter*400", "broker-down", ""},
		{"0 started, 70 no-voter*5, 75 no-leader*5", "broker-down", "Broker 2"},
		{"0 started, 1 no-leader*30", "inter-broker-connection", ""},
		{"0 port, 60 started, 70 replicas", "not-enough-replicas port-in-use", ""},
		{"0 started, 60 port", "port-in-use", ""},
		{"0 writes, 70 no-dial*4, 300 writes", "(broker-missed)", "does not show whether the broker is back"},
		{"0 writes, 70 no-dial*4, 90 writes", "advertised-listener", ""},
		{"0 writes, 70 no-dial*4, 300 writes, 310 no-dial-3", "broker-down (broker-missed)", "kscope doctor 10.0.0."},
		{"0 writes, 70 no-dial*4, 300 writes, 310 no-dial-3*90", "advertised-listener (broker-missed)", ""},
		{"0 writes, 1 no-dial-3", "advertised-listener", "kscope doctor 10.0.0.3:9092"},
		{"0 writes, 70 no-dial*90, 900 writes", "advertised-listener", ""},
		{"0 writes, 1 no-dial*4, 300 no-dial*4, 900 writes", "advertised-listener", ""},
		{"0 writes, 70 no-dial, 170 no-dial, 270 no-dial, 370 no-dial, 900 writes", "broker-missed", ""},
		{"0 writes, 70 no-dial*4, 75 gives-up, 300 writes", "broker-down", ""},
		{"0 connects, 70 refused*4, 300 writes", "broker-down", ""},
		{"0 member, 1 standby, 60 commits", "(no-assignment)", "usual"},
		{"0 member, 1 standby, 60 member, 61 standby", "no-assignment", ""},
		{"0 started, 70 stops, 90 started, 135 expires*3", "(broker-restart)", ""},
		{"0 started, 70 stops, 90 started, 300 expires", "session-timeout (broker-restart)", ""},
		{"0 started, 70 no-voter*400, 115 expires", "broker-down", ""},
		{"0 ..., 1 drops*9, 15 started, 40 2-stops, 41 cancels, 42 drops, 55 2-is-up", "(broker-restart)", ""},
		{"0 joins, 20 no-acl*60, 80 no-beat, 81 no-acl*20", "group-acl <session-timeout", ""},
		{"0 denied", "cluster-acl", "ClusterAction"},
	} {
		r := explain(spelled(c.steps))
		if got := verdicts(r); got != c.want {
			t.Errorf("%s: got %q, want %q", c.steps, got, c.want)
			continue
		}
		p := r.Problems[0]
		if text := fmt.Sprintln(p.State, p.StateReason, p.Episodes, p.Before, p.Doubt, p.Remedy, p.Next); !strings.Contains(text, c.says) {
			t.Errorf("%s: %q is not in %s", c.steps, c.says, text)
		}
	}
}

func TestTheLogOfANodeExplainsThatOfAClient(t *testing.T) {
	empty := New(catalog.Builtin(), cause.New())
	for client, want := range map[string]string{
		"75 refused*5":  "(broker-restart)",
		"75 refused*90": "advertised-listener (broker-restart)",
		"75 no-node*5":  "advertised-listener (broker-restart)",
	} {
		l := empty.empty()
		for _, steps := range []string{client, "0 started, 70 stops, 90 started"} {
			if err := l.Read(steps, strings.NewReader(spelled(steps))); err != nil {
				t.Fatal(err)
			}
		}
		if got := verdicts(l.Report()); got != want {
			t.Errorf("%s: got %q, want %q", client, got, want)
		}
	}
}

func TestAClientGetsNoRemedyForNodes(t *testing.T) {
	r := explainer()(spelled("0 closed*20, 30 drops*20"))
	if len(r.Problems) != 2 {
		t.Fatal(verdicts(r))
	}
	for _, p := range r.Problems {
		if strings.Contains(p.Line, "RaftManager") != strings.Contains(p.Remedy, "other node") {
			t.Errorf("%s: %s", p.Line, p.Remedy)
		}
	}
}

func TestASilentProblemIsNotOngoing(t *testing.T) {
	p := explainer()(spelled("0 password, 900 ...")).Problems[0]
	if p.State != "" || p.Harmless || !strings.Contains(p.StateReason, "15m0s before the end") {
		t.Errorf("%+v", p)
	}
}

func TestRepeatedWarnings(t *testing.T) {
	explain := explainer()
	for steps, want := range map[string]int{
		"0 ..., 1 odd*9":                        1,
		"0 ..., 1 odd, 300 odd, 600 odd":        1,
		"0 ..., 1 odd*3":                        0,
		"0 ..., 1 2-stops, 2 odd*9, 20 2-is-up": 0,
	} {
		if r := explain(spelled(steps)); len(r.Warnings) != want || r.Unexplained > 0 {
			t.Errorf("%s: %+v", steps, r)
		}
	}
}

// TestLongerHealthyLogIsNoWorse also shows that no length hides a fault at the end.
func TestLongerHealthyLogIsNoWorse(t *testing.T) {
	hours := []string{
		"0 metadata, 540 idle, 1140 idle",
		"0 no-seed*4, 5 metadata, 6 joins",
		"0 no-topic*3, 3 metadata, 4 joins",
		"0 joins, 70 no-node*9, 80 finds",
		"0 connects, 70 closed, 70 refused*3, 74 no-name, 78 connects",
		"0 stops, 20 no-voter*2, 25 started",
		"0 2-stops, 0 trace, 5 no-voter*9, 20 2-is-up",
	}
	explain := explainer()
	for seed := range uint64(6) {
		random, log := rand.New(rand.NewPCG(seed, 0)), ""
		for hour := range 40 {
			for step := range strings.SplitSeq(hours[random.IntN(len(hours))], ", ") {
				at, name, _ := strings.Cut(step, " ")
				seconds, _ := strconv.Atoi(at)
				log += spelled(fmt.Sprint(3600*hour+seconds, " ", name))
			}
			if hour%13 != 0 {
				continue
			}
			r := explain(log + spelled(fmt.Sprint(3600*hour+2000, " ...")))
			if slices.ContainsFunc(r.Problems, func(p Problem) bool { return !p.Harmless }) {
				t.Errorf("seed %d, hour %d: %s", seed, hour, verdicts(r))
			}
		}
		if got := verdicts(explain(log + spelled("200000 connects, 200100 refused*9"))); !strings.HasPrefix(got, brokerDown) {
			t.Errorf("seed %d, with a fault: %s", seed, got)
		}
	}
}

func TestSpellsAreBounded(t *testing.T) {
	l, steps := New(catalog.Builtin(), cause.New()), "0 metadata"
	l.spells = maxSpells - 5
	for i := range 50 {
		steps += fmt.Sprintf(", %d idle", 600*(i+1))
	}
	if err := l.Read("", strings.NewReader(spelled(steps))); err != nil {
		t.Fatal(err)
	}
	if r := l.Report(); l.spells != maxSpells || len(r.Problems) > 0 || r.Routine != 50 {
		t.Errorf("%d spells: %+v", l.spells, r)
	}
}

func TestAddressOf(t *testing.T) {
	for line, want := range map[string]string{
		"10:00:00 node 1 (b/10.0.0.1:9092)":        "b:9092",
		"node 1 (b/<unresolved>:9092)":             "b:9092",
		"dial tcp 10.0.0.7:41000->10.0.0.1:9092":   "10.0.0.1:9092",
		"[conn.py:1200] ssl://b-1.example:9093/1":  "b-1.example:9093",
		"failed (a.b.NetworkClient:1047) at :9092": "",
	} {
		if got := addressOf([]byte(line)); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

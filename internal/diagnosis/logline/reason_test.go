package logline

import (
	"strings"
	"testing"
)

func TestReasons(t *testing.T) {
	explain := explainer()
	for line, want := range map[string]string{
		"SaslAuthenticationException: the account is locked until Monday":                                                                  "the account is locked until Monday",
		"ERROR a.SendException\nCaused by: UnknownServerException: tenant has no billing plan":                                             "tenant has no billing plan",
		"SaslAuthenticationException: Authentication failed: Invalid username or password":                                                 "",
		"UnknownTopicOrPartitionException: This server does not host this topic-partition.":                                                "",
		"One or more records have been rejected due to 1 record errors: [RecordError(batchIndex=0, message='tenant has no billing plan')]": "tenant has no billing plan",
		"ERROR NOT_LEADER_OR_FOLLOWER (topic: orders, partition: 3)":                                                                       "",
	} {
		if p := explain(line).Problems[0]; p.Reason != want || strings.HasSuffix(p.Doubt, otherReason) != (want != "") {
			t.Errorf("%s: reason %q, doubt %q", line, p.Reason, p.Doubt)
		}
	}
	if p := explain("SaslAuthenticationException: the gateway refuses password=s3cret today").Problems[0]; p.Reason == "" || strings.Contains(p.Reason, "cret") {
		t.Errorf("reason %q", p.Reason)
	}
}

func TestRepeatedFailureToDecodeIsAnError(t *testing.T) {
	routine := strings.Repeat("2027/01/04 12:58:51 shipped an order\n", 2*maxExcerpt)
	for _, c := range []struct {
		line        string
		times, want int
	}{
		{"json: cannot unmarshal string into Go struct field .Amount of type float64", 3, 3},
		{"INFO skipping: invalid character 'x' looking for beginning of value", 5, 5},
		{"could not decode the order", 2, 0},
		{"DEBUG could not decode the order", 5, 0},
		{"decoded the order", 5, 0},
	} {
		r := explainer()(routine + strings.Repeat("2027/01/04 12:59:06 "+c.line+"\n", c.times))
		if r.Unexplained != c.want {
			t.Errorf("%s: %d errors, want %d", c.line, r.Unexplained, c.want)
		}
	}
}

func TestRetriedBatchIsHarmlessIfTheLogGoesOn(t *testing.T) {
	const retry = "2027-01-04 12:53:29,813 WARN [Producer clientId=p] Got error produce response with correlation id 20 on " +
		"topic-partition orders-2, retrying (2147483646 attempts left). Error: OUT_OF_ORDER_SEQUENCE_NUMBER\n"
	later := strings.Repeat("2027-01-04 12:59:00,000 INFO shipped an order\n", fewEntries)
	for text, want := range map[string]bool{retry + later: true, retry: false, strings.Repeat(retry, 30) + later: false} {
		if got := explainer()(text).Problems[0].Harmless; got != want {
			t.Errorf("%d lines: harmless is %t", strings.Count(text, "\n"), got)
		}
	}
}

func TestPunctuationDoesNotMatter(t *testing.T) {
	explain := explainer()
	for line, want := range map[string]string{
		"SASL_AUTHENTICATION_FAILED (Session too short)":       "session-too-short",
		"kafka: login failed - Invalid authentication payload": "iam-denied",
		"No such configuration property 'a.b'":                 "invalid-client-config",
		"SASL_AUTHENTICATION_FAILED, Access denied":            "iam-denied?",
		"ERROR Access denied for the folder":                   "",
		"ERROR [Producer clientId=p] Node 1 disconnected":      "idle-disconnect",
	} {
		if got := ids(explain(line)); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestStateBesideItsReason(t *testing.T) {
	r := explainer()(`ERROR Exception caught during Deserialization, taskId: 0_0, topic: meters, partition: 2, offset: 5
org.apache.kafka.common.errors.SerializationException: Size of data received by IntegerDeserializer is not 4`)
	if got := verdicts(r); got != "fixed-size-value poison-record" || r.Problems[0].Record != "meters-2 at offset 5" {
		t.Errorf("%s in %+v", got, r.Problems)
	}
}

func TestUndecided(t *testing.T) {
	explain := explainer()
	for line, want := range map[string]string{
		"Timed out ProduceRequest in flight (after 20207ms, timeout #0)":   "kscope report",
		"kafka.errors.NoBrokersAvailable":                                  "kscope probe",
		"Connection to node -1 (b/10.0.0.1:9092) could not be established": "kscope probe b:9092",
		"TOPIC_AUTHORIZATION_FAILED":                                       "",
	} {
		if p := explain(line).Problems[0]; p.Undecided != (want != "") || !strings.HasPrefix(p.Next.Command, want) {
			t.Errorf("%s: %v, %s", line, p.Undecided, p.Next)
		}
	}
}

func TestFaultInALibrary(t *testing.T) {
	explain := explainer()
	const fault, own, library = "java.lang.NullPointerException\n", "\tat com.shop.Billing.run(Billing.java:1)\n", "\tat org.apache.kafka.clients.Metadata.update(Metadata.java:1)\n"
	for text, want := range map[string]string{
		fault + library + own: "library-bug",
		fault + "\tat java.base/java.util.Objects.requireNonNull(Objects.java:1)\n" + library: "library-bug",
		fault + own + library: "",
	} {
		if got := guesses(explain(text)); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestStatedReasonSelectsTheCause(t *testing.T) {
	explain := explainer()
	for line, want := range map[string]string{
		"consumer/broker/1 disconnecting due to error processing FetchRequest: kafka: error decoding packet: invalid length": "malformed-message",
		"KafkaConnectionError: Unable to decode response":                                                                    "malformed-message",
		"consumer/broker/1 disconnecting due to error processing FetchRequest: EOF":                                          "connection-closed",
		"Invalid receive (size = 125829230 larger than 104857600)":                                                           "frame-too-large",
		"Commit failed: Broker: Coordinator load in progress":                                                                "coordinator-loading",
	} {
		if got := explain(line).Problems[0].ID; got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestReasonOfACodeIsQuoted(t *testing.T) {
	r := explainer()(`ERROR create failed: KafkaError{code=POLICY_VIOLATION,val=44,str="Topic replication factor must be 3"}`)
	if got := r.brief(&r.Problems[0]).Quote; got != "> Topic replication factor must be 3" {
		t.Errorf("got %q", got)
	}
}

package logline

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheWholeEntryDecides(t *testing.T) {
	const session = "%4|1735450081.508|SESSTMOUT|c#consumer-3| [thrd:main]: Consumer group session timed out after 10007 ms " +
		"without a successful response from the group coordinator (broker 0, last error was "
	const replicas = "')\na.InvalidReplicationFactorException: Replication factor: 3 larger than available brokers: 1."
	explain := explainer()
	for _, c := range []struct{ text, id, says string }{
		{session + "Success)", "session-timeout", "pauses"},
		{session + "Local: Broker transport failure)", "coordinator-lost", "log of that broker"},
		{"INFO Error processing CreatableTopic(name='orders" + replicas, "replication-factor", "Compare the replication factor"},
		{"INFO Error processing CreatableTopic(name='__consumer_offsets" + replicas, "replication-factor", "set offsets.topic.replication.factor=1"},
		{"kafka.errors.UnrecognizedBrokerVersion: UnrecognizedBrokerVersion", "tls-required", ""},
		{"kafka.errors.UnrecognizedBrokerVersion: api_version (3, 2, 3) is not known", namedSetting, "the config api_version"},
		{"kafka.errors.UnrecognizedBrokerVersion: the zebra has eaten everything", "tls-required", otherReason},
		{"[WARN] read from broker errored (is SASL missing?); err: EOF", "sasl-required", libraryGuess},
		{"which happens when SASL is required but not provided: is SASL missing?", "sasl-required", libraryGuess},
		{"a.IllegalArgumentException: No security protocol defined for listener EXTERNAL_1", "listener-config", "Add EXTERNAL_1:PLAINTEXT"},
	} {
		r := explain(c.text)
		if len(r.Problems) != 1 {
			t.Errorf("%s: got %q", c.text, verdicts(r))
			continue
		}
		p := r.Problems[0]
		if text := fmt.Sprintln(p.Meaning, p.Remedy, p.Doubt); p.ID != c.id || !strings.Contains(text, c.says) {
			t.Errorf("%s: got %s: %s", c.text, p.ID, text)
		}
	}
}

func TestTheWriterSelectsTheCause(t *testing.T) {
	const (
		consumer = "ERROR [Consumer clientId=c, groupId=g] a."
		producer = "ERROR [Producer clientId=p] a."
		follower = "ERROR [ReplicaFetcher replicaId=1, leaderId=2, fetcherId=0] Error for partition orders-0 (kafka.server.ReplicaFetcherThread) a."
	)
	explain := explainer()
	for _, c := range []struct{ text, id, says string }{
		{producer + "RecordTooLargeException", "message-too-large", "Send smaller"},
		{consumer + "RecordTooLargeException", "fetch-too-small", "fetch.max.bytes"},
		{follower + "RecordTooLargeException", "fetch-too-small", "replica.fetch.max.bytes"},
		{"%3|1735450081.508|ERROR|app#consumer-1| [thrd:main]: Broker: Message size too large", "fetch-too-small", "its fetch"},
		{"ERROR Failed to consume: Failed to produce: Broker: Message size too large", "message-too-large", "Send smaller"},
		{producer + "CorruptRecordException", "corrupt-request", "wrong checksum"},
		{consumer + "CorruptRecordException", "corrupt-records", "that it has fetched"},
		{follower + "CorruptRecordException", "corrupt-records", "on the leader"},
		{producer + "InvalidRecordException", "invalid-record", "a key"},
		{consumer + "InvalidRecordException", "corrupt-records", "that it has fetched"},
		{consumer + "NotEnoughReplicasException", "not-enough-replicas", "__consumer_offsets"},
		{consumer + "RecordBatchTooLargeException", "segment-too-small", "__consumer_offsets"},
		{producer + "CoordinatorNotAvailableException", "no-coordinator", "transaction.state.log"},
		{consumer + "CoordinatorNotAvailableException", "no-coordinator", "__consumer_offsets"},
		{follower + "OffsetOutOfRangeException", "offset-out-of-range", "truncates its copy"},
		{follower + "UnknownTopicOrPartitionException", "unknown-topic", "log of the leader"},
	} {
		r := explain(c.text)
		if len(r.Problems) != 1 || r.Problems[0].ID != c.id || !strings.Contains(r.Problems[0].Meaning+r.Problems[0].Remedy, c.says) {
			t.Errorf("%s: want %s with %q, got %+v", c.text, c.id, c.says, r.Problems)
		}
	}
}

func TestIsHedged(t *testing.T) {
	const phrase = "the key is wrong"
	for form, want := range map[string]bool{
		"failed: %s":                       false,
		"failed (%s?)":                     true,
		"failed, maybe %s":                 true,
		"it may be down. %s":               false,
		"%s. is the broker running?":       false,
		"%s at /subjects?deleted=true":     false,
		"failed (maybe later); reason: %s": false,
	} {
		line := fmt.Sprintf(form, phrase)
		if start := strings.Index(line, phrase); isHedged([]byte(line), start, start+len(phrase)) != want {
			t.Errorf("%s: want %v", line, want)
		}
	}
}

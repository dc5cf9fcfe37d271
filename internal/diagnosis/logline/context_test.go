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

package rules_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/base/omitted"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

// polled plays some rounds, which are 5 s apart, and returns a line with each first finding of an incident and its fix.
func polled(t *testing.T, cluster string, rounds int, round string, prepare func(*doctor)) string {
	t.Helper()
	r := newReport()
	d := asking(r)
	prepare(d)
	script := fmt.Sprintf("%s\nrepeat %d every 5s as i\ntool call ListGroups@4\n%s\nend", cluster, rounds, round)
	feed.Packets(t, codec, state.Play(t, codec, script), d)
	noteCases(t, r.Incidents().Rows())
	var lines []string
	for _, in := range r.Incidents() {
		f := in.Root()
		lines = append(lines, fmt.Sprint(in.Severity(), " ", f.Rule, ": ", f.Text, " ", f.Evidence, " Fix: ", f.Fix, " ", f.Remedy))
	}
	return strings.Join(lines, "\n")
}

func wantOnly(t *testing.T, name, got string, has []string, lacks ...string) {
	t.Helper()
	for _, text := range has {
		if !strings.Contains(got, text) {
			t.Errorf("%s lacks %q:\n%s", name, text, got)
		}
	}
	for _, text := range lacks {
		if strings.Contains(got, text) {
			t.Errorf("%s has %q:\n%s", name, text, got)
		}
	}
}

func TestSilentBroker(t *testing.T) {
	for name, c := range map[string]struct {
		from, rounds, window int
		want                 []string
	}{
		"before the check": {0, 2, 0, []string{"error node-down: Broker 2 at 10.0.0.10:9092 accepts connections but does not answer", "thread dump"}},
		"during the check": {1, 8, 0, []string{"error node-down", "does not answer since", "orders/0 cannot be reached", "thread dump"}},
		"in a watch":       {2, 4, 60, []string{"warning node-down", "does not answer since"}},
	} {
		got := polled(t, "brokers 1,2\npartition orders/0 leader=2 replicas=2,1\ntool@2 versions", c.rounds, "tool@1 metadata orders", func(d *doctor) {
			d.Silent, d.Window = map[int32]int{1: -1, 2: c.from}, state.At(c.window).Sub(state.At(0))
		})
		wantOnly(t, name, got, c.want, "advertised.listeners", "firewall")
	}
}

func TestSilentBrokerWithAFullQueue(t *testing.T) {
	got := polled(t, "brokers 1,2\npartition orders/0 leader=2 replicas=2,1\ntool@2 versions", 8, "tool@1 metadata orders", func(d *doctor) {
		d.Silent, d.FullAfter = map[int32]int{1: -1, 2: 1}, 3
	})
	wantOnly(t, "the check", got, []string{"does not answer since", "thread dump"}, "unreachable", "advertised.listeners")
}

func TestBrokerToStartIsEligible(t *testing.T) {
	const describe = `tool call DescribeTopicPartitions@0 {} -> {"topics":[{"name":"orders","partitions":[{"leaderId":-1,%s}]}]}`
	for want, c := range map[string]struct{ partition, round string }{
		"Start broker 3 first: no other can lead orders/0": {"leader=-1 isr=", fmt.Sprintf(describe, `"eligibleLeaderReplicas":[3]`)},
		"Start broker 2 first: no other can lead orders/0": {"leader=-1 isr=", fmt.Sprintf(describe, `"eligibleLeaderReplicas":[],"lastKnownElr":[2]`)},
		"Start broker 3 first":                             {"leader=-1 isr=3", ""},
		"Start them;":                                      {"leader=-1 isr=", ""},
	} {
		cluster := "brokers 1\npartition orders/0 replicas=2,3 " + c.partition
		wantOnly(t, want, polled(t, cluster, 3, "tool@1 metadata orders\n"+strings.Replace(c.round, "tool", "tool@1", 1), func(*doctor) {}), []string{want}, "one of them")
	}
}

func TestRecordsWaitBelowTheMinimum(t *testing.T) {
	const round = `tool metadata orders
tool settings orders min.insync.replicas=%d
tool offsets orders/0=5
tool offsets orders/0=42 request={"replicaId":-2}`
	const cluster, sentence = "brokers 1\npartition orders/0 replicas=1,2 isr=1", "37 records wait in orders/0"
	wantOnly(t, "below", polled(t, cluster, 2, fmt.Sprintf(round, 2), func(*doctor) {}), []string{sentence}, "lost")
	wantOnly(t, "at the minimum", polled(t, cluster, 2, fmt.Sprintf(round, 1), func(*doctor) {}), []string{"Broker 2 is down"}, sentence, "lost")
}

func TestFailedDiskWithoutPermission(t *testing.T) {
	got := polled(t, "brokers 1,2\npartition orders/0 leader=-1 replicas=2 offline=2", 3, "tool@1 metadata orders", func(d *doctor) {
		d.Silent = map[int32]int{1: -1, 2: -1}
	})
	wantOnly(t, "the check", got, []string{"error directory-offline: A disk of broker 2 has probably failed, and orders/0 is offline"}, "advertised.listeners", "no-leader")
}

func TestEmptiedLogExplainsTheRewind(t *testing.T) {
	const round = `tool metadata orders
tool offsets orders/0={{i < 2 ? 800 : 90}}
tool committed orders/0={{i < 2 ? 800 : 90}}`
	got := polled(t, "partition orders/0", 5, round, func(*doctor) {})
	wantOnly(t, "a shorter log", got, []string{"error records-lost: 710 records were lost"}, "commit-back")
	got = polled(t, "partition orders/0", 5, round, func(d *doctor) {
		d.Losses = []traffic.Truncation{{Topic: "orders", To: 800, Seen: state.At(10), Missed: state.At(15)}}
	})
	wantOnly(t, "an empty log", got, []string{"800 acknowledged records were lost in orders/0: its only replica, on broker 1, came back empty"}, "commit-back", "deletion", "710")
}

func TestEmptiedLogExplainsALaterReset(t *testing.T) {
	const round = `tool metadata orders
tool offsets orders/0={{i < 2 ? 800 : 90}}
tool committed orders/0={{i < 20 ? 800 : 90}}`
	got := polled(t, "partition orders/0", 22, round, func(d *doctor) { d.Window = state.At(20).Sub(state.At(0)) })
	wantOnly(t, "a watch", got, nil, "offset-reset", "commit-back")
}

func TestMovingLeaderIsNoError(t *testing.T) {
	got := polled(t, "partition orders/0", 1, "partition orders/0 leader=1\ntool metadata orders\npartition orders/0 leader=2\ntool@1 metadata orders", func(d *doctor) {
		moved := omitted.Unchecked{Check: "offsets", Subject: finding.Subject{Topic: "orders"}, Error: "NOT_LEADER_OR_FOLLOWER", Reason: "broker 1 returned it"}
		d.Gaps = []traffic.Gap{{Unchecked: moved, Obstacle: omitted.Failed, Lasting: true, Required: true, First: synth.Start, Last: synth.Start}}
	})
	wantOnly(t, "the check", got, []string{"notice check-failed", "Check again"})
}

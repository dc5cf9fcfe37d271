package doctor_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// since returns the output of doctor --since, whose exit code depends on the incidents.
func (f *fixture) since(addr string, args ...string) string {
	args = append([]string{"doctor", addr, "--timeout", "120", "--for", "1s", "--since", "1h", "--all"}, args...)
	cmd := exec.CommandContext(f.Context(), f.kscope, args...)
	cmd.Env = append(os.Environ(), "KSCOPE_PASSWORD=alice-password")
	out, _ := cmd.CombinedOutput()
	return string(out)
}

// past stages incidents, and looks for them when they are over.
func (f *fixture) past() {
	const group = "night-shift"
	f.run(f.kscope, "call", f.node.Addr, "CreateTopics", "--write", `{"topics":[{"name":"night","numPartitions":1,"replicationFactor":1}]}`)
	tool := f.client()
	f.produce(tool, "night", 0, 50)
	for _, id := range []string{"late", "twice", "twice"} {
		timeout := map[string]time.Duration{"late": 3 * time.Second, "twice": 10 * time.Minute}[id]
		c := f.client(kgo.TransactionalID(id), kgo.TransactionTimeout(timeout))
		f.must(c.BeginTransaction())
		f.produce(c, "night", 0, 1)
	}
	for range 3 {
		c := f.client(kgo.ClientID("crasher"), kgo.ConsumerGroup(group), kgo.ConsumeTopics("night"), kgo.DisableAutoCommit())
		fetches := c.PollRecords(f.Context(), 1)
		f.must(fetches.Err())
		f.must(c.CommitRecords(f.Context(), fetches.Records()...))
		c.LeaveGroup()
	}
	f.await(func() string {
		if out := f.since(f.node.Addr, "--topic", "night"); !strings.Contains(out, `Transaction "late" timed out`) {
			return fmt.Sprint("the timeout in ", out)
		}
		return ""
	})
	moved := kmsg.NewOffsetCommitRequestTopicPartition() // without a leader epoch, like that of kafka-consumer-groups
	moved.Offset = 40
	reset := kmsg.NewPtrOffsetCommitRequest()
	reset.Group = group
	reset.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "night", Partitions: []kmsg.OffsetCommitRequestTopicPartition{moved}}}
	_, err := reset.RequestWith(f.Context(), tool)
	f.must(err)

	f.expect(f.since(f.node.Addr, "--group", group), `Group "night-shift" skipped 37 offsets`, `from 3 to 40 in night/0`,
		`"crasher" kept joining and leaving`, `1 active group, and is complete`)
	f.expect(f.since(f.node.Listeners["SASL"], "--sasl", "PLAIN", "--plaintext", "--user", "alice", "--trust-advertised"),
		`permission Read on the topic __consumer_offsets`, `is not complete`)
}

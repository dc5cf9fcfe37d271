package smoke_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

// session runs kscope for a node.
type session struct {
	*testing.T
	kscope string
}

// try runs kscope, and reports whether it has succeeded with an output that matches a pattern.
func (s session) try(pattern, input string, args ...string) (output string, ok bool) {
	cmd := exec.CommandContext(s.Context(), s.kscope, args...)
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return string(out) + err.Error(), false
	}
	return string(out), regexp.MustCompile("(?m)" + pattern).Match(out)
}

// expect runs kscope once.
func (s session) expect(pattern, input string, args ...string) {
	s.Helper()
	if out, ok := s.try(pattern, input, args...); !ok {
		s.Fatalf("kscope %s: expected %s in\n%s", strings.Join(args, " "), pattern, out)
	}
}

// await repeats a command until the node has applied an earlier change.
func (s session) await(pattern string, args ...string) {
	s.Helper()
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		if _, ok := s.try(pattern, "", args...); ok {
			return
		}
	}
	s.expect(pattern, "", args...)
}

func TestMainCommands(t *testing.T) {
	node := lab.ForTest(t, lab.Options{Release: lab.Newest, Combined: true}).Nodes[0]
	kscope, err := tool.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	s, addr := session{t, kscope}, node.Addr

	release := lab.Newest[:strings.LastIndexByte(lab.Newest, '.')]
	s.expect(`Kafka `+regexp.QuoteMeta(release), "", "probe", addr)
	s.expect(`"errorCode":0`, "", "call", addr, "CreateTopics", "--write", "-o", "json",
		`{"topics":[{"name":"orders","numPartitions":1,"replicationFactor":1}],"timeoutMs":60000}`)
	s.await(`0 records in 1 partition`, "records", addr, "orders")

	s.expect(`3 records`, `{"total":10}`+"\n"+`{"total":200}`+"\n"+`{"total":30}`+"\n", "produce", addr, "orders", "--write")
	s.expect(`\A\{"total":200\}\n\z`, "", "records", addr, "orders", "value.total > 100", "-o", "value", "-q")
	s.expect(`^ +2 .*total.*30`, "", "log", filepath.Join(node.DataDir, "orders-0"), "--deep")

	// The first request for a coordinator creates the topic of the offsets.
	s.await(`"errorCode":0`, "call", addr, "FindCoordinator@3", `{"key":"billing"}`, "--write", "-o", "json")
	s.await(`"errorCode":0`, "call", addr, "OffsetCommit@8", "--write", "-o", "json",
		`{"groupId":"billing","topics":[{"name":"orders","partitions":[{"committedOffset":0}]}]}`)
	s.expect(`orders/0`, "", "seek", addr, "billing", "orders/0@1", "--write")
	s.expect(`^orders/0 +1 +3 +2 `, "", "describe", addr, "group", "billing")
	s.expect(`^billing +orders/0 +1 +3 +2 `, "", "doctor", addr, "--group", "billing", "--for", "1s", "--max-lag", "1h", "--explain")

	s.expect(`(?i)leader`, "", "quorum", "describe", node.Listeners["CONTROLLER"])
	s.expect(` 0 failed`, "", "conform", addr, "--only", "versions")
}

package drills_test

import (
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/lab"
)

// TestProduce runs all drills with kscope produce, and compares the topic with its input.
func TestProduce(t *testing.T) {
	if *libraries == apps.FranzGo {
		t.Skip("only runs with make drills")
	}
	f := newFixture(t)
	topic := lab.NewTopic("numbers", 1, nil)
	topic.ReplicationFactor = 1
	f.Create(topic)
	const script = `i=0; while echo $i; do i=$((i+1)); sleep 0.1; done | "$0" produce "$KAFKA_BOOTSTRAP_SERVERS" numbers --write`
	out, err := exec.CommandContext(t.Context(), f.kscope, "drill", f.addr, "--", "sh", "-c", script, f.kscope).CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"lost-response", "leader-moved", "slow-broker", "broker-away"} {
		if !regexp.MustCompile(name + ` +pass|pass\w* +` + name).Match(out) {
			t.Errorf("%s has not passed", name)
		}
	}
	out, err = exec.CommandContext(t.Context(), f.kscope, "records", f.addr, "numbers", "--from", "start", "-o", "value").Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("no records: %v", err)
	}
	for i, v := range strings.Fields(string(out)) {
		if v != strconv.Itoa(i) {
			t.Fatalf("record %d is %s", i, v)
		}
	}
}

package quorum

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"testing"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/logs"
	"github.com/kscope/kscope/interop/tool"
)

// TestFailures makes controllers fail, and checks what the commands report.
func TestFailures(t *testing.T) {
	wires, err := newNetwork(3)
	if err != nil {
		t.Fatal(err)
	}
	defer wires.close()
	f := newFixture(t, lab.Options{Release: lab.Newest, Controllers: 3, Advertised: func(n *lab.Node) string {
		r := wires.relays[n.ID%10] // also after Replace
		r.start(n.Listeners["CONTROLLER"])
		return r.Addr().String()
	}})
	leader := f.leader(3)
	events := f.background("watch", "--every", "500ms", f.addrs)

	f.await()
	f.ready(true, f.cluster.Controllers()...)
	f.until(func() bool {
		_, code := f.quiet("autopsy", f.addrs)
		return code == 2
	}, func() string { return "autopsy does not refuse, although there is a leader" })
	f.quiet("describe", f.addrs)
	f.quiet("doctor", f.addrs)

	t.Log("cut off a follower")
	follower := f.other(leader)
	wires.cut(follower.ID)
	f.await("cut-off", "no-reserve")
	f.ready(false, follower)
	f.ready(true, leader)
	wires.cut(0)
	f.await()

	t.Log("stop the leader")
	signal(t, leader, syscall.SIGSTOP)
	f.leader(2)
	f.await("down", "no-reserve")
	f.ready(false, leader)
	signal(t, leader, syscall.SIGCONT)
	f.await()
	f.ready(true, leader)

	t.Log("kill the leader, and replace its disk")
	next := f.leader(3)
	f.cluster.Kill(next)
	f.leader(2)
	f.await("down", "no-reserve")
	id := next.ID
	if err := f.cluster.Replace(t.Context(), next, id); err != nil {
		t.Fatal(err)
	}
	f.await("no-reserve", "replaced-disk")

	t.Log("start another node at its address")
	if err := f.cluster.Replace(t.Context(), next, id+10); err != nil {
		t.Fatal(err)
	}
	f.await("no-reserve", "not-a-voter", "other-node")

	t.Log("lose the majority")
	last := f.other(next)
	for _, n := range f.cluster.Controllers() {
		if n != last {
			f.cluster.Kill(n)
		}
	}
	f.await("no-leader", "down")
	for _, name := range []string{"leader-elected", "leader-lost", "node-lost", "node-back"} {
		events.await(`"event":"` + name + `"`)
	}
	f.ready(false, last)
	lines, code := f.quiet("autopsy", f.addrs)
	if code != 0 || len(lines) != 1 {
		t.Fatalf("autopsy: exit code %d, %v", code, lines)
	}
	survivors := lines[0]["survivors"].([]any)
	if got := int64(survivors[0].(map[string]any)["logEndOffset"].(float64)); len(survivors) != 1 || got != logEnd(t, last) {
		t.Errorf("autopsy: %v; Kafka's tool: %d", survivors, logEnd(t, last))
	}
}

// ready waits until kscope quorum ready has the given result for all of some controllers.
func (f *fixture) ready(want bool, nodes ...*lab.Node) {
	f.Helper()
	for _, n := range nodes {
		var lines []map[string]any
		f.until(func() bool {
			var code int
			lines, code = f.run("ready", n.Addr)
			return len(lines) == 1 && lines[0]["ready"] == want && (code == 0) == want && code < 2
		}, func() string { return fmt.Sprintf("ready %d: %v", n.ID, lines) })
	}
}

// other returns a controller that is not n.
func (f *fixture) other(n *lab.Node) *lab.Node {
	for _, o := range f.cluster.Controllers() {
		if o != n {
			return o
		}
	}
	return nil
}

func signal(t *testing.T, n *lab.Node, s syscall.Signal) {
	t.Helper()
	p, err := os.FindProcess(n.Pid())
	if err == nil {
		err = p.Signal(s)
	}
	if err != nil {
		t.Fatal(err)
	}
}

var lastOffset = regexp.MustCompile(`(?m)^baseOffset: .* lastOffset: (\d+) `)

// logEnd returns the end of the metadata log on the disk of a node according to Kafka's own
// tool.
func logEnd(t *testing.T, n *lab.Node) int64 {
	t.Helper()
	dumper, err := logs.NewDumper(t.Context(), lab.Newest)
	tool.Require(t, err)
	files, err := filepath.Glob(filepath.Join(n.DataDir, "__cluster_metadata-0", "*.log"))
	if err != nil || len(files) == 0 {
		t.Fatal("no segment: ", err)
	}
	var out bytes.Buffer
	if _, err := dumper.Dump(t.Context(), &out, files[len(files)-1]); err != nil {
		t.Fatal(err)
	}
	all := lastOffset.FindAllSubmatch(out.Bytes(), -1)
	if len(all) == 0 {
		t.Fatalf("no batch: %s", out.Bytes())
	}
	last, err := strconv.ParseInt(string(all[len(all)-1][1]), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return last + 1
}

package quorum

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/logs"
	"github.com/kscope/kscope/interop/tool"
)

// frequentSnapshots makes controllers write a snapshot every few seconds.
func frequentSnapshots() map[string]string {
	return map[string]string{"metadata.log.max.record.bytes.between.snapshots": "1024"}
}

// TestTail reads the log during an election, and compares it with the files of the new leader.
func TestTail(t *testing.T) {
	for _, o := range []lab.Options{{Release: lab.Newest}, {Release: "3.9.1", Static: true}} {
		t.Run(o.Release, func(t *testing.T) {
			lab.FurtherIfOld(t, o.Release)
			o.Controllers, o.Properties = 3, frequentSnapshots()
			f := newFixture(t, o)
			f.configure(3, "log.retention.ms", "111111")
			f.snapshotAfter(f.leader(3), 0)
			records := f.background("tail", f.addrs, "--timeout", "60", "--reveal")
			states := f.background("tail", f.addrs, "--timeout", "60", "--state", "--path", "configs[*][*][log.retention.ms]")
			records.await("111111")
			states.await("111111")

			f.cluster.Kill(f.leader(3))
			f.configure(2, "log.retention.ms", "222222")
			f.configure(2, "ssl.key.password", "hunter2")
			if text := states.await("222222"); bytes.Count(text, []byte("\n")) != 2 {
				t.Errorf("want a line for each change:\n%s", text)
			}
			leader := f.leader(2)
			last := f.compareRecords(leader, f.parse(records.await("hunter2")))
			f.compareState(leader, last)
			for _, args := range [][]string{{}, {"--state"}} {
				lines, code := f.quiet("tail", append(args, f.addrs, "--until", "end")...)
				if text := fmt.Sprint(lines); code != 0 || !strings.Contains(text, "ssl.key.password") || strings.Contains(text, "hunter2") {
					t.Errorf("tail %v: exit code %d, want the name of the secret without its value: %s", args, code, text)
				}
			}
		})
	}
}

// configure sets a default of all brokers, which adds a record to the log.
func (f *fixture) configure(running int, name, value string) {
	f.Helper()
	body := fmt.Sprintf(`{"resources":[{"resourceType":4,"resourceName":"","configs":[{"name":%q,"value":%q}]}]}`, name, value)
	var out []byte
	f.until(func() bool {
		var err error
		out, err = exec.Command(f.kscope, "call", f.leader(running).Addr, "IncrementalAlterConfigs", body, "--write").CombinedOutput()
		return err == nil
	}, func() string { return string(out) })
}

func metadataFile(n *lab.Node, name string) string {
	return filepath.Join(n.DataDir, "__cluster_metadata-0", name)
}

// snapshotAfter waits for a snapshot that includes an offset, and returns its file and last offset.
func (f *fixture) snapshotAfter(n *lab.Node, offset int) (file string, last int) {
	f.Helper()
	f.until(func() bool {
		files, _ := filepath.Glob(metadataFile(n, "*.checkpoint")) // the pattern is valid
		for _, file = range files {
			if end, err := strconv.Atoi(filepath.Base(file)[:20]); err == nil && end > offset {
				last = end - 1
				return true
			}
		}
		return false
	}, func() string { return "no snapshot" })
	return file, last
}

var dumpedRecord = regexp.MustCompile(`(?m)^\| offset: (\d+) CreateTime: (\d+) .*?(?: payload: (.*))?$`)

// dump returns offset, timestamp and payload of the records in a file, according to Kafka's tool.
func (f *fixture) dump(name string) [][]string {
	f.Helper()
	dumper, err := logs.NewDumper(f.Context(), lab.Newest)
	tool.Require(f, err)
	var out strings.Builder
	if _, err := dumper.Dump(f.Context(), &out, name, "--cluster-metadata-decoder"); err != nil {
		f.Fatal(err)
	}
	return dumpedRecord.FindAllStringSubmatch(out.String(), -1)
}

// compareRecords compares the output of tail with Kafka's tool, and returns the last offset.
func (f *fixture) compareRecords(n *lab.Node, lines []map[string]any) int {
	f.Helper()
	want := f.dump(metadataFile(n, "00000000000000000000.log"))
	if snapshot, ok := lines[0]["file"].(string); ok {
		end, _ := strconv.Atoi(snapshot[:20])
		files, _ := filepath.Glob(filepath.Join(f.cluster.Dir, "*", "data", "*", snapshot))
		want = append(f.dump(files[0]), want[end:]...)
	}
	if len(want) < len(lines) {
		f.Fatalf("%d records, but Kafka's tool has %d", len(lines), len(want))
	}
	for i, got := range lines {
		var payload struct{ Data any }
		if err := json.Unmarshal([]byte(want[i][3]), &payload); got["control"] == nil && (err != nil || !reflect.DeepEqual(payload.Data, got["valueJSON"])) ||
			fmt.Sprintf("%.0f", got["offset"]) != want[i][1] ||
			got["file"] == nil && fmt.Sprintf("%.0f", got["timestamp"]) != want[i][2] { // each node writes its snapshots itself
			f.Fatalf("got %v, Kafka's tool has %s", got, want[i][0])
		}
	}
	f.Logf("%d records are the same; snapshot: %v", len(lines), lines[0]["file"])
	return int(lines[len(lines)-1]["offset"].(float64))
}

// origins matches the lists of the records that have set values.
var origins = regexp.MustCompile(` @(offset|snapshot) .*|^metadata .*`)

// compareState compares the image from the network with that of the directory, and with a
// snapshot, which is Kafka's own image.
func (f *fixture) compareState(n *lab.Node, after int) {
	f.Helper()
	file, last := f.snapshotAfter(n, after)
	state := func(args ...string) (text string) {
		var out []byte
		f.until(func() bool {
			var err error
			out, err = exec.Command(f.kscope, append([]string{"log", "state", "--reveal"}, args...)...).CombinedOutput()
			return err == nil
		}, func() string { return string(out) })
		return string(origins.ReplaceAll(out, nil))
	}
	want := state(file)
	for _, args := range [][]string{{f.addrs}, {f.addrs, "--oldest"}, {n.DataDir, "--oldest", "--offset", strconv.Itoa(last)}} {
		if got := state(args...); got != want || !strings.Contains(got, "222222") {
			f.Errorf("log state %v:\n%s\nKafka's snapshot:\n%s", args, got, want)
		}
	}
}

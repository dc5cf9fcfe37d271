package topics_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

type fixture struct {
	testing.TB
	*lab.Admin
	cluster *lab.Cluster
	kscope  string
	addr    string
}

func start(t testing.TB, o lab.Options) *fixture {
	o.Release, o.Combined = lab.Newest, true
	return attach(t, lab.ForTest(t, o))
}

func attach(t testing.TB, c *lab.Cluster) *fixture {
	f := &fixture{TB: t, cluster: c, addr: c.Brokers()[0].Addr}
	var err error
	f.kscope, err = tool.BuildFor(t, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	f.Admin, err = lab.NewAdmin(t.Context(), f.cluster.Bootstrap(), "admin", func(err error) { t.Fatal(err) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Admin.Close)
	f.AwaitBrokers(len(c.Brokers()))
	return f
}

func (f *fixture) client(options ...kgo.Opt) *kgo.Client {
	c, err := kgo.NewClient(append(options, kgo.SeedBrokers(f.addr), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(c.Close)
	return c
}

// produce writes values, each of which is also its key.
func (f *fixture) produce(c *kgo.Client, topic string, partition int32, values ...string) {
	var all []*kgo.Record
	for _, v := range values {
		all = append(all, &kgo.Record{Topic: topic, Partition: partition, Key: []byte(v[:min(len(v), 20)]), Value: []byte(v)})
	}
	f.send(c, all...)
}

func (f *fixture) send(c *kgo.Client, all ...*kgo.Record) {
	f.Helper()
	f.check(c.ProduceSync(f.TB.Context(), all...).FirstErr())
}

func (f *fixture) check(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) command(args ...string) (*exec.Cmd, *bytes.Buffer) {
	cmd, notes := exec.CommandContext(f.TB.Context(), f.kscope, append([]string{"records", f.addr, "--timeout", "120"}, args...)...), &bytes.Buffer{}
	cmd.Stderr, cmd.Env = notes, append(os.Environ(), "KSCOPE_PASSWORD=alice-password", "TZ=UTC")
	return cmd, notes
}

// records returns the values that kscope prints, each with its remark, and its notes.
func (f *fixture) records(args ...string) (values, notes string) {
	f.Helper()
	cmd, stderr := f.command(append(args, "-o", "json")...)
	out, err := cmd.Output()
	var all []string
	for line := range bytes.Lines(out) {
		var r struct{ Value, Remark string }
		f.check(json.Unmarshal(line, &r))
		all = append(all, strings.TrimSuffix(r.Value+":"+r.Remark, ":"))
	}
	if err != nil {
		fmt.Fprint(stderr, err)
	}
	return strings.Join(all, " "), stderr.String()
}

// expect compares the values, and a part of the notes.
func (f *fixture) expect(args, values, note string) {
	f.Helper()
	got, notes := f.records(strings.Fields(args)...)
	if got != values || !strings.Contains(notes, note) || strings.Contains(notes, "exit status") != strings.Contains(note, "exit status") {
		f.Errorf("records %s:\n got %.300s\nwant %.300s\nnotes %swant %s", args, got, values, notes, note)
	}
}

// await waits until kscope prints some values, because markers and the cleaner come later.
func (f *fixture) await(args, values string) {
	f.Helper()
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if got, _ := f.records(strings.Fields(args)...); got == values {
			return
		}
	}
	f.expect(args, values, "")
}

// lead makes a replica of the first partition its leader.
func (f *fixture) lead(topic string, replicas ...int32) {
	move := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	move.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{Topic: topic, Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Replicas: replicas}}}}
	lab.Ask(f.Admin, move, func(r *kmsg.AlterPartitionAssignmentsResponse) error { return kerr.ErrorForCode(r.ErrorCode) })
	elect := kmsg.NewPtrElectLeadersRequest()
	elect.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: topic, Partitions: []int32{0}}}
	lab.Ask(f.Admin, elect, func(r *kmsg.ElectLeadersResponse) error {
		return kerr.ErrorForCode(r.Topics[0].Partitions[0].ErrorCode)
	})
}

// numbered returns values with a prefix, from one number up to another.
func numbered(prefix string, from, to int) (all []string) {
	for i := from; i < to; i++ {
		all = append(all, fmt.Sprint(prefix, i))
	}
	return all
}

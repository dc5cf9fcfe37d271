package ui_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/shop"
	"github.com/kscope/kscope/interop/tool"
)

// scene is a cluster with the name prod. Its group billing is stuck at payments/0@20, most clicks have one key, and
// the oldest of many orders has a dead letter.
type scene struct {
	kscope   string
	env      []string
	producer *kgo.Client
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openShop(t *testing.T) *scene {
	dir := t.TempDir()
	kscope, err := tool.BuildFor(t, t.TempDir())
	check(t, err)
	site := shop.Start(t)
	check(t, os.MkdirAll(filepath.Join(dir, "kscope", "clusters"), 0o700))
	check(t, os.WriteFile(filepath.Join(dir, "kscope", "clusters", "prod.properties"), []byte("bootstrap.servers="+site.Addr), 0o600))
	site.Create(t, "orders", 2, map[string]string{"retention.ms": "259200000"})
	for _, topic := range []string{"orders.DLT", "payments", "clicks"} {
		site.Create(t, topic, 1, nil)
	}
	s := &scene{kscope, append(os.Environ(), "XDG_CONFIG_HOME="+dir), site.Connect(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))}
	s.produce(t, stock()...)
	site.Administer(t, func(a *lab.Admin) { a.SetOffsets("billing", "payments", 20) })
	member := site.Connect(t, kgo.ClientID("billing-1"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("payments"), kgo.DisableAutoCommit())
	check(t, member.PollFetches(t.Context()).Err())
	return s
}

func stock() (all []*kgo.Record) {
	add := func(topic, key string) *kgo.Record {
		at := time.Now().Add(time.Duration(len(all))*time.Millisecond - time.Hour)
		all = append(all, &kgo.Record{Topic: topic, Key: []byte(key), Value: []byte(`{"cents":5}`), Timestamp: at})
		return all[len(all)-1]
	}
	for i := range 60 {
		add("payments", fmt.Sprint("payment-", i))
	}
	all[20].Value = []byte("<payment/>")
	for i := range 3000 {
		add("orders", fmt.Sprintf("order-%04d", i)).Partition = int32(i % 2)
	}
	for i := range 50 {
		add("clicks", fmt.Sprint("tenant-", i/45))
	}
	add("orders.DLT", "order-0000").Headers = []kgo.RecordHeader{{Key: "reason", Value: []byte("no stock")}}
	return all
}

func (s *scene) produce(t *testing.T, all ...*kgo.Record) {
	check(t, s.producer.ProduceSync(t.Context(), all...).FirstErr())
}

func (s *scene) command(t *testing.T, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), s.kscope, append(args, "--timeout", "120")...)
	cmd.Env = s.env
	return cmd
}

func TestDailyTasks(t *testing.T) {
	s := openShop(t)
	for name, tasks := range map[string]func(*testing.T){"describe": s.describe, "page": s.page, "terminal": s.terminal} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tasks(t)
		})
	}
}

func (s *scene) describe(t *testing.T) {
	for _, c := range []struct{ args, want []string }{
		{nil, []string{`^billing +Stable +1 +40 `, `^orders +2 +1 +3,000 +\d+ kB +3 d$`, `^\d+ +\S+ +up .* \d+ %$`}},
		{[]string{"topic", "orders"}, []string{`^retention.ms +259200000 \(3 d\) +topic$`, `^1( +\d+){3} +0 +1,500 +1,500 `}},
		{[]string{"group", "billing"}, []string{`^billing-1 +127.0.0.1 +40 +payments/0 `, `^payments/0 +20 +60 +40 `}},
		{[]string{"brokers", "-o", "json"}, []string{`"disks":\[{"path":"[^"]+","bytes":\d+,"totalBytes":\d+`}},
	} {
		out, err := s.command(t, append([]string{"describe", "prod"}, c.args...)...).CombinedOutput()
		for _, pattern := range c.want {
			if err != nil || !regexp.MustCompile("(?m)"+pattern).Match(out) {
				t.Errorf("%v: %v; want %s in\n%s", c.args, err, pattern, out)
			}
		}
	}
}

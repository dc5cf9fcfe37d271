package drills_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

var (
	libraries = flag.String("libraries", apps.FranzGo, "the `names` of the libraries, with commas between them")
	settings  = flag.String("program", "", "the `JSON` of the program that TestProgram runs")
)

// program writes numbers, or reads and commits them.
type program struct {
	apps.Settings
	Library string
	Same    bool // all its records have the same value
	Hasty   bool // it ends if a commit fails, or takes as long as a coordinator needs to move
}

// TestProgram is the program of a drill, if its settings are given.
func TestProgram(t *testing.T) {
	var p program
	if json.Unmarshal([]byte(*settings), &p) != nil {
		t.Skip("only runs as the program of a drill")
	}
	ctx, stop := signal.NotifyContext(t.Context(), syscall.SIGTERM)
	defer stop()
	p.Addr = os.Getenv("KAFKA_BOOTSTRAP_SERVERS")
	library, err := apps.Start(ctx, p.Library)
	if err != nil {
		t.Fatal(err)
	}
	call := library(p.Settings)
	if _, err := call(ctx, apps.Open, nil); err != nil {
		t.Fatal(err)
	}
	for n := 0; ctx.Err() == nil; n++ {
		pace.Wait(ctx, 100*time.Millisecond)
		if p.Group == "" {
			p.send(ctx, call, n)
		} else if records, _ := call(ctx, apps.Next, nil); len(records) > 0 && !p.commit(ctx, call, records[len(records)-1]) {
			t.Fatal("the commit has failed")
		}
	}
}

// send repeats a record that has failed, unless the program does not wait for acknowledgements.
func (p *program) send(ctx context.Context, call apps.Client, n int) {
	if p.Same {
		n = 0
	}
	for ; ctx.Err() == nil; pace.Wait(ctx, 100*time.Millisecond) {
		if _, err := call(ctx, apps.Send, []apps.Record{{Value: fmt.Append(nil, n)}}); err == nil || p.Acks == "0" {
			return
		}
	}
}

// commit reports whether the program goes on.
func (p *program) commit(ctx context.Context, call apps.Client, last apps.Record) bool {
	start := time.Now()
	last.Offset++
	_, err := call(ctx, apps.Store, []apps.Record{last})
	return !p.Hasty || ctx.Err() != nil || err == nil && time.Since(start) < time.Second
}

// trial is a drill with a careless program, and what happens to it.
type trial struct {
	drill    string
	careless program
	want     string
}

func trials() []trial {
	plain, blind := apps.Settings{Plain: true, Acks: "all"}, apps.Settings{Plain: true, Acks: "0"}
	impatient, hasty := apps.Settings{Plain: true, Acks: "1", TimeoutMs: 1000}, program{Settings: apps.Settings{Group: "g", Manual: true}, Hasty: true}
	return []trial{
		{"lost-response", program{Settings: plain}, "duplicated"}, {"leader-moved", program{Settings: blind}, "lost"},
		{"coordinator-moved", hasty, "no recovery"}, {"member-removed", hasty, "no recovery"}, {"commit-failed", hasty, "no recovery"},
		{"slow-broker", program{Settings: impatient}, "duplicated"}, {"broker-away", program{Settings: blind}, "lost"},
	}
}

// idempotence has the remedy for the libraries whose default is not.
var idempotence = map[string]map[string]string{
	apps.Librdkafka: {"enable.idempotence": "true"}, apps.AioKafka: {"enable_idempotence": "true"},
}

type fixture struct {
	*testing.T
	*lab.Admin
	kscope, addr string
}

func newFixture(t *testing.T) *fixture {
	cluster := lab.ForTest(t, lab.Options{Release: lab.Newest, Combined: true, Properties: map[string]string{"group.initial.rebalance.delay.ms": "0"}})
	f := &fixture{T: t, addr: cluster.Bootstrap()}
	var err error
	f.kscope, err = tool.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	f.Admin, err = lab.NewAdmin(t.Context(), f.addr, "admin", func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Close)
	return f
}

func TestDrills(t *testing.T) {
	f := newFixture(t)
	for library := range strings.SplitSeq(*libraries, ",") {
		var wg sync.WaitGroup // the drills mostly wait
		for _, c := range trials() {
			c.careless.Library = library
			careful := program{Library: library, Settings: apps.Settings{Group: c.careless.Group, Manual: c.careless.Manual}}
			if careful.Group == "" {
				careful.Own = idempotence[library]
			}
			wg.Go(func() { f.try(c.drill, c.careless, c.want) })
			wg.Go(func() { f.try(c.drill, careful, "passed") })
		}
		same := program{Library: library, Settings: apps.Settings{Plain: true, Acks: "all"}, Same: true}
		wg.Go(func() { f.try("lost-response", same, "equal keys") })
		wg.Go(func() {
			f.try("lost-response", program{Library: library, Settings: apps.Settings{Plain: true, Acks: "0"}}, "not applicable")
		})
		wg.Wait()
	}
}

func (f *fixture) try(drill string, p program, want string) {
	p.Topic = strings.Join([]string{p.Library, drill, strings.ReplaceAll(want, " ", "-")}, ".")
	topic := lab.NewTopic(p.Topic, 1, nil)
	topic.ReplicationFactor = 1
	f.Create(topic)
	if p.Group != "" {
		p.Group = p.Topic
		f.fill(p.Topic)
	}
	out, notes, err := f.run(drill, p)
	// If the fault hits a heartbeat first, the library can recover before the program notices anything.
	for i := 0; i < 4 && p.Hasty && !strings.Contains(notes, "the commit has failed"); i++ {
		p.Group += ".again"
		out, notes, err = f.run(drill, p)
	}
	line, _, _ := strings.Cut(string(out), "\n")
	f.Log(p.Topic, ": ", line)
	if !strings.Contains(line, want) || (err == nil) != (want == "passed") {
		f.Errorf("%s: %v\n%s%.2000s", p.Topic, err, out, notes)
	}
	if p.Group != "" || p.Same {
		return
	}
	lost, duplicated := f.count(p.Topic)
	isLossRight := countOf(line, "lost") == lost || strings.Contains(line, "at least") && countOf(line, "lost") < lost
	if !isLossRight || countOf(line, "duplicated") != duplicated {
		f.Errorf("%s: a consumer finds %d records lost and %d duplicated:\n%s", p.Topic, lost, duplicated, out)
	}
}

// run runs a drill with a program.
func (f *fixture) run(drill string, p program) (stdout []byte, stderr string, err error) {
	text, _ := json.Marshal(p)
	cmd := exec.CommandContext(f.T.Context(), f.kscope, "drill", f.addr, "--only", drill, "--wait", "45", "--",
		os.Args[0], "-test.run", "TestProgram", "-program", string(text))
	var notes strings.Builder
	cmd.Stderr = &notes
	stdout, err = cmd.Output()
	return stdout, notes.String(), err
}

// fill writes enough records for a consumer. Not all libraries have the default codec.
func (f *fixture) fill(topic string) {
	c, err := kgo.NewClient(kgo.SeedBrokers(f.addr), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		f.Error(err)
		return
	}
	defer c.Close()
	for range 2000 {
		c.Produce(f.T.Context(), &kgo.Record{Topic: topic, Value: []byte("x")}, nil)
	}
	if err := c.Flush(f.T.Context()); err != nil {
		f.Error(err)
	}
}

func countOf(line, fate string) (n int) {
	if m := regexp.MustCompile(`(\d+) records? ` + fate).FindStringSubmatch(line); m != nil {
		n, _ = strconv.Atoi(m[1])
	}
	return n
}

// count reads a topic of numbers.
func (f *fixture) count(topic string) (lost, duplicated int) {
	c, err := kgo.NewClient(kgo.SeedBrokers(f.addr), kgo.ConsumeTopics(topic))
	if err != nil {
		f.Error(err)
		return 0, 0
	}
	defer c.Close()
	seen, highest, end := map[int]bool{}, 0, int(f.Ends(topic, 1)[0])
	for read := 0; read < end && f.T.Context().Err() == nil; {
		for _, r := range c.PollFetches(f.T.Context()).Records() {
			n, _ := strconv.Atoi(string(r.Value))
			seen[n], highest, read = true, max(highest, n), read+1
		}
	}
	return highest + 1 - len(seen), end - len(seen)
}

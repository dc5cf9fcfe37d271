package drills_test

import (
	"bufio"
	"context"
	_ "embed" // for the programs
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/mockclients"
	"github.com/kscope/kscope/interop/tool"
)

var (
	journals   = flag.Bool("journals", false, "run whole series, and compare them with the journals of the programs")
	recordings = flag.String("recordings", "", "the `folder` for the traffic of these series")

	//go:embed testdata/Worker.java
	javaWorker []byte
	//go:embed testdata/worker.py
	pythonWorker string
)

// The kinds of programs. All read the topic NAME-in.
const (
	consumer    = "consumer"     // polls, with automatic commits
	exactlyOnce = "exactly-once" // copies its input to NAME-out in transactions
	forgetful   = "forgetful"    // the same, but does not repeat an aborted transaction
	listeners   = "listeners"    // two groups; "fragile" stops for good if a commit fails or takes 2 s
)

// otherFates matches the damage that none of the programs causes.
const otherFates = "(?:duplicated|reordered|skipped|read again|aborted|passed on)"

// javaConsumerProtocol is Java with the group protocol of KIP-848.
const javaConsumerProtocol = "java-kip848"

const (
	feedEvery = 200 * time.Millisecond
	// hungAfter is the number of records that were fed since a worker last worked, from which it has stopped.
	hungAfter = 100
)

// TestJournals compares the verdicts of whole series with what the programs say themselves, in lines such as:
//
//	journal worked WORKER   it has finished some records
//	journal ended WORKER    it ends with an error
//	journal got RECORD      the consumer has received it
//	journal aborted RECORD  its transaction was aborted
func TestJournals(t *testing.T) {
	if !*journals {
		t.Skip("needs -journals; see make drills")
	}
	shared := newFixture(t)
	for _, library := range []string{apps.Java, javaConsumerProtocol, apps.Librdkafka, apps.FranzGo} {
		for _, kind := range []string{consumer, exactlyOnce, forgetful, listeners} {
			t.Run(library+"/"+kind, func(t *testing.T) {
				t.Parallel()
				f := *shared
				f.T = t
				f.compare(library, kind)
			})
		}
	}
}

func (f *fixture) workerOf(library string) (cmd *exec.Cmd) {
	var err error
	switch library {
	case apps.FranzGo:
		cmd = exec.Command(os.Args[0], "-test.run", "TestWorker")
	case apps.Librdkafka:
		cmd, err = tool.Python(f.T.Context(), []string{mockclients.ConfluentKafka}, pythonWorker)
	default:
		cmd, err = apps.JavaCommand(f.T.Context(), "Worker", javaWorker)
	}
	tool.Require(f.T, err)
	cmd.Env = append(cmd.Environ(), "GROUP_PROTOCOL=classic")
	if library == javaConsumerProtocol {
		cmd.Env = append(cmd.Env, "GROUP_PROTOCOL=consumer")
	}
	return cmd
}

func (f *fixture) compare(library, kind string) {
	name := library + "." + kind
	out, chapters := f.series(f.workerOf(library), kind, name)
	lines, stored := strings.Split(out, "\n"), f.committed(name+"-out")
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, " ") }) // the sources
	if len(chapters) != 14 || len(lines) < len(chapters) {
		f.Fatalf("%d drills have run:\n%s", len(chapters), out)
	}
	hasFault := false
	for i, c := range chapters {
		line, lost := lines[i], c.lost(stored)
		f.Logf("%s || journal: %d lost, %d again, stopped: %q", line, lost, c.again, c.stopped)
		want := "passed:"
		if lost > 0 || c.stopped != nil {
			want, hasFault = "failed:", true
		} else if c.drill == "lost-response" && len(stored) == 0 {
			want = "not applicable:"
		} else if c.drill == "aborted-records" && strings.Contains(line, "read_committed") {
			want = "not applicable:" // that depends on the default of the library
		} else if c.drill == "truncated-batch" && strings.Contains(line, "no more than one batch") {
			want = "not applicable:" // that depends on how the input is batched
		}
		isRight := strings.Contains(line, want) && countOf(line, "lost") == lost && countOf(line, otherFates) == 0
		for worker := range c.worked {
			isNamed := strings.Contains(line, fmt.Sprintf("group %q", name+worker)) || strings.Contains(line, "program ended")
			isRight = isRight && isNamed == slices.Contains(c.stopped, worker)
		}
		if !isRight || countOf(line, "(?:was|were) fetched again") < c.again {
			f.Errorf("%s: the verdict differs from the journal", c.drill)
		}
	}
	if !hasFault && (kind == forgetful || kind == listeners) {
		f.Error("no drill has brought out the defect of the program")
	}
	maps.DeleteFunc(stored, func(_ string, n int) bool { return n == 1 })
	if len(stored) > 0 {
		f.Errorf("the output has duplicates: %v", stored)
	}
	if f.Failed() {
		f.Log(out)
	}
}

// series runs all drills while it feeds the program, and returns the verdicts and the journal.
func (f *fixture) series(worker *exec.Cmd, kind, name string) (string, []*chapter) {
	in, out := lab.NewTopic(name+"-in", 2, nil), lab.NewTopic(name+"-out", 1, nil)
	in.ReplicationFactor, out.ReplicationFactor = 1, 1
	f.Create(in, out)
	ctx, cancel := context.WithCancel(f.T.Context())
	var fed atomic.Int64
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	feeder := f.client(kgo.DefaultProduceTopic(in.Topic))
	wg.Go(func() {
		for ; ctx.Err() == nil; pace.Wait(ctx, feedEvery) {
			id := fmt.Sprint("order-", 100_000+fed.Add(1))
			feeder.Produce(ctx, kgo.KeyStringRecord(id, id), nil)
		}
	})
	args := []string{"drill", f.addr, "--hide-records"}
	if strings.HasPrefix(name, apps.Java) { // a JVM can take a minute to start on a busy machine
		args = append(args, "--wait", "150")
	}
	if *recordings != "" {
		args = append(args, "-w", *recordings+"/"+name+".pcapng")
	}
	cmd := exec.CommandContext(ctx, f.kscope, slices.Concat(args, []string{"--"}, worker.Args, []string{kind, name})...)
	var verdicts strings.Builder
	cmd.Env, cmd.Stdout = worker.Env, &verdicts
	notes, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		f.Fatal(err)
	}
	chapters := f.readJournal(notes, &fed)
	if err := cmd.Wait(); (err != nil) != strings.Contains(verdicts.String(), " failed: ") {
		f.Errorf("the exit code does not fit the verdicts: %v", err)
	}
	return verdicts.String(), chapters
}

// chapter is the journal during one drill.
type chapter struct {
	drill   string
	worked  map[string]int64 // the number of records that were fed when each worker last worked
	stopped []string
	aborted map[string]bool
	again   int
}

// lost returns the number of aborted records that the output lacks.
func (c *chapter) lost(stored map[string]int) (n int) {
	for record := range c.aborted {
		if stored[record] == 0 {
			n++
		}
	}
	return n
}

// readJournal divides a journal at the lines with which kscope announces its drills.
func (f *fixture) readJournal(r io.Reader, fed *atomic.Int64) (all []*chapter) {
	heading := regexp.MustCompile(`^note: drill \d+ of \d+, ([a-z-]+):`)
	c, got := &chapter{worked: map[string]int64{}}, map[string]bool{}
	for lines := bufio.NewScanner(r); lines.Scan(); {
		if m := heading.FindStringSubmatch(lines.Text()); m != nil {
			c.end(fed.Load())
			c = &chapter{drill: m[1], worked: maps.Clone(c.worked), aborted: map[string]bool{}}
			all = append(all, c)
			continue
		}
		switch event, subject, _ := strings.Cut(strings.TrimPrefix(lines.Text(), "journal "), " "); event {
		case "worked":
			c.worked[subject] = fed.Load()
		case "ended":
			c.stopped = append(c.stopped, subject)
		case "aborted":
			c.aborted[subject] = true
		case "got":
			if got[subject] {
				c.again++
			}
			got[subject] = true
		default:
			f.Log(lines.Text())
		}
	}
	c.end(fed.Load())
	return all
}

func (c *chapter) end(fed int64) {
	for worker, last := range c.worked {
		if fed-last >= hungAfter {
			c.stopped = append(c.stopped, worker)
		}
	}
}

func (f *fixture) client(options ...kgo.Opt) *kgo.Client {
	c, err := kgo.NewClient(append(options, kgo.SeedBrokers(f.addr))...)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(c.Close)
	return c
}

// committed returns how often a topic with one partition has each value, without aborted transactions.
func (f *fixture) committed(topic string) map[string]int {
	c := f.client(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err := c.ProduceSync(f.T.Context(), &kgo.Record{Topic: topic}).FirstErr(); err != nil { // marks the end
		f.Fatal(err)
	}
	for all := map[string]int{}; ; {
		for _, r := range c.PollFetches(f.T.Context()).Records() {
			if r.Value == nil {
				return all
			}
			all[string(r.Value)]++
		}
	}
}

package survey_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/text/term"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/protocol/partitioner"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/survey/coordinatorlog"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/ui/exporter"
	"github.com/kscope/kscope/internal/ui/inventory"
	"github.com/kscope/kscope/internal/ui/lagtable"
)

// The shape of a crowd.
const (
	crowdPartitions  = 10 // of each topic
	crowdOffsetsLogs = 50
	commitSeconds    = 5
	stoppedEvery     = 10                 // such a group has stopped
	stopSecond       = lastSecond - 10*60 // when it has
)

// crowd is a story with many groups, each with its own topic. Each partition gets a record in each second.
type crowd struct {
	*story
	logs  []*partition // one for each broker, which all topics share
	names []string
	keys  map[string][][]byte
}

// newCrowd returns a crowd whose groups have committed since a second.
func newCrowd(t testing.TB, groups, from int) *crowd {
	c := &crowd{story: newStory(t), logs: []*partition{replicated(1), replicated(2)}, keys: map[string][][]byte{}}
	c.logs[0].end, c.logs[1].end = 0, 0
	c.topics, c.groups = map[string][]*partition{}, map[string]*group{}
	for i := range crowdOffsetsLogs {
		p := replicated(1 + i%2)
		p.end, c.topics[coordinatorlog.Offsets] = 0, append(c.topics[coordinatorlog.Offsets], p)
	}
	for i := range groups {
		name, topic := fmt.Sprint("group-", i), fmt.Sprint("topic-", i)
		c.topics[topic], c.names = slices.Repeat(c.logs, crowdPartitions/2), append(c.names, name)
		c.groups[name] = &group{"classic", "Stable", topic, nil, [][]any{{0, 1, 2, 3, 4}, {5, 6, 7, 8, 9}}}
		for index := range crowdPartitions {
			c.keys[name] = append(c.keys[name], c.encode("OffsetCommitKey", 0, object{"group": name, "topic": topic, "partition": index}))
		}
	}
	for ; c.now < lastSecond; c.now++ {
		c.write()
		if c.now >= from && c.now%commitSeconds == commitSeconds-1 {
			c.commitAll(c.logs[0].end)
		}
	}
	return c
}

func (c *crowd) write() {
	for _, p := range c.logs {
		c.appendTo(p, 0, nil, []byte("x"))
	}
}

// commitAll lets the groups that have not stopped commit an offset in all of their partitions.
func (c *crowd) commitAll(offset int64) {
	value := c.encode("OffsetCommitValue", 3, object{})
	binary.BigEndian.PutUint64(value[2:], uint64(offset))
	for i, name := range c.names {
		if i%stoppedEvery == 0 && c.now > stopSecond {
			continue
		}
		log := c.topics[coordinatorlog.Offsets][partitioner.OfGroup(name, crowdOffsetsLogs)]
		c.appendBatch(log, 0, c.keys[name], value)
		c.groups[name].offsets = slices.Repeat([]int64{offset}, crowdPartitions)
	}
}

// goOn adds a record to each partition. The groups leave it unread, so that each round has new backlogs.
func (c *crowd) goOn() {
	c.change(func() {
		c.now = int(time.Since(c.began).Seconds())
		c.commitAll(c.logs[0].end)
		c.write()
	})
}

// watching returns the source of doctor --watch and ui. Its timeout lets a busy machine read all of the history.
func watching(addr string) *survey.Source {
	s := &survey.Source{Codec: codec, Addrs: []string{addr}, MayConnect: func(string) error { return nil }}
	s.TimeLag, s.FetchLimit, s.Watch, s.Config.Timeout = true, 256<<20, true, 10*time.Minute
	return s
}

// statuses counts the groups in each state.
func statuses(r *report.Report) string {
	n := map[string]int{}
	for _, g := range r.Groups() {
		n[g.Status.Text]++
	}
	return fmt.Sprint(n)
}

// crowdVariable has the address of the crowd in the process that BenchmarkFirstTable starts.
const crowdVariable = "KSCOPE_TEST_CROWD"

// BenchmarkFirstTable has 200 groups, 2,000 partitions and an hour of commits. Its processor time is that of another
// process, from its start to the first table, and so lacks the fake brokers.
func BenchmarkFirstTable(b *testing.B) {
	if addr := os.Getenv(crowdVariable); addr != "" {
		printFirstTable(b, addr)
		return
	}
	c := newCrowd(b, 200, 0)
	var used time.Duration
	for b.Loop() {
		cmd := exec.CommandContext(b.Context(), os.Args[0], "-test.run=^$", "-test.bench=^BenchmarkFirstTable$", "-test.benchtime=1x")
		cmd.Env = append(os.Environ(), crowdVariable+"="+c.addrs[1].String())
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%v: %s", err, out)
		}
		used += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	b.ReportMetric(used.Seconds()/float64(b.N), "cpu-s/op")
}

func printFirstTable(b *testing.B, addr string) {
	s, r := watching(addr), report.New(codec, "4.4")
	s.Pause, r.Window = func(context.Context) bool { return false }, time.Minute
	if _, err := traffic.Run(b.Context(), s, traffic.Options{Codec: codec}, r); err != nil {
		b.Fatal(err)
	}
	if _, err := lagtable.WriteShort(term.NewScreen(os.Stdout), r, false); err != nil {
		b.Fatal(err)
	}
	if got, want := statuses(r), "map[keeps up:180 stopped:20]"; got != want {
		b.Fatalf("got %s, want %s", got, want)
	}
}

func TestRequestsOfLaterRounds(t *testing.T) {
	testsize.Computes(t)
	const mostRequests, renewal, mostOfRenewal = 20, 21, 40
	groups := testsize.Of(30, 200)
	c, r := newCrowd(t, groups, stopSecond-30), report.New(codec, "4.4")
	r.Window = time.Minute
	err := c.runWith(watching(c.addrs[1].String()), renewal+1, func(round int) {
		c.change(func() {
			n := lists.Total(slices.Collect(maps.Values(c.sent)), func(n int) int { return n })
			if round > 1 && n > mostRequests && (round != renewal || n > mostOfRenewal) {
				t.Errorf("round %d has %d requests: %v", round, n, c.sent)
			}
			clear(c.sent)
		})
		c.goOn()
	}, r)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, statuses(r), fmt.Sprintf("map[keeps up:%d stopped:%d]", groups-groups/10, groups/10))
}

// TestFirstRecordsOfLargeBacklogs has more of them than a response has room for.
func TestFirstRecordsOfLargeBacklogs(t *testing.T) {
	c, r := newCrowd(t, 50, lastSecond), report.New(codec, "4.4")
	c.change(func() {
		for _, g := range c.groups {
			g.offsets = make([]int64, crowdPartitions)
		}
	})
	s := watching(c.addrs[1].String())
	s.Brief, s.FetchLimit = true, 11<<20 // 20 KiB for each partition, and little more
	if err := c.runWith(s, 1, nil, r); err != nil {
		t.Fatal(err)
	}
	methods := map[traffic.Method]int{}
	for _, g := range r.Groups() {
		for _, l := range g.Partitions {
			methods[l.Wait.Method]++
		}
	}
	expect(t, fmt.Sprint(methods), "map[fetch:500]")
}

// TestMemoryOfLongWatch has groups that keep up, fall behind, and stop. Each round is a minute after the last one.
func TestMemoryOfLongWatch(t *testing.T) {
	if !testsize.All() {
		t.Skip("make stories runs it") // no shorter watch has a level heap
	}
	const settled, rounds, noise = 400, 1000, 48 << 10
	c, r, now := newCluster(t, ""), report.New(codec, "4.4"), 0
	c.change(func() {
		for _, name := range []string{"slow", "stopped"} {
			c.groups[name] = &group{"classic", "Stable", "orders", []int64{100, 100}, [][]any{{0, 1}}}
		}
	})
	s, heap := watching(c.addrs[1].String()), map[int]int64{}
	s.FetchLimit, r.Window = 0, 4*time.Minute
	err := c.runWith(s, rounds+1, func(round int) {
		if round == settled || round == rounds {
			heap[round] = liveBytes()
		}
		now += 60
		c.change(func() {
			for i, p := range c.topics["orders"] {
				c.groups["billing"].offsets[i] = p.end
				c.groups["slow"].offsets[i] += 50
				p.end += 100
			}
		})
	}, &clock{Report: r, round: func() int { return now }, now: time.Now().Add(time.Hour)},
		exporter.New(r, time.Hour), &inventory.Recorder{Report: r, Judges: true})
	if err != nil {
		t.Fatal(err)
	}
	if heap[rounds] > heap[settled]+noise {
		t.Errorf("the heap has grown from %d to %d bytes", heap[settled], heap[rounds])
	}
	expect(t, statuses(r), "map[falls behind:1 keeps up:1 stopped:1]")
}

func liveBytes() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // pools keep their values for one more cycle
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// TestMemoryInOutage compares the bytes that a poll allocates while all brokers are down with those of a usual poll.
func TestMemoryInOutage(t *testing.T) {
	testsize.Computes(t)
	c := newCrowd(t, 200, lastSecond-commitSeconds)
	s := watching(c.addrs[1].String())
	s.FetchLimit = 0
	var allocated []uint64
	err := c.runWith(s, 4, func(round int) {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		allocated = append(allocated, m.TotalAlloc)
		if round == 2 {
			c.servers[1].Close()
			c.servers[2].Close()
		}
	}, report.New(codec, "4.4"))
	if err != nil {
		t.Fatal(err)
	}
	if usual, down := allocated[1]-allocated[0], allocated[2]-allocated[1]; down > usual {
		t.Errorf("a poll takes %d bytes in an outage, and %d before it", down, usual)
	}
}

package large

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kscope/kscope/interop/tool"
)

// cost is what a command has taken.
type cost struct {
	seconds, peakMiB float64
	collector        float64 // its share of the processor time, in percent
}

// task is a use of kscope. Its goals are for the larger cluster, and 0 is none.
type task struct {
	name               string
	title              string // of its row in the table; "" if it has none
	run                func(*site) cost
	mostRatio, mostMiB float64
}

func tasks() []task {
	return []task{
		{"describe", "`describe` of all groups", (*site).describe, 2.5, 0},
		{"doctor", "`doctor`", (*site).doctor, 4, 0},
		{"metrics", "a later poll of `--metrics`", func(s *site) cost { return s.poll() }, 1.2, deploymentMiB},
		{
			"metrics-without-partitions", "the same with `--no-partition-metrics`",
			func(s *site) cost { return s.poll("--no-partition-metrics") }, 1.2, deploymentMiB,
		},
		{"records", "", (*site).records, 4, 0},
	}
}

// Further goals.
const (
	mostGrowth    = 12  // of the time that ten times the size takes
	mostOfWatch   = 1.5 // the time of ui, by that of a watch
	mostCollector = 20  // percent of the time
	pageMiB       = 512
	deploymentMiB = 800 // leaves room in deploy/kubernetes-doctor.yaml
)

func BenchmarkLargeCluster(b *testing.B) {
	dir := b.TempDir()
	kscope, err := tool.BuildOptimized(b.Context(), dir)
	tool.Require(b, err)
	text, err := exec.CommandContext(b.Context(), "go", "build", "-o", dir+"/", "./standin", "./kadmlag").CombinedOutput()
	if err != nil {
		b.Fatalf("%v: %s", err, text)
	}
	m := &meter{dir: dir, kscope: kscope}
	for _, t := range tasks() {
		b.Run(t.name, func(b *testing.B) { m.compare(b, t) })
	}
	b.Run("ui", m.comparePage)
	const outage = interval + interval/2
	b.Run("stuck", func(b *testing.B) { m.alone(b, &site{stuck: 300}, task{run: (*site).doctor}) })
	b.Run("outage-watch", func(b *testing.B) {
		m.alone(b, &site{outage: outage}, task{title: "`--watch` while three brokers fail", run: (*site).watch, mostMiB: deploymentMiB})
	})
	b.Run("outage-ui", func(b *testing.B) {
		m.alone(b, &site{outage: outage}, task{title: "`ui` while three brokers fail", run: (*site).ui})
	})
	b.Run("outage-deployment", func(b *testing.B) {
		const title = "`--watch --metrics` in a long outage"
		m.alone(b, &site{outage: outage}, task{title: title, run: (*site).deployment, mostMiB: deploymentMiB})
	})
	fmt.Print("\n| task | processor time | compared with | ratio | times a tenth of the cluster | memory | collector |\n",
		"|---|---|---|---|---|---|---|\n", m.rows.String(), "\n")
}

// The numbers of topics in the two clusters.
const largeTopics, smallTopics = 5000, 500

// meter measures tasks, and collects the rows of the table about large clusters in docs/project/performance.md.
type meter struct {
	dir, kscope string
	rows        strings.Builder
}

// start starts the stand-in of a site with a number of topics.
func (m *meter) start(b *testing.B, s *site, topics int) *site {
	s.B, s.dir, s.kscope, s.topics = b, m.dir, m.kscope, topics
	s.start()
	return s
}

// compare measures a task in both clusters, and kadm in the larger one.
func (m *meter) compare(b *testing.B, t task) {
	small := t.run(m.start(b, &site{}, smallTopics))
	s := m.start(b, &site{}, largeTopics)
	large, peer := t.run(s), s.kadm()
	reportCost(b, large, t.mostMiB)
	report(b, "kadm-cpu-s", peer.seconds, 0)
	report(b, "kadm-MiB", peer.peakMiB, 0)
	report(b, "cpu/kadm", large.seconds/peer.seconds, t.mostRatio)
	report(b, "cpu/tenth", large.seconds/small.seconds, mostGrowth)
	m.addRow(t.title, large, small, "kadm", peer)
}

// comparePage measures ui in both clusters, and a watch in the larger one. There they poll in turn, because the speed of a virtual
// machine changes within minutes.
func (m *meter) comparePage(b *testing.B) {
	small := m.start(b, &site{}, smallTopics).ui()
	var large cost
	ofPage := m.start(b, &site{}, largeTopics)
	watch := m.start(b, &site{}, largeTopics).watchWhile(func() {
		time.Sleep(stagger)
		large = ofPage.ui()
	})
	reportCost(b, large, pageMiB)
	report(b, "watch-cpu-s", watch.seconds, 0)
	report(b, "watch-MiB", watch.peakMiB, deploymentMiB)
	report(b, "watch-gc-%", watch.collector, mostCollector)
	report(b, "cpu/watch", large.seconds/watch.seconds, mostOfWatch)
	report(b, "cpu/tenth", large.seconds/small.seconds, mostGrowth)
	m.addRow("`--watch`", watch, cost{}, "", cost{})
	m.addRow("`ui` with an open page", large, small, "`--watch`", watch)
}

// alone measures a task in the larger cluster, with the faults of a site.
func (m *meter) alone(b *testing.B, s *site, t task) {
	c := t.run(m.start(b, s, largeTopics))
	reportCost(b, c, t.mostMiB)
	m.addRow(t.title, c, cost{}, "", cost{})
}

// addRow adds a row, unless its title is "". The costs of the smaller cluster and of the peer are zero if they are unknown.
func (m *meter) addRow(title string, large, small cost, peerName string, peer cost) {
	if title == "" {
		return
	}
	var compared, ratio, growth string
	if peer.seconds > 0 {
		compared, ratio = fmt.Sprintf("%s, %.1f s", peerName, peer.seconds), fmt.Sprintf("%.2f", large.seconds/peer.seconds)
	}
	if small.seconds > 0 {
		growth = fmt.Sprintf("%.1f", large.seconds/small.seconds)
	}
	fmt.Fprintf(&m.rows, "| %s | %.1f s | %s | %s | %s | %.0f MiB | %.0f %% |\n",
		title, large.seconds, compared, ratio, growth, large.peakMiB, large.collector)
}

func reportCost(b *testing.B, c cost, mostMiB float64) {
	b.ReportMetric(0, "ns/op")
	report(b, "cpu-s", c.seconds, 0)
	report(b, "MiB", c.peakMiB, mostMiB)
	report(b, "gc-%", c.collector, mostCollector)
}

func report(b *testing.B, unit string, value, goal float64) {
	b.ReportMetric(value, unit)
	if goal > 0 && value > goal {
		b.Logf("%.1f %s misses the goal of %v", value, unit, goal)
	}
}

// site is a stand-in with the programs that ask it.
type site struct {
	*testing.B
	dir, kscope   string
	topics, stuck int
	outage        time.Duration
	addr          string
}

func (s *site) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// start starts the stand-in, which ends with the benchmark.
func (s *site) start() {
	args := strings.Fields(fmt.Sprint("-topics ", s.topics, " -brokers ", s.topics/100, " -stuck ", s.stuck, " -outage ", s.outage))
	cmd := exec.Command(filepath.Join(s.dir, "standin"), args...)
	in, err := cmd.StdinPipe()
	s.check(err)
	out, err := cmd.StdoutPipe()
	s.check(err)
	s.check(cmd.Start())
	s.Cleanup(func() {
		s.check(in.Close())
		s.check(cmd.Wait())
	})
	_, err = fmt.Fscanln(out, &s.addr)
	s.check(err)
}

// costOf returns the cost of a process whose garbage collections have taken some seconds.
func costOf(p *os.ProcessState, collecting float64) cost {
	seconds := (p.UserTime() + p.SystemTime()).Seconds()
	return cost{seconds: seconds, peakMiB: float64(p.SysUsage().(*syscall.Rusage).Maxrss >> 10), collector: 100 * collecting / seconds}
}

// run runs a program, and checks the number of the lines in its output that have some text.
func (s *site) run(text string, lines int, program string, args ...string) cost {
	var notes bytes.Buffer
	cmd := exec.CommandContext(s.Context(), program, args...)
	cmd.Env, cmd.Stderr = tracingCollections(), &notes
	out, err := cmd.StdoutPipe()
	s.check(err)
	s.check(cmd.Start())
	found := 0
	for scanner := bufio.NewScanner(out); scanner.Scan(); {
		if strings.Contains(scanner.Text(), text) {
			found++
		}
	}
	if err := cmd.Wait(); err != nil || found != lines {
		s.Fatalf("%v: got %d lines with %q and the error %v, want %d lines\n%s", args, found, text, err, lines, &notes)
	}
	return costOf(cmd.ProcessState, readOutput(&notes, make(chan string, 1)))
}

// kadm returns the median of several runs, because every ratio depends on it.
func (s *site) kadm() cost {
	all := make([]cost, 5)
	for i := range all {
		all[i] = s.run("Stable", s.topics, filepath.Join(s.dir, "kadmlag"), s.addr)
	}
	slices.SortFunc(all, func(a, b cost) int { return cmp.Compare(a.seconds, b.seconds) })
	return all[len(all)/2]
}

func (s *site) describe() cost {
	return s.run("keeps up", s.topics, s.kscope, "describe", s.addr, "groups")
}

func (s *site) doctor() cost {
	if s.stuck == 0 {
		return s.run("No problems found", 1, s.kscope, "doctor", s.addr)
	}
	return s.run(`"cause":"poison-record"`, s.stuck, s.kscope, "doctor", s.addr, "-o", "json")
}

func (s *site) records() cost {
	return s.run("order-", 0, s.kscope, "records", s.addr, "*", "absent", "--from", "-10s")
}

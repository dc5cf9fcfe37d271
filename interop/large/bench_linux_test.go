package large

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kscope/kscope/interop/tool"
)

// cost is what a command has taken.
type cost struct {
	seconds, peakMiB float64
	collector        float64 // its share of the processor time of a service, in percent
}

// task is a use of kscope. Its goals are for the larger cluster, and 0 is none.
type task struct {
	name               string
	run                func(*site) cost
	mostRatio, mostMiB float64
}

func tasks() []task {
	return []task{
		{"describe", (*site).describe, 2.5, 0},
		{"doctor", (*site).doctor, 4, 0},
		{"metrics", func(s *site) cost { return s.poll() }, 1.5, deploymentMiB},
		{"metrics-without-partitions", func(s *site) cost { return s.poll("--no-partition-metrics") }, 1.2, deploymentMiB},
		{"ui", (*site).ui, 0, 512},
		{"records", (*site).records, 4, 0},
	}
}

// Further goals.
const (
	mostGrowth    = 12  // of the time that ten times the size takes
	mostOfWatch   = 1.5 // the time of ui, by that of a watch
	mostCollector = 20  // percent of the time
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
	measure := func(b *testing.B, topics int, run func(*site) cost) (ours, peer cost) {
		s := &site{B: b, dir: dir, kscope: kscope, topics: topics}
		s.start()
		return run(s), s.kadm()
	}
	for _, t := range tasks() {
		b.Run(t.name, func(b *testing.B) {
			small, _ := measure(b, 500, t.run)
			large, peer := measure(b, 5000, t.run)
			b.ReportMetric(0, "ns/op")
			report(b, "cpu-s", large.seconds, 0)
			report(b, "kadm-cpu-s", peer.seconds, 0)
			report(b, "cpu/kadm", large.seconds/peer.seconds, t.mostRatio)
			report(b, "cpu/tenth", large.seconds/small.seconds, mostGrowth)
			report(b, "MiB", large.peakMiB, t.mostMiB)
			report(b, "kadm-MiB", peer.peakMiB, 0)
			if large.collector > 0 {
				report(b, "gc-%", large.collector, mostCollector)
			}
			if t.name == "ui" {
				watch, _ := measure(b, 5000, (*site).watch)
				report(b, "watch-cpu-s", watch.seconds, 0)
				report(b, "cpu/watch", large.seconds/watch.seconds, mostOfWatch)
			}
		})
	}
	for _, t := range []struct {
		name string
		site site
		run  func(*site) cost
	}{
		{"stuck", site{stuck: 300}, (*site).doctor},
		{"outage-watch", site{outage: interval + interval/2}, (*site).watch},
		{"outage-ui", site{outage: interval + interval/2}, (*site).ui},
	} {
		b.Run(t.name, func(b *testing.B) {
			s := &t.site
			s.B, s.dir, s.kscope, s.topics = b, dir, kscope, 5000
			s.start()
			c := t.run(s)
			b.ReportMetric(0, "ns/op")
			report(b, "cpu-s", c.seconds, 0)
			report(b, "MiB", c.peakMiB, 0)
			if c.collector > 0 {
				report(b, "gc-%", c.collector, mostCollector)
			}
		})
	}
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

func costOf(p *os.ProcessState) cost {
	return cost{seconds: (p.UserTime() + p.SystemTime()).Seconds(), peakMiB: float64(p.SysUsage().(*syscall.Rusage).Maxrss >> 10)}
}

// run runs a program, and checks the number of the lines in its output that have some text.
func (s *site) run(text string, lines int, program string, args ...string) cost {
	var notes bytes.Buffer
	cmd := exec.CommandContext(s.Context(), program, args...)
	cmd.Stderr = &notes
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
	return costOf(cmd.ProcessState)
}

func (s *site) kadm() cost { return s.run("Stable", s.topics, filepath.Join(s.dir, "kadmlag"), s.addr) }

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

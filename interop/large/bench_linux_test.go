package large

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kscope/kscope/interop/tool"
)

// cost is what a command has taken.
type cost struct{ seconds, peakMiB float64 }

// task is a use of kscope. Its goals are for the larger cluster, and 0 is none.
type task struct {
	name               string
	run                func(*site) cost
	mostRatio, mostMiB float64
}

func tasks() []task {
	return []task{
		{"describe", (*site).describe, 2.5, 400},
		{"doctor", (*site).doctor, 5, 400},
		{"metrics", func(s *site) cost { return s.poll() }, 1.5, 512},
		{"metrics-without-partitions", func(s *site) cost { return s.poll("--no-partition-metrics") }, 1.2, 400},
		{"ui", (*site).ui, 0, 400},
		{"records", (*site).records, 4, 0},
	}
}

// mostGrowth is the goal for the time that ten times the size takes.
const mostGrowth = 12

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
		})
	}
	b.Run("stuck", func(b *testing.B) {
		s := &site{B: b, dir: dir, kscope: kscope, topics: 5000, stuck: 300}
		s.start()
		c := s.doctor()
		b.ReportMetric(0, "ns/op")
		report(b, "cpu-s", c.seconds, 0)
		report(b, "MiB", c.peakMiB, 0)
	})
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
	args := strings.Fields(fmt.Sprint("-topics ", s.topics, " -brokers ", s.topics/100, " -stuck ", s.stuck))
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
	return cost{(p.UserTime() + p.SystemTime()).Seconds(), float64(p.SysUsage().(*syscall.Rusage).Maxrss >> 10)}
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

// serve runs a service while a function uses its address.
func (s *site) serve(use func(url string), args ...string) cost {
	cmd := exec.CommandContext(s.Context(), s.kscope, args...)
	out, err := cmd.StdoutPipe()
	s.check(err)
	cmd.Stderr = cmd.Stdout
	s.check(cmd.Start())
	url, scanner := "", bufio.NewScanner(out)
	for url == "" && scanner.Scan() {
		url = regexp.MustCompile(`http://\S+`).FindString(scanner.Text())
	}
	use(url)
	s.check(cmd.Process.Signal(os.Interrupt))
	_, err = io.Copy(io.Discard, out)
	s.check(err)
	s.check(cmd.Wait())
	return costOf(cmd.ProcessState)
}

// poll returns the time of a later poll with its scrape, and the peak of all.
func (s *site) poll(flags ...string) cost {
	const interval, settled, measured = 15 * time.Second, 2, 3
	var used []float64
	c := s.serve(func(url string) {
		time.Sleep(interval * 2 / 3) // between two polls
		for range settled + measured {
			used = append(used, s.scrape(url))
			time.Sleep(interval)
		}
	}, append([]string{"doctor", s.addr, "--metrics", "127.0.0.1:0"}, flags...)...)
	c.seconds = (used[len(used)-1] - used[settled-1]) / measured
	return c
}

// scrape returns the processor time that a service has used so far.
func (s *site) scrape(url string) (seconds float64) {
	request, err := http.NewRequestWithContext(s.Context(), http.MethodGet, url, nil)
	s.check(err)
	request.Header.Set("Accept-Encoding", "identity")
	r, err := http.DefaultClient.Do(request)
	s.check(err)
	for scanner := bufio.NewScanner(r.Body); scanner.Scan(); {
		if value, ok := bytes.CutPrefix(scanner.Bytes(), []byte("process_cpu_seconds_total ")); ok {
			seconds, err = strconv.ParseFloat(string(value), 64)
			s.check(err)
		}
	}
	s.check(r.Body.Close())
	return seconds
}

// ui returns the cost of the first three polls.
func (s *site) ui() cost {
	return s.serve(func(string) { time.Sleep(40 * time.Second) }, "ui", s.addr, "--interval", "15s")
}

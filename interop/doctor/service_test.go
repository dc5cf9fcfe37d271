package doctor_test

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// await calls a function until it returns "", and fails with its last result after some minutes.
func (f *fixture) await(missing func() string) {
	f.Helper()
	deadline := time.Now().Add(5 * time.Minute)
	for what := missing(); what != ""; what = missing() {
		if time.Now().After(deadline) {
			f.Fatal("waited in vain for ", what)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

// service is a program that serves HTTP until the test ends.
type service struct {
	*fixture
	addr, log string
	pid       int
	stop      func()
}

// serve starts a program, and waits for its address, which a pattern finds in its output.
func (f *fixture) serve(pattern, program string, args ...string) *service {
	f.Helper()
	log, err := os.Create(filepath.Join(f.TempDir(), "log"))
	if err != nil {
		f.Fatal(err)
	}
	defer log.Close()
	ctx, stop := context.WithCancel(f.Context())
	f.Cleanup(stop)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdout, cmd.Stderr, cmd.Env = log, log, append(os.Environ(), "KSCOPE_PASSWORD=alice-password")
	if err := cmd.Start(); err != nil {
		f.Fatal(err)
	}
	s := &service{fixture: f, log: log.Name(), pid: cmd.Process.Pid, stop: stop}
	f.Cleanup(func() {
		if _ = cmd.Wait(); f.Failed() { // the context has ended it
			f.Logf("%s %v\n%s", program, args, s.output())
		}
	})
	f.await(func() string {
		if m := regexp.MustCompile(pattern).FindStringSubmatch(s.output()); m != nil {
			s.addr = m[1]
			return ""
		}
		return "the address of " + program
	})
	return s
}

func (f *fixture) watch(addr string, args ...string) *service {
	return f.serve(`metrics are at http://(\S+)/metrics`, f.kscope, append([]string{"doctor", addr, "--watch", "--metrics", "127.0.0.1:0"}, args...)...)
}

func (s *service) output() string {
	text, err := os.ReadFile(s.log)
	if err != nil {
		s.Error(err)
	}
	return string(text)
}

// awaitLine returns the first line of the output that has some parts.
func (s *service) awaitLine(parts ...string) (line string) {
	s.Helper()
	s.await(func() string {
		for line = range strings.Lines(s.output()) {
			if !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) }) {
				return ""
			}
		}
		return strings.Join(parts, " with ")
	})
	return line
}

func (s *service) get(path string) string {
	s.Helper()
	r, err := http.Get("http://" + s.addr + path)
	if err != nil {
		s.Fatal(err)
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if err != nil {
		s.Fatal(err)
	}
	return string(text)
}

// series are values by the name and labels.
type series map[string]float64

func (s *service) scrape() series {
	all := series{}
	for lines := bufio.NewScanner(strings.NewReader(s.get("/metrics"))); lines.Scan(); {
		line := lines.Text()
		i := strings.LastIndexByte(line, ' ')
		if v, err := strconv.ParseFloat(line[i+1:], 64); err == nil && line[0] != '#' {
			all[line[:i]] = v
		}
	}
	return all
}

// round returns the series of a successful round that begins after the call.
func (s *service) round() (all series) {
	s.Helper()
	now := float64(time.Now().UnixMilli()) / 1e3
	s.await(func() string {
		all = s.scrape()
		if began := all["kscope_round_timestamp_seconds"] - all["kscope_round_duration_seconds"]; began > now && all["kscope_round_success"] == 1 {
			return ""
		}
		return "a successful round"
	})
	return all
}

// named returns the series of a metric that has labels.
func (all series) named(metric string) (names []string) {
	for name := range all {
		if strings.HasPrefix(name, metric+"{") {
			names = append(names, name)
		}
	}
	return names
}

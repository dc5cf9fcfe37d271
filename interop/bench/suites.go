package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
)

// suite has the Go benchmarks of a package that the summary needs. They run together, because they share a cluster.
type suite struct {
	pkg          string
	ours, theirs string // the units in which they report seconds
	memory       string // the unit in which they report MiB
	names        []string
	output       string // "" before they have run
}

func newSuites() map[string]*suite {
	return map[string]*suite{
		"topics":  {pkg: "./topics", ours: "cpu-s", theirs: "peer-cpu-s", memory: "MiB"},
		"oldtown": {pkg: "./oldtown", ours: "s", theirs: "peer-s", memory: "peak-MB"},
		"large":   {pkg: "./large", ours: "cpu-s", theirs: "kadm-cpu-s", memory: "MiB"},
	}
}

// benchmark adds a Go benchmark to its suite, and returns the function for its result.
func (s *summary) benchmark(pkg, name string) func(context.Context) (result, error) {
	u := s.suites[pkg]
	u.names = append(u.names, name)
	return func(ctx context.Context) (result, error) {
		if u.output == "" {
			if err := u.run(ctx, s.binary); err != nil {
				return result{}, err
			}
		}
		return u.result(name)
	}
}

func (u *suite) run(ctx context.Context, binary string) error {
	pattern := "^Benchmark" + strings.ReplaceAll(strings.Join(u.names, "$|^Benchmark"), "/", "$/^") + "$"
	cmd := exec.CommandContext(ctx, "go", "test", "-run", "^$", "-bench", pattern, "-benchtime", "1x", "-timeout", "30m", u.pkg)
	var output strings.Builder
	cmd.Env = append(os.Environ(), "KSCOPE_MEASURE="+binary)
	cmd.Stdout, cmd.Stderr = io.MultiWriter(&output, os.Stderr), os.Stderr
	err := cmd.Run()
	u.output = output.String()
	return err
}

// result returns the figures in the line of a benchmark.
func (u *suite) result(name string) (result, error) {
	line := regexp.MustCompile(`(?m)^Benchmark` + regexp.QuoteMeta(name) + `(-\d+)?\s.*`).FindString(u.output)
	values, words := map[string]float64{}, strings.Fields(line)
	for i := 3; i < len(words); i += 2 {
		values[words[i]], _ = strconv.ParseFloat(words[i-1], 64) // any other word counts as unknown
	}
	if values[u.ours] == 0 {
		return result{}, fmt.Errorf("%s has reported no time for Benchmark%s", u.pkg, name)
	}
	return result{values[u.ours] * 1e9, values[u.theirs] * 1e9, int64(values[u.memory]) << 20}, nil
}

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kscope/kscope/interop/lab"
)

// clients are the packages with the tests.
var clients = []string{"github.com/segmentio/kafka-go", "github.com/twmb/franz-go/pkg/kgo"}

// environment configures the tests. Without a version, kafka-go leaves out most of its own.
var environment = []string{
	"KAFKA_VERSION=" + lab.Newest, "KAFKA_SKIP_NETTEST=1",
	"KGO_SEEDS=" + address, "KGO_TEST_RF=1", "KGO_TEST_RECORDS=2000", "KGO_LOG_LEVEL=none",
}

// options are the flags.
type options struct {
	run      string
	parallel int
	timeout  time.Duration
	verbose  bool
	out      io.Writer
}

func main() {
	o := options{out: os.Stdout}
	flag.StringVar(&o.run, "run", "^Test", "run only the tests that match this `regexp`")
	flag.IntVar(&o.parallel, "parallel", 4, "number of tests that run at the same time")
	flag.DurationVar(&o.timeout, "timeout", 3*time.Minute, "time for each test")
	flag.BoolVar(&o.verbose, "v", false, "print the output of tests that fail with mock")
	inside := flag.String("inside", "", "serve this `broker` while the arguments run; suites does that in each namespace")
	flag.Parse()
	var err error
	if *inside != "" {
		err = serve(o.out, *inside, flag.Args())
	} else {
		err = o.compareAll(context.Background())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "suites:", err)
		os.Exit(1)
	}
}

func (o options) compareAll(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "suites")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	var failures []error
	for _, client := range clients {
		s, err := compile(ctx, client, dir, o.run)
		if err == nil {
			err = o.compare(ctx, s)
		}
		if err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", client, err))
		}
	}
	return errors.Join(failures...)
}

// suite is the compiled tests of a client.
type suite struct {
	client, program string
	dir             string // of the source, in which tests look for their files
	tests           []string
}

// compile compiles the tests of a client into dir, and lists the tests that match a pattern.
func compile(ctx context.Context, client, dir, pattern string) (s suite, err error) {
	output := func(name string, args ...string) (text []byte) {
		if err == nil {
			cmd := exec.CommandContext(ctx, name, args...)
			cmd.Stderr = os.Stderr
			text, err = cmd.Output()
		}
		return text
	}
	s = suite{client: client, program: filepath.Join(dir, filepath.Base(client)+".test")}
	output("go", "test", "-c", "-vet=off", "-o", s.program, client)
	s.dir = strings.TrimSpace(string(output("go", "list", "-f", "{{.Dir}}", client)))
	s.tests = strings.Fields(string(output(s.program, "-test.list", pattern)))
	return s, err
}

// compare runs a suite against both brokers, and prints the failures and the counts.
func (o options) compare(ctx context.Context, s suite) error {
	type pair struct{ mock, kfake outcome }
	results, errs := make([]pair, len(s.tests)), make([]error, len(s.tests))
	var running sync.WaitGroup
	slots := make(chan struct{}, max(o.parallel, 1))
	for i, test := range s.tests {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			r := &results[i]
			r.mock, errs[i] = o.try(ctx, s, test, "mock")
			if errs[i] != nil || r.mock == unconnected {
				return
			}
			r.kfake, errs[i] = o.try(ctx, s, test, "kfake")
			if r.mock != passed || r.kfake != passed {
				fmt.Fprintf(o.out, "%s: mock %s, kfake %s\n", test, r.mock, r.kfake)
			}
		})
	}
	running.Wait()
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return errs[i]
	}
	counted, mock, kfake := 0, map[outcome]int{}, map[outcome]int{}
	for _, r := range results {
		if r.mock == unconnected || r.mock == skipped || r.kfake == skipped {
			continue
		}
		counted++
		mock[r.mock]++
		kfake[r.kfake]++
	}
	fmt.Fprintf(o.out, "%s: of %d tests with a broker, mock passes %d and kfake %d\n", s.client, counted, mock[passed], kfake[passed])
	switch {
	case counted == 0 && o.run == "^Test":
		return errors.New("no test connected to the broker")
	case mock[passed] < kfake[passed]:
		return errors.New("mock passes fewer tests than kfake")
	}
	return nil
}

// try runs a test, and once more if it fails, because some depend on timing.
func (o options) try(ctx context.Context, s suite, test, broker string) (outcome, error) {
	start := time.Now()
	result, err := o.once(ctx, s, test, broker)
	if result == failed && time.Since(start) < o.timeout {
		return o.once(ctx, s, test, broker)
	}
	return result, err
}

// once runs one test against a broker in a new network namespace.
func (o options) once(ctx context.Context, s suite, test, broker string) (outcome, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, "unshare", "--map-root-user", "--net", "sh", "-c", `ip link set lo up && exec "$@"`, "sh",
		self, "-inside", broker, "--", s.program, "-test.v", "-test.run=^"+test+"$", "-test.timeout="+o.timeout.String())
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), environment...)
	var log strings.Builder
	cmd.Stderr = &log
	text, err := cmd.Output()
	result := outcome(strings.TrimSpace(string(text)))
	switch {
	case err != nil && strings.Contains(log.String(), "=== RUN"):
		result = crashed
	case err != nil:
		return "", fmt.Errorf("%s with %s: %w\n%s", test, broker, err, &log)
	case result == passed && strings.Contains(log.String(), "--- SKIP: "+test+" "):
		result = skipped
	}
	if o.verbose && broker == "mock" && slices.Contains([]outcome{failed, crashed}, result) {
		fmt.Fprint(o.out, &log)
	}
	return result, nil
}

package frameworks_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

var (
	live   = flag.Bool("live", false, "run the frameworks")
	record = flag.Bool("record", false, "with -live, replace the captures and saved checks in testdata")
	keep   = flag.String("keep", "", "with -live, leave captures, logs and outputs in this `folder`")
)

// scenario is a run of a framework, with what kscope must print about it.
type scenario struct {
	name    string
	program *program
	play    func(*stage)
	// The output of doctor is checked when play calls it. Logged is that of error for the logs of all processes.
	report, doctor, logged expectation
}

func scenarios() []scenario {
	return slices.Concat(
		streamsScenarios(),
		flinkScenarios(),
		sparkScenarios(),
		springScenarios(),
		connectScenarios(),
		mirrorScenarios(),
	)
}

// expectation has regular expressions that must match an output, or must not if they begin with "!".
type expectation []string

// healthy is the expectation of no warning or error, followed by others.
func healthy(more ...string) expectation {
	return append(expectation{`!(?m)^(error|warning):`}, more...)
}

func (e expectation) check(t *testing.T, command, output string) {
	t.Helper()
	for _, pattern := range e {
		wanted := pattern[0] != '!'
		if !wanted {
			pattern = pattern[1:]
		}
		if regexp.MustCompile(pattern).MatchString(tool.Findings(output)) != wanted {
			t.Errorf("kscope %s: a match of %s is %v, want %v:\n%s", command, pattern, !wanted, wanted, output)
			return
		}
	}
}

// kscope is the path of the program.
type kscope string

func build(t *testing.T) kscope {
	path, err := tool.Build(t.Context(), t.TempDir())
	tool.Require(t, err)
	return kscope(path)
}

// run returns the output of a command that has worked, whether it has found problems or not.
func (k kscope) run(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), string(k), args...)
	output, err := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != 0 && code != 1 {
		t.Fatalf("kscope %v: %v\n%s", args, err, output)
	}
	return string(output)
}

func recording(dir, name string) string { return filepath.Join(dir, name+".pcapng.gz") }

func TestRecordings(t *testing.T) {
	k := build(t)
	for _, s := range scenarios() {
		t.Run(s.name, func(t *testing.T) {
			if _, err := os.Stat(recording("testdata", s.name)); err != nil {
				t.Fatal("it has not been recorded")
			}
			s.report.check(t, "report", k.run(t, "report", recording("testdata", s.name), "--explain"))
		})
	}
}

func TestLive(t *testing.T) {
	if !*live {
		t.Skip("make frameworks runs it")
	}
	k := build(t)
	cluster := lab.ForTest(t, lab.Options{
		Release: lab.Newest, Combined: true, Listeners: map[string]string{toolListener: "PLAINTEXT"},
		Properties: map[string]string{
			"auto.create.topics.enable":                                   "false",
			"transaction.abort.timed.out.transaction.cleanup.interval.ms": "3000",
		},
	})
	for _, s := range scenarios() {
		t.Run(s.name, func(t *testing.T) {
			st := newStage(t, k, cluster, s)
			s.play(st)
			capture := st.end()
			if *record {
				data, err := os.ReadFile(capture)
				tool.Require(t, err)
				tool.Require(t, os.WriteFile(recording("testdata", s.name), data, 0o644))
			}
			s.report.check(t, "report", st.kscope("report", capture, "--explain"))
			s.logged.check(t, "error", st.kscope("error", "--explain", st.log))
		})
	}
}

package drills_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/kscope/kscope/interop/tool"
)

// startMock starts the fake broker. The function stop ends it, and returns its notes and its exit code.
func startMock(t *testing.T, kscope string, flags ...string) (addr string, stop func() (string, int)) {
	cmd := exec.CommandContext(t.Context(), kscope, append([]string{"mock", "127.0.0.1:0", "-q"}, flags...)...)
	var notes strings.Builder
	cmd.Stderr = &notes
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err == nil {
		addr, err = bufio.NewReader(out).ReadString('\n')
	}
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(addr), func() (string, int) {
		cmd.Process.Signal(syscall.SIGTERM)
		cmd.Wait()
		return notes.String(), cmd.ProcessState.ExitCode()
	}
}

func TestEachMistakeIsNamed(t *testing.T) {
	kscope, err := tool.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Run("drill", func(t *testing.T) { checkDrills(t, kscope) })
	t.Run("vectors", func(t *testing.T) { checkCopies(t, kscope) })
}

// passes returns the pattern of some verdicts without any remark.
func passes(drills int) string {
	return fmt.Sprintf(`\A(\S+ +passed: recovered in [^;\n]*\n +(required|recommended): .*exchange \d+\n){%d}\z`, drills)
}

func checkDrills(t *testing.T, kscope string) {
	addr, stop := startMock(t, kscope)
	defer stop()
	var wg sync.WaitGroup // the drills mostly wait
	for _, c := range []struct {
		mistake, drills, want string
		code                  int
	}{
		{noMistake, "leader-moved,coordinator-moved,throttled,truncated-batch,fewer-versions", passes(5), 0},
		{noMistake + "-either", "retriable-errors,broker-away,earlier-records,markers,aborted-records", passes(5), 0},
		{reusesSequence, "lost-response", `failed: \d+ records lost\n.*see exchange(?s:.*)same producer id and sequence`, 1},
		{ignoresError, "leader-moved", `failed: at least \d+ records? lost`, 1},
		{keepsLeader, "leader-moved", `failed: .*has not requested Metadata`, 1},
		{keepsCoordinator, "coordinator-moved", `failed: .*has not requested FindCoordinator`, 1},
		{ignoresThrottle, "throttled", `passed: .*against the recommendation, .* ignored the throttle time.*\n +recommended: KIP-219`, 0},
		{ignoresVersions, "fewer-versions", `failed: .*which its broker did not offer`, 1},
		{stepsOverCut, "truncated-batch", `failed: \d+ records? skipped(?s:.*)truncated batch`, 1},
		{givesUp, "retriable-errors", `failed: at least \d+ records? lost`, 1},
		{retriesAtOnce, "retriable-errors", `passed: .*against the recommendation, .* without a pause\n.*recommended: KIP-580`, 0},
		{deliversEarlier, "earlier-records", `failed: .*\d+ records? passed on from before the fetch offset`, 1},
		{deliversAborted, "aborted-records", `failed: \d+ records? passed on although aborted\n`, 1},
		{deliversMarkers, "markers", `failed: 1 record passed on from a control batch\n`, 1},
		{staysAtMarker, "markers", `failed: no recovery: it has fetched the same batch again and again`, 1},
	} {
		wg.Go(func() {
			cmd := exec.CommandContext(t.Context(), kscope, "drill", addr, "--only", c.drills, "--wait", "15", "--",
				os.Args[0], "-test.run", "TestSloppy", "-mistake", c.mistake)
			out, err := cmd.Output()
			t.Logf("%s:\n%s", c.mistake, out)
			if !regexp.MustCompile(c.want).Match(out) || cmd.ProcessState.ExitCode() != c.code {
				t.Errorf("%s: want %s and exit code %d, got %v", c.mistake, c.want, c.code, err)
			}
		})
	}
	wg.Wait()
}

func checkCopies(t *testing.T, kscope string) {
	for mistake, want := range map[string]string{
		noMistake:       "\n5 of ",
		stepsOverCut:    "batch-cut: the copy lacks 3 of 4 records",
		deliversEarlier: "batch-start-inside: the copy has the record at offset 40, which is before the fetch offset",
		deliversAborted: "batch-aborted: the copy has the aborted record",
		deliversMarkers: "batch-transactional: the copy has a surplus record",
	} {
		addr, stop := startMock(t, kscope, "--vectors")
		c := sloppy{ctx: t.Context(), addr: addr, mistake: mistake, role: "copier"}
		for _, name := range []string{"cut", "start-inside", "aborted", "transactional", "interleaved"} {
			c.copyTopic("batch-" + name)
		}
		c.conn.Close()
		if notes, code := stop(); !strings.Contains(notes, want) || (code == 0) != (mistake == noMistake) {
			t.Errorf("%s: want %q, got exit code %d and\n%s", mistake, want, code, notes)
		}
	}
}

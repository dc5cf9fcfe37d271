package mutate

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

// test is a test function in a compiled package.
type test struct {
	program, dir, name string
	took, cost         time.Duration       // on the clock and of the processor
	decided            map[string][]string // by the number of a clause, the test or subtests in which it decided
	unlogged           bool                // any clause can decide
}

// slow is the cost from which only some subtests of a test run again.
const slow = time.Second

// measure runs a test with all clauses, and notes where they decide.
func (t *test) measure(ctx context.Context) error {
	name := t.program + ".log"
	log, err := os.OpenFile(name, os.O_CREATE|os.O_TRUNC|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	start, whole := time.Now(), []string{t.name}
	cmd := t.command(ctx, whole, logVariable+"="+name)
	cmd.Stdout = log
	if cmd.Run() != nil { // the effects of a condition can have disturbed it
		t.unlogged, cmd = true, t.command(ctx, whole, logVariable+"=")
		if output, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("%s of %s fails with all clauses: %w\n%s", t.name, t.dir, err, output)
		}
	}
	t.took, t.cost = time.Since(start), cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime()
	output, err := os.ReadFile(name)
	t.decided = decisions(string(output), t.name, t.cost >= slow)
	return err
}

var logLine = regexp.MustCompile(`\x16=== (RUN|NAME|` + decides + `) +(\S+)`)

// decisions reads the output of a test. It returns the names of the innermost subtests in which each
// clause decided, or that of the test if it is not to be divided.
func decisions(output, name string, divide bool) map[string][]string {
	divide = divide && !strings.Contains(output, "\x16=== PAUSE") // the lines of parallel subtests are mixed
	all := map[string][]string{}
	for _, match := range logLine.FindAllStringSubmatch(output, -1) {
		if match[1] != decides {
			if divide {
				name = match[2]
			}
			continue
		}
		names := all[match[2]]
		if !slices.ContainsFunc(names, func(inner string) bool { return within(inner, name) }) {
			all[match[2]] = append(slices.DeleteFunc(names, func(outer string) bool { return within(name, outer) }), name)
		}
	}
	return all
}

func within(inner, outer string) bool { return inner == outer || strings.HasPrefix(inner, outer+"/") }

// command runs the subtests with some names.
func (t *test) command(ctx context.Context, names []string, setting string) *exec.Cmd {
	siblings := map[string][]string{} // each alternative costs time for each subtest
	for _, name := range names {
		parent, last := path.Split(regexp.QuoteMeta(name))
		siblings[parent] = append(siblings[parent], last)
	}
	var patterns []string
	for _, parent := range slices.Sorted(maps.Keys(siblings)) {
		patterns = append(patterns, fmt.Sprintf("^%s(%s)$", strings.ReplaceAll(parent, "/", "$/^"), strings.Join(siblings[parent], "|")))
	}
	cmd := exec.CommandContext(ctx, t.program, "-test.failfast", "-test.v=test2json", "-test.run", strings.Join(patterns, "|"))
	cmd.Dir, cmd.Env = t.dir, append(os.Environ(), setting)
	return cmd
}

// survives returns why no test notices that the clause with a number is disabled, or "" if one does.
// That test moves to the front, since it is likely to notice the next clause too.
func survives(ctx context.Context, tests []test, clause string) (why string) {
	var tried []string
	for i, t := range tests {
		names := t.decided[clause]
		if t.unlogged {
			names = []string{t.name}
		}
		if names == nil {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, 10*t.took+time.Minute) // a loop can lose its end
		err := t.command(limited, names, offVariable+"="+clause).Run()
		cancel()
		if err != nil {
			copy(tests[1:], tests[:i])
			tests[0] = t
			return ""
		}
		tried = append(tried, names...)
	}
	if tried == nil {
		return "it decides nothing in any test"
	}
	const shown = 3
	return "no test checks its effect, as in " + strings.Join(tried[:min(len(tried), shown)], ", ")
}

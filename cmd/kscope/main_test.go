package main

import (
	"encoding/hex"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/kscope/kscope/internal/dev/testkit/golden"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/dev/testkit/uncached"
)

func TestMain(m *testing.M) { testscript.Main(m, map[string]func(){"kscope": main}) }

// TestScripts runs testdata/script, the specification of the command line. The scripts
// have these commands in addition to those of testscript:
//
//	exits CODE PROGRAM ARGS...   like exec, and checks the exit code
//	patch FILE OFFSET HEX        overwrites or appends bytes
//	cut FILE SIZE                truncates a file
//	saveas FORM FROM TO          copies a file as utf16, unmarked, notepad, gzip or zstd
//	mock ARGS...                 starts kscope mock on a free port; sets $NODE to its
//	                             address and writes its stderr to node.log
//	mock -stop                   interrupts it
//	proxy ARGS...                starts kscope proxy for $NODE; sets $PROXY to its address
//	                             and writes its stdout to list.log
//	proxy -stop                  interrupts it
//	until FILE TEXT              waits until a file contains a text
//	linetypes TYPES FILES...     checks the types of the lines of JSON, and of their fields
//
// $REAL is a directory with log files of real brokers, $CAPTURES one with captures of
// real connections, and $CHECKS one with saved checks of real groups. The condition
// [all] is true with KSCOPE_ALL=1.
func TestScripts(t *testing.T) { runScripts(t, scriptParams(t)) }

// runScripts is like testscript.Run, but go test -json does not make it verbose: the outputs of all commands have 50 MB.
func runScripts(t *testing.T, p testscript.Params) {
	p.Deadline, _ = t.Deadline()
	testscript.RunT(scriptT{t}, p)
}

type scriptT struct{ *testing.T }

func (t scriptT) Run(name string, f func(testscript.T)) {
	t.T.Run(name, func(t *testing.T) { f(scriptT{t}) })
}

func (scriptT) Verbose() bool { return flag.Lookup("test.v").Value.String() == "true" }

func scriptParams(t *testing.T) testscript.Params {
	uncached.Mark() // child processes read the files
	brokers, err := filepath.Abs("../../segment/testdata/real")
	if err != nil {
		t.Fatal(err)
	}
	captures, err := filepath.Abs("../../capture/testdata")
	if err != nil {
		t.Fatal(err)
	}
	checks, err := filepath.Abs("testdata/checks")
	if err != nil {
		t.Fatal(err)
	}
	return testscript.Params{
		Setup: func(env *testscript.Env) error {
			env.Setenv("REAL", brokers)
			env.Setenv("CAPTURES", captures)
			env.Setenv("CHECKS", checks)
			env.Setenv("MSYSTEM", "MINGW64") // the scripts expect the quotes of sh, which Windows prints for Git Bash
			env.Setenv("GOGC", os.Getenv("GOGC"))
			env.Values[serversKey{}] = new([]*server)
			return nil
		},
		Condition: func(name string) (bool, error) {
			if name != "all" {
				return false, errors.New("unknown condition")
			}
			return testsize.All(), nil
		},
		Dir:                 "testdata/script",
		UpdateScripts:       golden.Update(),
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Cmds:                map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "patch": patch, "cut": cut, "mock": startMock, "proxy": startProxy, "demo": startDemo, "until": until, "saveas": saveAs, "upto": upTo, "scene": playScene, "swap": swapText, "registry": startRegistry, "secure": secureMock(t), "linetypes": lineTypes},
	}
}

func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits code program [args...]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	err = ts.Exec(args[1], args[2:]...)
	got := 0
	if failed := (*exec.ExitError)(nil); errors.As(err, &failed) {
		got = failed.ExitCode()
	} else {
		ts.Check(err)
	}
	if got != want {
		ts.Fatalf("exit code %d, not %d", got, want)
	}
}

func cut(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: cut file size")
	}
	size, err := strconv.Atoi(args[1])
	ts.Check(err)
	ts.Check(os.Truncate(ts.MkAbs(args[0]), int64(size)))
}

func patch(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: patch file offset hex")
	}
	offset, err := strconv.Atoi(args[1])
	ts.Check(err)
	bytes, err := hex.DecodeString(args[2])
	ts.Check(err)
	f, err := os.OpenFile(ts.MkAbs(args[0]), os.O_WRONLY|os.O_CREATE, 0o600)
	ts.Check(err)
	_, err = f.WriteAt(bytes, int64(offset))
	ts.Check(err)
	ts.Check(f.Close())
}

// upTo saves the paragraphs of stdout before the one that begins with a text.
func upTo(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: upto text file")
	}
	before, _, ok := strings.Cut(ts.ReadFile("stdout"), "\n"+args[0])
	if !ok {
		ts.Fatalf("no line begins with %q", args[0])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(before), 0o600))
}

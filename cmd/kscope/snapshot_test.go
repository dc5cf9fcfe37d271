package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/dev/testkit/golden"
)

// TestManualHelp compares the help of all commands and topics with a snapshot, so that a diff shows each change of what users are told.
func TestManualHelp(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the snapshot has the help for Linux")
	}
	var all []byte
	var add func(cmd *cobra.Command)
	add = func(cmd *cobra.Command) {
		args := append(strings.Fields(cmd.CommandPath())[1:], "--help")
		all = fmt.Appendf(all, "$ %s --help\n%s\n", cmd.CommandPath(), execute(t, args...))
		for _, below := range cmd.Commands() {
			if !below.Hidden {
				add(below)
			}
		}
	}
	add(cli.Root(env.New(os.Stdin, os.Stdout, os.Stderr)))
	for _, topic := range []string{"all", "connections", "flags"} {
		all = fmt.Appendf(all, "$ kscope help %s\n%s\n", topic, execute(t, "help", topic))
	}
	golden.Equal(t, "snapshot/help.txt", all)
}

// TestManualMembers compares the members of the outputs that json.md lacks with a snapshot.
func TestManualMembers(t *testing.T) {
	released, err := filepath.Abs("testdata/released")
	if err != nil {
		t.Fatal(err)
	}
	p := scriptParams(t)
	setup := p.Setup
	p.Dir, p.Files, p.Cmds["members"] = "", []string{"testdata/snapshot/json.txtar"}, listMembers
	p.Setup = func(e *testscript.Env) error {
		e.Setenv("RELEASED", released)
		return setup(e)
	}
	runScripts(t, p)
}

// keyIsData matches the paths whose keys are results: the names of errors, and the contents of the image of log state.
var keyIsData = regexp.MustCompile(`\.[A-Z_]{4,}\b|^\.image\.\w+\.`)

// listMembers implements the script command members NAME [FILE]. It adds the paths in the JSON of stdout
// to members.txt, with their types, as in "capture .clientId null|string".
func listMembers(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 || len(args) > 2 {
		ts.Fatalf("usage: members name [file]")
	}
	s, err := readShape(ts.ReadFile(append(args, "stdout")[1]))
	ts.Check(err)
	if len(s) == 0 {
		ts.Fatalf("there is no JSON")
	}
	file := ts.MkAbs("members.txt")
	text, _ := os.ReadFile(file) // the first call creates it
	for _, path := range slices.Sorted(maps.Keys(s)) {
		if path != "" && !keyIsData.MatchString(path) {
			text = fmt.Appendln(text, args[0], path, strings.Join(s.types(path), "|"))
		}
	}
	ts.Check(os.WriteFile(file, text, 0o600))
}

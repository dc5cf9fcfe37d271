package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/base/file/textfile"
	"github.com/kscope/kscope/internal/cli"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// storedFormat is a format in which users keep the results of kscope, or its rules.
type storedFormat struct {
	samples string // a pattern for its files in the folder of a release
	// script has every command that reads the format, which is in $FILE. A line with $FORMAT is
	// repeated for each format of --output, except those in refused.
	script  string
	refused []string
}

// exchangeReaders are the commands that read both captures and tables.
const exchangeReaders = `
	reads kscope stats $FILE -o $FORMAT
	reads kscope stats $FILE --by client,topic,partition,error 'len(errors) >= 0'
	reads kscope report $FILE -o $FORMAT
	reads kscope report $FILE --timeline
	reads kscope capture $FILE -o $FORMAT`

// baselineReaders are the commands that take the findings of report or doctor as known ones.
const baselineReaders = `
	reads kscope report $CAPTURES/produce.pcap --baseline $FILE
	mock --topic orders
	reads kscope doctor $NODE --for 1s --topic orders --baseline $FILE
	proxy --baseline $FILE
	ui $NODE --baseline $FILE`

var storedFormats = []storedFormat{
	{samples: "*.pcapng", script: exchangeReaders + `
		reads kscope capture $FILE -w copy.pcapng
		reads kscope stats $FILE --by key
		reads kscope records $FILE --trail -o $FORMAT
		reads kscope records $FILE -o csv
		reads kscope redact $FILE redacted.pcapng
		reads kscope diff $FILE copy.pcapng -o $FORMAT
		mock --replay $FILE`, refused: []string{"diff page", "diff html", "records csv"}},
	{samples: "tables*", script: exchangeReaders, refused: []string{
		"stats html", "capture nodes", "capture parquet:DIR",
		"capture short", "capture tree", "capture page", "capture hex", "capture dump", "capture body", "capture html", "capture svg",
	}},
	{samples: "vectors.*", script: `reads kscope verify $FILE`},
	{samples: "vectors.jsonl", script: "stdin $FILE\nreads kscope decode --stream\nstdin $FILE\nreads kscope encode --stream"},
	{samples: "frames.jsonl", script: "stdin $FILE\nreads kscope decode --stream"},
	{samples: "decoded.json", script: "stdin $FILE\nreads kscope encode"},
	{samples: "records.jsonl", script: "mock --topic orders\nstdin $FILE\nreads kscope produce $NODE orders --input json --write"},
	{samples: "rules.jsonl", script: "mock --rules $FILE"},
	{samples: "report.jsonl", script: baselineReaders},
	{samples: "baseline.json", script: baselineReaders},
	{samples: "check*.jsonl.gz", script: `
		reads kscope doctor $FILE -o $FORMAT
		reads kscope doctor $FILE --all
		reads kscope doctor $FILE --without 1
		ui $FILE`},
	{samples: "faults.jsonl", script: "mock\nproxy --rules $FILE"},
}

// otherCommands read no format that kscope writes or defines. Those of logs read Kafka's files.
var otherCommands = []string{
	"call", "completion", "conform", "demo", "describe", "drill", "error", "export", "export wireshark", "help", "list", "log", "log diff",
	"log state", "log verify", "mcp", "probe", "quorum", "quorum autopsy", "quorum describe", "quorum doctor", "quorum lab", "quorum ready",
	"quorum tail", "quorum watch", "run", "seek", "serve", "show", "site", "vectors", "version",
}

// oneExchange are the formats of capture that show a single exchange.
var oneExchange = []string{"short", "tree", "page", "hex", "dump", "body", "html", "svg"}

// commandOf returns the command in a line of a script, or nil.
func commandOf(root *cobra.Command, line string) *cobra.Command {
	words := strings.Fields(strings.TrimPrefix(strings.TrimSpace(line), "reads kscope "))
	if cmd, _, err := root.Find(words); err == nil && cmd != root {
		return cmd
	}
	return nil
}

// TestStoredCoversCommands fails for a new command, until it is known which stored formats it reads.
func TestStoredCoversCommands(t *testing.T) {
	root := cli.Root(env.New(os.Stdin, os.Stdout, os.Stderr))
	covered := map[*cobra.Command]bool{}
	for _, f := range storedFormats {
		for line := range strings.Lines(f.script) {
			covered[commandOf(root, line)] = true
		}
		if found, _ := filepath.Glob("testdata/released/*/" + f.samples); len(found) == 0 {
			t.Errorf("no release has a sample %s", f.samples)
		}
	}
	for todo := slices.Clone(root.Commands()); len(todo) > 0; todo = todo[1:] {
		cmd := todo[0]
		name := strings.TrimPrefix(cmd.CommandPath(), "kscope ")
		if name != "completion" {
			todo = append(todo, cmd.Commands()...)
		}
		other := slices.Contains(otherCommands, name)
		if !cmd.Hidden && covered[cmd] == other {
			t.Errorf("kscope %s must be either in storedFormats, with each format that it reads, or in otherCommands", name)
		}
		if other && cmd.Flag("interface") != nil {
			t.Errorf("kscope %s reads captured traffic, so it belongs in storedFormats", name)
		}
	}
}

// expand returns the script with a line for each format of --output.
func (f *storedFormat) expand(root *cobra.Command) string {
	var b strings.Builder
	for line := range strings.SplitSeq(f.script, "\n") {
		if !strings.Contains(line, "$FORMAT") {
			fmt.Fprintln(&b, line)
			continue
		}
		cmd := commandOf(root, line)
		complete, _ := cmd.GetFlagCompletionFunc("output")
		formats, _ := complete(cmd, nil, "")
		for _, format := range formats {
			refused := slices.Contains(f.refused, cmd.Name()+" "+format)
			if cmd.Name() == "capture" && slices.Contains(oneExchange, format) {
				format += " --exchange 1"
			}
			run := strings.Replace(line, "$FORMAT", format, 1)
			if refused {
				fmt.Fprintf(&b, "%s\nstderr 'needs a capture|is for messages|either --trail or'\n", strings.Replace(run, "reads", "exits 2", 1))
			} else {
				fmt.Fprintln(&b, run)
			}
		}
	}
	return b.String()
}

// TestReleasedFiles runs every command that reads a stored format on its samples of every release.
// The scripts of the releases check the contents. make released runs it with all files, and the quick size with a few.
func TestReleasedFiles(t *testing.T) {
	root, turn := cli.Root(env.New(os.Stdin, os.Stdout, os.Stderr)), 0
	releases(t, func(t *testing.T, dir string) {
		p := scriptParams(t)
		p.Dir, p.UpdateScripts, p.Cmds["reads"] = t.TempDir(), false, reads
		p.Cmds["ui"] = startUI
		for i, f := range storedFormats {
			samples, _ := filepath.Glob(filepath.Join(dir, f.samples))
			for _, sample := range samples {
				turn++
				if !testsize.Takes(turn, 37) {
					continue
				}
				script := fmt.Sprintf("env 'FILE=%s'\n%s", sample, f.expand(root))
				name := filepath.Join(p.Dir, fmt.Sprintf("%d-%s.txtar", i, filepath.Base(sample)))
				if err := os.WriteFile(name, []byte(script), 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
		if scripts, _ := os.ReadDir(p.Dir); len(scripts) > 0 {
			runScripts(t, p)
		}
	})
}

// TestReleasedBaselines checks that each finding in the JSON of a release becomes a known one. Whether it still matches
// a finding depends on the present verdicts, which can change.
func TestReleasedBaselines(t *testing.T) {
	type known struct {
		Rule, Severity string
		Subject        finding.Subject
	}
	for _, pattern := range []string{"report.jsonl", "baseline.json"} {
		names, _ := filepath.Glob("testdata/released/*/" + pattern)
		for _, name := range names {
			text, err := textfile.Read(name)
			if err != nil {
				t.Fatal(err)
			}
			var got, want []known
			for line := range strings.Lines(string(text)) {
				var k known
				if err := json.Unmarshal([]byte(line), &k); err != nil {
					t.Fatal(err)
				}
				if k.Rule != "" {
					want = append(want, k)
				}
			}
			all, _, err := finding.ReadJSON(text)
			for f := range all.Findings() {
				got = append(got, known{f.Rule, f.Severity.String(), f.Subject})
			}
			if err != nil || len(want) == 0 || !slices.Equal(got, want) {
				t.Errorf("%s: got %v and %v, want %v", name, got, err, want)
			}
		}
	}
}

// startUI implements the script command ui, which starts kscope ui and sets $PAGE to its address.
func startUI(ts *testscript.TestScript, neg bool, args []string) {
	start(ts, "ui", neg, args, func(cmd *exec.Cmd) (io.Reader, func(line string) (string, bool)) {
		cmd.Args = append([]string{cmd.Path, "ui"}, args...)
		out, err := cmd.StdoutPipe()
		ts.Check(err)
		return out, func(line string) (string, bool) { return line, strings.HasPrefix(line, "http://127.0.0.1:") }
	}, "PAGE")
}

var exchangesRead = regexp.MustCompile(`(?m)^note: ([\d,]+) exchanges? (on|in the tables)`)

// reads implements a script command like exec. Findings can cause the exit code 1, and a question
// about overwritten records the code 2. All commands of a script that read a whole file must find the same
// number of exchanges.
func reads(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: reads program command [args...]")
	}
	err := ts.Exec(args[0], args[1:]...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 1 && (args[1] == "report" || args[1] == "doctor") {
		err = nil
	}
	if strings.HasSuffix(ts.Getenv("FILE"), "redacted.pcapng") && strings.Contains(ts.ReadFile("stderr"), "incomplete: kscope redact has overwritten") {
		err = nil
	}
	ts.Check(err)
	found := exchangesRead.FindStringSubmatch(ts.ReadFile("stderr"))
	if found == nil || slices.Contains(args, "--exchange") {
		return
	}
	if before := ts.Getenv("EXCHANGES"); before != "" && before != found[1] {
		ts.Fatalf("%s exchanges were read, but %s by the commands before", found[1], before)
	}
	ts.Setenv("EXCHANGES", found[1])
}

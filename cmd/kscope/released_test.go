package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
)

// releases calls f with the folder of each release. It has files that the release wrote, which never change.
func releases(t *testing.T, f func(t *testing.T, dir string)) {
	dirs, _ := filepath.Glob("testdata/released/*")
	if len(dirs) == 0 {
		t.Fatal("no releases")
	}
	for _, dir := range dirs {
		dir, err := filepath.Abs(dir)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(filepath.Base(dir), func(t *testing.T) { f(t, dir) })
	}
}

// TestReleasedScripts runs the scripts of each release, whose folder is $RELEASED. They have
// these commands in addition to those of TestScripts:
//
//	sum PATH NUMBER       checks the sum of the numbers, or of the lengths of the strings, in stdout
//	columns OLD NEW       checks that the tables in a folder have the columns of those in another
//	reads PROGRAM ARGS    like exec, but findings can cause the exit code 1
//	swap FILE OLD NEW     replaces a text in a file
func TestReleasedScripts(t *testing.T) {
	turn := 0
	releases(t, func(t *testing.T, dir string) {
		turn++
		if !testsize.Takes(turn, 7) {
			t.Skip("make released runs it")
		}
		p := scriptParams(t)
		setup := p.Setup
		p.Dir, p.UpdateScripts = "", false
		p.Files, _ = filepath.Glob(filepath.Join("testdata/released", filepath.Base(dir), "*.txtar"))
		p.Setup = func(e *testscript.Env) error {
			e.Setenv("RELEASED", dir)
			return setup(e)
		}
		p.Cmds["sum"], p.Cmds["columns"] = sum, columns
		p.Cmds["reads"] = reads
		runScripts(t, p)
	})
}

func swapText(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: swap file old new")
	}
	text := ts.ReadFile(args[0])
	if !strings.Contains(text, args[1]) {
		ts.Fatalf("%s does not contain %s", args[0], args[1])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.ReplaceAll(text, args[1], args[2])), 0o600))
}

func columns(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: columns old new")
	}
	old, now := columnsIn(ts, args[0]), columnsIn(ts, args[1])
	if len(old) == 0 {
		ts.Fatalf("no tables in %s", args[0])
	}
	if gone := slices.DeleteFunc(old, func(c string) bool { return slices.Contains(now, c) }); len(gone) > 0 {
		ts.Fatalf("these columns are gone or have another type:\n%s", strings.Join(gone, "\n"))
	}
}

// columnsIn returns the table, name and type of each column in a folder of tables.
func columnsIn(ts *testscript.TestScript, dir string) (all []string) {
	ts.Check(fs.WalkDir(os.DirFS(ts.MkAbs(dir)), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".parquet" {
			return err
		}
		data := strings.NewReader(ts.ReadFile(filepath.Join(dir, name)))
		f, err := parquet.OpenFile(data, data.Size())
		if err != nil {
			return err
		}
		table, _, _ := strings.Cut(name, "/")
		for _, path := range f.Schema().Columns() {
			leaf, _ := f.Schema().Lookup(path...)
			all = append(all, table+" "+strings.Join(path, ".")+" "+leaf.Node.Type().String())
		}
		return nil
	}))
	return all
}

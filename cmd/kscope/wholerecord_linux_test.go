package main

import (
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/kscope/kscope/mock/mocktest"
)

// TestWholeRecord reads one record on a terminal. The scripts check that a pipe gets its line.
func TestWholeRecord(t *testing.T) {
	b := mocktest.Start(t)
	headers := []mocktest.Header{{Key: "why", Value: []byte("timeout")}}
	b.Add("orders", mocktest.Record{Key: []byte("a"), Value: []byte(`{"id": 7}`), Headers: headers})
	for flags, want := range map[string]string{
		"":         `^orders/0 at 0\n  time +2.*\n  key +a\n  header +why=timeout\n  format +JSON, 9 bytes\n  value +\{\n +"id": 7\n +\}\n$`,
		"-o table": `^TIME `,
	} {
		got := onTerminal(t, 100, "", "records "+b.Addr+" orders/0@0 --color never "+flags)
		if !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%q: got\n%s", flags, got)
		}
	}
}

// onTerminal returns what a command that succeeds prints on a terminal of some width. That must fit into the terminal's buffer.
func onTerminal(t *testing.T, width uint16, input, args string) string {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	control, terminal := openTerminal(t)
	if err := unix.IoctlSetWinsize(int(terminal.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Col: width, Row: 30}); err != nil {
		t.Fatal(err)
	}
	var notes strings.Builder
	cmd := exec.CommandContext(t.Context(), program)
	cmd.Args = strings.Fields("kscope " + args)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = terminal, terminal, &notes
	if input != "" {
		cmd.Stdin = strings.NewReader(input)
	}
	err = cmd.Run()
	terminal.Close()
	out, _ := io.ReadAll(control) // a closed terminal ends with an error
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", args, err, out, &notes)
	}
	return strings.ReplaceAll(string(out), "\r", "")
}

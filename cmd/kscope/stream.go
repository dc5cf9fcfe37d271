package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/kscope/kscope/internal/inspect/vector"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/message"
)

// stream converts the vector lines of a file, or of stdin if args is empty.
func (a *app) stream(args []string, convert func(dst, line []byte) ([]byte, bool)) error {
	if len(args) > 1 {
		return errors.New("--stream accepts one file or stdin; each line contains the name of its message")
	}
	in, err := a.open(append(args, "-")[0])
	if err != nil {
		return err
	}
	defer in.Close()
	bad, err := vector.Stream(a.out, in, convert)
	if err != nil {
		return err
	}
	if bad > 0 {
		a.tell("kscope: " + prose.CountOf(bad, "line has an error", "lines have errors"))
		return errDamage
	}
	return nil
}

// streamAlone returns an error if --stream is combined with one of the other flags.
func streamAlone(cmd *cobra.Command, others ...string) error {
	for _, name := range others {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s cannot be used with --stream", name)
		}
	}
	return nil
}

// open opens a file of vector lines; "-" is stdin.
func (a *app) open(name string) (io.ReadCloser, error) {
	if name == "-" {
		return io.NopCloser(a.in), nil
	}
	info, err := os.Stat(name)
	if err != nil {
		return nil, fmt.Errorf("%s: there is no such file", name)
	}
	if info.IsDir() {
		return nil, fmt.Errorf("%s: is a directory, not a file", name)
	}
	return os.Open(name)
}

// noteDropped reports fields of the JSON that the version of the message does not have.
func (a *app) noteDropped(spec *message.Spec, json []byte) {
	for _, f := range spec.Dropped(json) {
		a.note("%s is ignored: %s does not have it, only versions %s", f.Name, spec, f.Versions)
	}
}

// jsonArg returns the JSON of an argument: the argument itself, a file (@name), or
// stdin (-).
func (a *app) jsonArg(arg string) (text []byte, err error) {
	name, isFile := strings.CutPrefix(arg, "@")
	switch {
	case isFile:
		text, err = os.ReadFile(name)
		if errors.Is(err, os.ErrNotExist) {
			err = fmt.Errorf("%s: there is no such file", name)
		}
	case arg == "-":
		name = "stdin"
		a.promptFor("JSON")
		text, err = io.ReadAll(a.in)
	default:
		return []byte(arg), nil
	}
	if err == nil && len(bytes.TrimSpace(text)) == 0 {
		err = fmt.Errorf("%s: contains no JSON", name)
	}
	return text, err
}

// promptFor prints a note if stdin is a terminal, because the command would seem to hang.
func (a *app) promptFor(what string) {
	if term.IsTerminal(int(a.in.Fd())) {
		a.note("reading %s from the terminal; end with Ctrl-D", what)
	}
}

// maxInput is the maximum size of an input, so that a large file that is passed by
// mistake does not exhaust the memory.
const maxInput = 1 << 30

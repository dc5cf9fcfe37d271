package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/message"
)

// app contains the streams and the global flags, which all commands share.
type app struct {
	in       *os.File
	out, err *screen
	overdue  chan struct{} // receives a value if a command does not end after an interrupt
	release  string
	schemas  []string
	color    string
	quiet    bool // print no notes
}

func (a *app) checkGlobals(*cobra.Command, []string) error {
	a.out.colors = a.colored()
	return oneOf("--color", a.color, colorNames())
}

func colorNames() []string { return []string{"auto", "always", "never"} }

// codec returns a codec for the global flags --release and --schemas.
func (a *app) codec() (*message.Codec, error) {
	c := catalog.Builtin()
	if len(a.schemas) > 0 {
		var err error
		if c, err = c.WithSchemas(a.schemas...); err != nil {
			return nil, err
		}
	}
	release := catalog.Release("")
	if a.release != "" {
		var err error
		if release, err = c.ParseRelease(a.release); err != nil {
			return nil, err
		}
	}
	return message.New(c, release), nil
}

// colored reports whether to use colors. --color takes precedence over NO_COLOR
// (https://no-color.org), and NO_COLOR over the terminal.
func (a *app) colored() bool {
	switch a.color {
	case "always":
		return true
	case "never":
		return false
	}
	return os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && term.IsTerminal(int(a.out.Fd()))
}

// note prints a remark to stderr, so that stdout contains only the result.
func (a *app) note(format string, args ...any) {
	if !a.quiet {
		a.tell("note: " + fmt.Sprintf(format, args...))
	}
}

// tell prints a line to stderr. On a terminal, it is wrapped.
func (a *app) tell(text string) {
	text = oneLine(text)
	if width := a.err.width(); width > 0 {
		text = prose.Wrap(text, width)
	}
	fmt.Fprintln(a.err, text)
}

// paragraph writes a text, which is wrapped and indented on a terminal.
func (a *app) paragraph(indent, text string) {
	text = oneLine(text)
	if width := a.out.width(); width > 0 {
		text = strings.ReplaceAll(prose.Wrap(text, max(width-2, 1)), "\n", "\n  ")
	}
	fmt.Fprintln(a.out, indent+text)
}

// render returns what a function prints, as it would appear on the terminal.
func (a *app) render(write func(*app) error) string {
	var b strings.Builder
	inner := *a
	inner.out = &screen{file: a.out.file, text: &b, colors: a.out.colors}
	inner.err = inner.out
	inner.finish(write(&inner))
	return b.String()
}

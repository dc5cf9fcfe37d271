package cli

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
)

func helpText(t *testing.T, args ...string) string {
	t.Helper()
	var out strings.Builder
	e := env.New(os.Stdin, os.Stdout, os.Stderr)
	e.Out.Text = &out
	root := Root(e)
	root.SetOut(&out)
	root.SetArgs(args)
	if err := root.Execute(); err != nil || out.Len() == 0 {
		t.Fatalf("kscope %s: printed %d bytes, error %v", strings.Join(args, " "), out.Len(), err)
	}
	return out.String()
}

func TestOverviewsFitTerminal(t *testing.T) {
	for _, args := range []string{"--help", "help all", "help connections", "help flags"} {
		for line := range strings.SplitSeq(helpText(t, strings.Fields(args)...), "\n") {
			if isTooWide(line) {
				t.Errorf("kscope %s: a line exceeds %d columns: %s", args, helpWidth, line)
			}
		}
	}
}

// TestHelpOfCommandsFitsTerminal excepts commands and JSON, which users copy as one line.
func TestHelpOfCommandsFitsTerminal(t *testing.T) {
	var visit func(*cobra.Command)
	visit = func(parent *cobra.Command) {
		for _, cmd := range parent.Commands() {
			args := append([]string{"help"}, strings.Fields(cmd.CommandPath())[1:]...)
			for line := range strings.SplitSeq(helpText(t, args...), "\n") {
				isCopied := strings.HasPrefix(line, "  kscope ") || strings.HasPrefix(line, "  {")
				if isTooWide(line) && !isCopied {
					t.Errorf("%s: a line exceeds %d columns: %s", cmd.CommandPath(), helpWidth, line)
				}
			}
			if !cmd.Hidden && !strings.HasPrefix(helpText(t, args...), "Examples:\n") {
				t.Errorf("%s: the help does not begin with its examples", cmd.CommandPath())
			}
			visit(cmd)
		}
	}
	visit(Root(env.New(os.Stdin, os.Stdout, os.Stderr)))
}

func TestShortHelpFitsOneScreen(t *testing.T) {
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		text := helpText(t, append(strings.Fields(cmd.CommandPath())[1:], "-h")...)
		lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
		if len(lines) >= 24 || slices.ContainsFunc(lines, isTooWide) {
			t.Errorf("%s -h exceeds the screen:\n%s", cmd.CommandPath(), text)
		}
		if !strings.Contains(lines[len(lines)-1], "--help") || !cmd.Hidden && !strings.Contains(text, "\nExamples:\n") {
			t.Errorf("%s -h lacks its examples or its last line:\n%s", cmd.CommandPath(), text)
		}
		for _, name := range commonFlagsOf(cmd) {
			if _, flags, _ := strings.Cut(text, "\nFlags:\n"); !strings.Contains(flags, "--"+name+" ") {
				t.Errorf("%s -h has no room for --%s:\n%s", cmd.CommandPath(), name, text)
			}
		}
		for _, child := range cmd.Commands() {
			visit(child)
		}
	}
	visit(Root(env.New(os.Stdin, os.Stdout, os.Stderr)))
}

package main

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/prose/near"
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

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "kscope",
		Short: "decode, encode and send messages of the Apache Kafka protocol",
		Long: `kscope shows how the messages of the Apache Kafka protocol are encoded. It
decodes and encodes them, reads log directories, and sends requests to brokers.
It supports every version of every message since Kafka 0.11.

MESSAGE is the name of a message, such as FetchRequest@17, or the name or key of
an API, such as Fetch@17 or 1@17, for its request and response. Without
@VERSION, the newest stable version is used. Names are not case-sensitive.

Exit codes: 0 success, 1 damaged input or a failed check, 2 any other error.`,
		Example: `  kscope show BeginQuorumEpoch
  kscope decode 00000010001200000000000100066b73636f7065
  kscope encode MetadataRequest@12 '{"topics":null}' --unit frame`,
		SilenceErrors:     true,
		SilenceUsage:      true,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              a.noCommand,
		PersistentPreRunE: a.checkGlobals,
		Version:           version(),
	}
	root.SetVersionTemplate("kscope {{.Version}}\n")
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages", ".FlagUsagesWrapped 80"))
	root.SuggestionsMinimumDistance = 2 // letters
	root.SetIn(a.in)
	root.SetOut(a.out)
	root.SetErr(a.err)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return fmt.Errorf("%w; see %s --help", err, cmd.CommandPath())
	})
	f := root.PersistentFlags()
	f.StringVar(&a.release, "release", "", "use the messages of this `release` of Kafka, such as 3.9")
	f.StringArrayVar(&a.schemas, "schemas", nil, "prefer the message schemas at this `path`: a kafka-clients jar, folder or .json file (repeatable)")
	f.StringVar(&a.color, "color", "auto", "`when` to use colors: auto, always or never")
	root.AddCommand(a.showCommand(), a.decodeCommand(), a.encodeCommand(), a.listCommand(), a.diffCommand(),
		a.errorCommand(), a.vectorsCommand(), a.verifyCommand(), a.logCommand(), a.versionCommand(),
		a.callCommand(), a.probeCommand(), a.captureCommand(), a.statsCommand(), a.reportCommand(), a.redactCommand(), a.exportCommand(),
		a.quorumCommand(), a.siteCommand(), a.serveCommand(), a.mockCommand(), a.proxyCommand(), a.conformCommand())
	root.AddCommand(a.manCommands()...)
	a.completeGlobals(root)
	return root
}

// noCommand prints the help if there are no arguments. Otherwise it returns an error
// with a suggestion for the unknown command.
func (a *app) noCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return cmd.Help()
	}
	hint := near.Hint(cmd.SuggestionsFor(args[0])...)
	if c, err := a.codec(); hint == "" && err == nil {
		if _, err := c.Resolve(args[0]); err == nil {
			hint = near.Hint("kscope show " + args[0])
		}
	}
	return fmt.Errorf("unknown command %q%s", args[0], cmp.Or(hint, "; see kscope --help"))
}

// argCount checks that a command has from least to most arguments.
func argCount(least, most int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) >= least && len(args) <= most {
			return nil
		}
		usage := cmd.CommandPath() + strings.TrimPrefix(cmd.Use, cmd.Name())
		return fmt.Errorf("expected %s, found %s; see %s --help", usage, prose.Count(len(args), "argument"), cmd.CommandPath())
	}
}

// atLeast checks that a command has n or more arguments.
func atLeast(n int) cobra.PositionalArgs { return argCount(n, math.MaxInt) }

func (a *app) checkGlobals(*cobra.Command, []string) error {
	a.out.colors = a.colored()
	return oneOf("--color", a.color, colorNames())
}

func colorNames() []string { return []string{"auto", "always", "never"} }

// oneOf returns an error if a value is not in the list of allowed ones.
func oneOf(what, value string, allowed []string) error {
	if slices.Contains(allowed, value) {
		return nil
	}
	return fmt.Errorf("%s %q is not one of %s%s", what, value, strings.Join(allowed, ", "), near.Hint(near.Some(value, allowed, 1)...))
}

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

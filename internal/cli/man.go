//go:build man

package cli

import (
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"github.com/spf13/pflag"

	"github.com/kscope/kscope/internal/cli/env"
)

func (a *app) manCommands() []*cobra.Command {
	return []*cobra.Command{{
		Use:    "man DIR",
		Short:  "write manual pages",
		Hidden: true,
		Long: `man writes a manual page for each command to a folder. The date on them is the
time in $SOURCE_DATE_EPOCH, if it is set.`,
		Example: `  kscope man ~/.local/share/man/man1`,
		Args:    env.ArgCount(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o777); err != nil {
				return err
			}
			root := cmd.Root()
			root.DisableAutoGenTag = true
			toMarkdown(root)
			return doc.GenManTree(root, &doc.GenManHeader{Source: "kscope " + release(), Manual: "kscope"}, args[0])
		},
	}}
}

// toMarkdown converts the texts of a command and of those below it to Markdown, from which
// package doc makes the pages. The texts are plain, and contain characters such as *.
func toMarkdown(cmd *cobra.Command) {
	cmd.Short, cmd.Long = escape(cmd.Short), markdown(cmd.Long)
	cmd.LocalNonPersistentFlags().VisitAll(escapeUsage)
	cmd.PersistentFlags().VisitAll(escapeUsage)
	for _, c := range cmd.Commands() {
		toMarkdown(c)
	}
}

// escapeUsage keeps the quotes around the name of the value.
func escapeUsage(f *pflag.Flag) { f.Usage = strings.ReplaceAll(escape(f.Usage), "\\`", "`") }

func escape(text string) string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "_", `\_`, "`", "\\`", "<", `\<`, "[", `\[`, "#", `\#`).Replace(text)
}

// markdown also puts indented lines, such as those of tables, into blocks of code.
func markdown(text string) string {
	var out strings.Builder
	code := false
	for line := range strings.Lines(text) {
		if indented := strings.HasPrefix(line, "  ") || code && strings.TrimSpace(line) == ""; indented != code {
			out.WriteString("```\n")
			code = indented
		}
		if !code {
			line = escape(line)
		}
		out.WriteString(line)
	}
	if code {
		out.WriteString("\n```\n")
	}
	return out.String()
}

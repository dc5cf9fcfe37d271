package cli

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kscope/kscope/internal/cli/env"
)

// helpWidth is the width to which the help wraps the texts of flags.
const helpWidth = 80

// setUsage lets the help show the flags of a command before those for services and connections.
func setUsage(root *cobra.Command) {
	cobra.AddTemplateFunc("flagUsages", flagUsages)
	root.SetUsageTemplate(strings.NewReplacer(
		".LocalFlags.FlagUsages", ".LocalFlags | flagUsages", ".InheritedFlags.FlagUsages", ".InheritedFlags | flagUsages",
	).Replace(root.UsageTemplate()))
}

func flagUsages(all *pflag.FlagSet) (text string) {
	for _, heading := range []string{"", env.ServiceFlags, env.ConnectionFlags} {
		group := &pflag.FlagSet{SortFlags: true}
		all.VisitAll(func(f *pflag.Flag) {
			if env.HeadingOf(f) == heading {
				group.AddFlag(forHelp(*f))
			}
		})
		if heading != "" && group.HasAvailableFlags() {
			text += "\n" + heading + ":\n"
		}
		text += group.FlagUsagesWrapped(helpWidth)
	}
	return text
}

func forHelp(f pflag.Flag) *pflag.Flag {
	switch kind := f.Value.Type(); {
	case kind == "bool":
		f.Value = struct{ pflag.Value }{f.Value} // without the method for which it gets [=true|false]
	case strings.Contains(kind, "int"), kind == "float64":
		f.Value = number{f.Value}
	}
	return &f
}

// number is the value of a flag whose help would otherwise have a type of Go.
type number struct{ pflag.Value }

func (number) Type() string { return "number" }

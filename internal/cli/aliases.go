package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// addAliases lets commands accept the flag that others have for the same thing.
func addAliases(root *cobra.Command) {
	each := func(paths string, do func(*cobra.Command)) {
		for path := range strings.SplitSeq(paths, ",") {
			if cmd, rest, err := root.Find(strings.Fields(path)); err == nil && len(rest) == 0 {
				do(cmd)
			}
		}
	}
	each("capture,stats,report,records,redact", forArgument("filter", "the FILTER as an `expression`, as for run and proxy"))
	each("mock,serve", forArgument("listen", "ADDR as an `address`, as for proxy"))
	each("log", forFlag("count", "max"))
	each("records", forFlag("max", "count"))
	each("quorum tail", forFlag("to", "until"))
	each("mcp", forFlag("bootstrap-server", "cluster"))
}

// forArgument adds a flag whose value becomes the last argument.
func forArgument(name, usage string) func(*cobra.Command) {
	return func(cmd *cobra.Command) {
		value, run := cmd.Flags().String(name, "", usage), cmd.RunE
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if *value != "" {
				args = append(args, *value)
			}
			if err := cmd.ValidateArgs(args); err != nil {
				return err
			}
			return run(cmd, args)
		}
	}
}

// forFlag adds a second name of a flag.
func forFlag(alias, flag string) func(*cobra.Command) {
	return func(cmd *cobra.Command) {
		cmd.Flags().Lookup(flag).Usage += "; also --" + alias
		cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
			return pflag.NormalizedName(cmp.Or(map[string]string{alias: flag}[name], name))
		})
	}
}

// asFilter returns a hint for an unknown flag such as --topic, which is a field of the command's filter.
func asFilter(cmd *cobra.Command, err error) string {
	name, _ := strings.CutPrefix(err.Error(), "unknown flag: --")
	if cmd.Flag("filter") == nil || !slices.Contains([]string{"topic", "group", "client", "api", "key"}, name) {
		return ""
	}
	return "; write --filter " + name + ":NAME"
}

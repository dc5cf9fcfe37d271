package cli

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
)

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:               "version",
		Short:             "print the version of kscope and the supported releases of Kafka",
		Example:           `  kscope version`,
		Args:              env.ArgCount(0, 0),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(*cobra.Command, []string) error {
			c, err := a.Codec()
			if err != nil {
				return err
			}
			releases := c.Catalog.Releases()
			_, err = fmt.Fprintf(a.Out, "kscope %s\nKafka %s to %s\n", version(), releases[0].Release, c.Catalog.Latest())
			return err
		},
	}
}

// version returns the version, the platform, and the version of Go.
func version() string {
	return fmt.Sprintf("%s %s/%s %s", release(), runtime.GOOS, runtime.GOARCH, runtime.Version())
}

// released is the version of a release. make dist sets it with -ldflags.
var released string

// release returns the version of the release or, in other programs, of the module.
func release() string {
	if info, ok := debug.ReadBuildInfo(); released == "" && ok {
		return cmp.Or(info.Main.Version, "(devel)")
	}
	return released
}

package nodecmd

import (
	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
)

// app is the environment with the methods of this package.
type app struct{ *env.Env }

// Commands returns the commands of this package.
func Commands(e *env.Env) []*cobra.Command {
	a := &app{e}
	return []*cobra.Command{a.callCommand(), a.probeCommand(), a.mockCommand(), a.conformCommand()}
}

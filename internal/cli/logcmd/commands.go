package logcmd

import (
	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
)

// app is the environment with the methods of this package.
type app struct{ *env.Env }

// Commands returns the commands of this package.
func Commands(e *env.Env) []*cobra.Command {
	a := &app{e}
	return []*cobra.Command{a.logCommand()}
}

// TailCommand returns the command quorum tail, which prints a log as the others here do.
func TailCommand(e *env.Env) *cobra.Command { return (&app{e}).quorumTailCommand() }

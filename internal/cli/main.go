package cli

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
)

// app is the environment with the methods of this package.
type app struct{ *env.Env }

// Root returns the root command for an environment.
func Root(e *env.Env) *cobra.Command { return (&app{e}).root("") }

// Main runs the command in os.Args and returns the exit code.
func Main() int {
	e := env.New(os.Stdin, os.Stdout, os.Stderr)
	e.HideSecretsOf(os.Args[1:])
	var name string
	if len(os.Args) > 1 {
		name = os.Args[1]
	}
	a, done := &app{e}, make(chan error, 1)
	var cmd *cobra.Command
	go func() {
		var err error
		cmd, err = a.root(name).ExecuteC()
		done <- err
	}()
	select {
	case err := <-done:
		defer a.redirect(cmd, err)
		return e.Finish(err)
	case <-e.Overdue:
		return e.Finish(context.Canceled)
	}
}

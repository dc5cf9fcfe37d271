package trafficcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/traffic/row"
)

// app is the environment with the methods of this package.
type app struct{ *env.Env }

// Commands returns the commands of this package.
func Commands(e *env.Env) []*cobra.Command {
	a := &app{e}
	return []*cobra.Command{a.captureCommand(), a.statsCommand(), a.reportCommand(), a.redactCommand(), a.proxyCommand()}
}

// Replay passes the exchanges of a capture file to add.
func Replay(ctx context.Context, e *env.Env, file string, add func(*capture.Exchange)) error {
	t, err := (&app{e}).traffic([]string{file}, &trafficFlags{})
	if err != nil {
		return err
	}
	t.add = func(_ *row.Row, x *capture.Exchange) { add(x) }
	return t.read(ctx)
}

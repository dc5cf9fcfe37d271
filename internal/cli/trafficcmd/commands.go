package trafficcmd

import (
	"github.com/spf13/cobra"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/cli/env"
)

// app is the environment with the methods of this package.
type app struct {
	*env.Env
	compared           catalog.Release // see compareWithRelease
	explains, showsAll bool            // see addForms
}

// Commands returns the commands of this package.
func Commands(e *env.Env) []*cobra.Command {
	a := &app{Env: e}
	return []*cobra.Command{
		a.uiCommand(), a.describeCommand(), a.captureCommand(), a.recordsCommand(), a.produceCommand(), a.seekCommand(),
		a.statsCommand(), a.reportCommand(), a.doctorCommand(), a.redactCommand(), a.proxyCommand(), a.drillCommand(),
		a.runCommand(), superviseCommand(), a.demoCommand(),
	}
}

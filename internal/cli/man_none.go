//go:build !man

package cli

import "github.com/spf13/cobra"

// manCommands returns nothing, because only make dist needs the command man. The libraries
// for it would make every start of kscope slower.
func (a *app) manCommands() []*cobra.Command { return nil }

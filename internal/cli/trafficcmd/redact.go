package trafficcmd

import (
	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/traffic/recording"
)

func (a *app) redactCommand() *cobra.Command {
	var flags sourceFlags
	cmd := &cobra.Command{
		Use:   "redact IN OUT [FILTER]",
		Short: "copy a capture without secrets and the contents of records",
		Long: `Redact copies the exchanges of a capture file to a pcapng file that can be
shared. Asterisks replace passwords, keys, tokens, proofs, and the keys, values
and header values of records, also of compressed ones. Sizes, times and all other
fields stay the same, and checksums are correct. Other traffic is left out.

Names of topics, groups, clients and hosts stay: look at the result with
kscope capture before you share it.`,
		Example: `  kscope redact trace.pcap shared.pcapng
  kscope redact trace.pcap shared.pcapng 'client == "billing"'`,
		Args: env.ArgCount(2, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := a.pipeline(append(args[:1:1], args[2:]...), &flags)
			if err != nil {
				return err
			}
			p.record(args[1], recording.Options{Blank: true})
			_, err = p.run(cmd.Context())
			return err
		},
	}
	cmd.Flags().StringVar(&flags.keyLog, "keylog", "", keyLogUsage)
	return cmd
}

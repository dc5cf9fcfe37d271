package quorumcmd

import (
	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/logcmd"
)

func (a *app) quorumCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "quorum",
		Short: "show the state of a KRaft quorum, also without a leader",
		Long: `The quorum commands show the controllers of a cluster and their metadata log.
They work as long as one controller runs, with or without a leader.

They cannot change or disturb the quorum: they send only requests of a short
list, which has no votes and nothing that only controllers send to each other.`,
		Example: `  kscope quorum describe controller-1:9093
  kscope quorum watch controller-1:9093,controller-2:9093,controller-3:9093
  kscope quorum lab ~/kafka_2.13-4.1.0`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(a.quorumDescribeCommand(), a.quorumWatchCommand(), a.quorumDoctorCommand(), a.quorumReadyCommand(), a.quorumAutopsyCommand(),
		logcmd.TailCommand(a.Env), a.quorumLabCommand())
	return cmd
}

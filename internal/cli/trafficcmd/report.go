package trafficcmd

import (
	"cmp"
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/traffic"
)

func (a *app) reportCommand() *cobra.Command {
	var flags sourceFlags
	var output string
	cmd := &cobra.Command{
		Use:   "report [FILE...] [FILTER]",
		Short: "find problems in captured traffic",
		Long: `Report lists problems in a capture file, with the exchanges that show them and
a remedy: clients that a release of Kafka will refuse, failing requests and
retries without a pause, frequent rebalances, addresses that clients learned but
cannot reach, slow partitions, small batches and others. FILE and FILTER are
those of kscope capture.

Clients are compared with the newest release that kscope knows, or with that of
--release. The exit code is 1 if there are errors, not only warnings.`,
		Example: `  kscope report trace.pcap
  kscope report trace.pcap --release 4.0 -o json
  kscope capture trace.pcap --exchange 17    # show the evidence`,
		Args: cobra.ArbitraryArgs, // see pipeline
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.report(cmd.Context(), args, &flags, output)
		},
	}
	env.AddOutput(cmd, &output, []string{"list", "json"})
	flags.add(a, cmd)
	return cmd
}

func (a *app) report(ctx context.Context, args []string, flags *sourceFlags, output string) error {
	if err := a.compareWithRelease(); err != nil {
		return err
	}
	p, err := a.pipeline(args, flags)
	if err != nil {
		return err
	}
	report := p.diagnosis()
	s, err := p.run(ctx)
	if err != nil && s.Exchanges == 0 {
		return err
	}
	all := report.Findings()
	if len(all) == 0 && s.Exchanges > 0 && output != "json" {
		a.Note("%s", verdict(s))
	}
	found := a.Findings(all, output)
	if s.Provides&traffic.Messages == 0 {
		a.Note("tables show only refused versions, failing requests and throttling; other problems need a capture")
	} else if len(all) > 0 && len(all[0].Exchanges) > 0 && !s.Live && output != "json" {
		a.Note("to see an exchange: kscope capture %s --exchange %d", strings.Join(p.files, " "), all[0].Exchanges[0])
	}
	return cmp.Or(err, found)
}

// verdict returns the note for a report without findings. It says "no problems" only if everything was checked.
func verdict(s *traffic.Summary) string {
	if s.Err != nil || !s.Account().Complete() {
		return "the part that could be read has no findings; the rest was not checked"
	}
	return "no problems found"
}

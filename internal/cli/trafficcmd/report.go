package trafficcmd

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/traffic/rules"
	tables "github.com/kscope/kscope/internal/traffic/table"
)

func (a *app) reportCommand() *cobra.Command {
	var flags trafficFlags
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
		Args: cobra.ArbitraryArgs, // see traffic
		RunE: func(cmd *cobra.Command, args []string) error {
			t, release, err := a.comparedTraffic(args, &flags)
			if err != nil {
				return err
			}
			r := rules.New(t.codec, release)
			t.add = func(line *row.Row, x *capture.Exchange) { r.Add(t.rows, line, x) }
			t.addSaved = func(s *tables.Saved) { t.add(&s.Row, &capture.Exchange{Conn: &capture.Conn{}}) }
			t.refused, t.ended = r.Refused, r.Ended
			if err = t.run(cmd.Context()); err != nil && t.stats.Exchanges == 0 {
				return err
			}
			all := r.Findings()
			if output == "json" {
				return errors.Join(err, a.reportJSON(all))
			}
			return errors.Join(err, a.showFindings(all, t))
		},
	}
	env.AddOutput(cmd, &output, []string{"list", "json"})
	flags.add(cmd)
	return cmd
}

// comparedTraffic is like traffic, and also returns the release that clients are compared with.
func (a *app) comparedTraffic(args []string, flags *trafficFlags) (*traffic, catalog.Release, error) {
	release, err := a.targetRelease()
	if err != nil {
		return nil, "", err
	}
	t, err := a.traffic(args, flags)
	return t, release, err
}

// targetRelease returns the release that clients are compared with. Messages are not limited
// to it, because the traffic can have versions that it lacks.
func (a *app) targetRelease() (catalog.Release, error) {
	release, err := catalog.Builtin().ParseRelease(a.Release)
	a.Release = ""
	return cmp.Or(release, catalog.Builtin().Latest()), err
}

// showFindings lists findings. The error is errDamage if one of them is an error.
func (a *app) showFindings(all []rules.Finding, t *traffic) error {
	if len(all) == 0 && t.stats.Exchanges > 0 {
		a.Note("no problems found")
	}
	var err error
	for i := range all {
		f := &all[i]
		if f.Severity == rules.Error {
			err = env.ErrDamage
		}
		a.Paragraph("", f.Severity.String()+": "+f.Text)
		a.Paragraph("  ", f.Evidence())
		if i == len(all)-1 || all[i+1].Remedy != f.Remedy { // the same for all findings of most rules
			a.Paragraph("  ", f.Remedy)
			if i < len(all)-1 {
				fmt.Fprintln(a.Out)
			}
		}
	}
	if t.folder {
		a.Note("tables show only refused versions, failing requests and throttling; other problems need a capture")
	} else if len(all) > 0 && len(all[0].Exchanges) > 0 && !t.live {
		a.Note("to see an exchange: kscope capture %s --exchange %d", strings.Join(t.files, " "), all[0].Exchanges[0])
	}
	return err
}

func (a *app) reportJSON(all []rules.Finding) (err error) {
	for _, f := range all {
		if f.Severity == rules.Error {
			err = env.ErrDamage
		}
		if failed := env.WriteJSON(a.Out, map[string]any{
			"rule": f.Rule, "severity": f.Severity.String(), "text": f.Text, "remedy": f.Remedy, "count": f.Count, "exchanges": f.Exchanges,
		}); failed != nil {
			return failed
		}
	}
	return err
}

package trafficcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/stats"
)

func (a *app) statsCommand() *cobra.Command {
	var flags trafficFlags
	var output string
	var by []string
	cmd := &cobra.Command{
		Use:   "stats [FILE...] [FILTER]",
		Short: "count and measure the requests in captured traffic",
		Long: `Stats shows how many requests clients sent, how large they were, how long the
broker took, and which errors it returned, for each API or other field. FILE and
FILTER are those of kscope capture. FILE can also be a folder with the tables of
kscope capture -o parquet.

Latencies do not include responses that the broker delayed on purpose, such as
a Fetch without new data; the column WAITED counts these. P99 needs at least 100
requests. A request for several topics counts for each of them, with its own
records and errors.

With -i or stdin, a terminal shows the table while it changes, until the input
ends or Ctrl-C is pressed. With -o html, the result is a web page with charts of
everything.`,
		Example: `  kscope stats trace.pcap
  kscope stats trace.pcap --by client,topic 'api == "Produce"'
  kscope stats trace.pcap -o html > trace.html
  kscope stats trace.pcap --by error,api 'len(errors) > 0'
  tcpdump -i any -s 256 -U -w - port 9092 | kscope stats -`,
		Args: cobra.ArbitraryArgs, // see traffic
		RunE: func(cmd *cobra.Command, args []string) error {
			t, release, err := a.comparedTraffic(args, &flags)
			if err != nil {
				return err
			}
			v := &statsView{app: a, out: a.Out, traffic: t, used: map[string]bool{}}
			if v.table, err = stats.New(t.codec, by...); err != nil {
				return fmt.Errorf("--by: %w", err)
			}
			if t.add = v.add; output != "html" {
				t.addSaved = v.addSaved
			}
			v.addresses = t.folder && t.filter == nil && slices.Contains(by, "broker")
			switch output {
			case "json":
				return errors.Join(v.run(cmd.Context()), v.json())
			case "html":
				return v.html(cmd.Context(), release)
			}
			if t.live && a.OnTerminal() {
				return v.live(cmd.Context())
			}
			err = v.run(cmd.Context())
			return errors.Join(v.print(a.Out.Width(), 0), err)
		},
	}
	env.AddOutput(cmd, &output, []string{"table", "json", "html"})
	var fields []string
	for _, f := range stats.Fields() {
		fields = append(fields, f.Name)
	}
	cmd.Flags().StringSliceVar(&by, "by", []string{"api"}, "group by these `fields`, separated by commas; kscope capture --fields describes them")
	env.Complete(cmd, "by", fields)
	flags.add(cmd)
	return cmd
}

// statsView shows the statistics of captured traffic.
type statsView struct {
	app     *app
	out     io.Writer
	traffic *traffic
	table   *stats.Table
	seen    capture.Stats // of the whole capture, after the last exchange

	// For tables.
	saved     int             // exchanges so far
	used      map[string]bool // addresses of brokers
	addresses bool            // compare them with those that clients learned
}

func (v *statsView) add(r *row.Row, _ *capture.Exchange) {
	v.table.AddRow(v.traffic.rows, r)
	v.seen = *v.traffic.stats
}

// run reads the whole source.
func (v *statsView) run(ctx context.Context) error {
	err := v.traffic.run(ctx)
	if v.seen = *v.traffic.stats; err == nil && v.addresses {
		return v.compareAddresses()
	}
	return err
}

// print writes the summary, the table and the coverage. A width or height of 0 is unlimited.
func (v *statsView) print(width, height int) error {
	if v.table.Total.Exchanges == 0 {
		if v.traffic.filter != nil && v.seen.Exchanges > 0 {
			v.app.Note("no exchange matches the filter")
		}
		return nil
	}
	text := v.summary(width)
	after := v.coverage()
	if len(after) > 0 {
		after = append([]string{""}, after...)
	}
	g := v.grid()
	if height > 0 {
		g.Limit(height - len(text) - len(after) - 2)
	}
	for _, line := range text {
		fmt.Fprintln(v.out, prose.Cut(line, width))
	}
	fmt.Fprintln(v.out)
	if err := g.Write(v.out, width); err != nil {
		return err
	}
	for _, line := range after {
		fmt.Fprintln(v.out, prose.Cut(line, width))
	}
	return nil
}

// summary describes the whole traffic, with a plot of its exchanges over time that fits in
// a width, unless that is 0.
func (v *statsView) summary(width int) []string {
	all := &v.table.Total
	line := &all.Timeline
	bins := line.Bins()
	length := time.Duration(len(bins)) * line.Step()
	const layout = "15:04:05"
	from, to, room := line.Start().Format("2006-01-02 "+layout+" "), line.Start().Add(length).Format(" "+layout), len(bins)
	if width > 0 {
		room = min(room, max(width-len(from)-len(to), 1))
	}
	parts := []string{
		prose.Count(int(all.Exchanges), "request"),
		row.SizeText(all.Sent) + " sent", row.SizeText(all.Received) + " received", prose.Number(int(all.Failed)) + " with errors",
	}
	return []string{strings.Join(parts, ", "), from + trend(bins, room) + to}
}

// coverage describes what the numbers do not include.
func (v *statsView) coverage() (lines []string) {
	s := &v.seen
	if v.table.Merged > 0 {
		lines = append(lines, fmt.Sprintf("%s of smaller groups are not shown", prose.Count(int(v.table.Rest.Exchanges), "request")))
	}
	if s.Lost > 0 {
		lines = append(lines, fmt.Sprintf("%s of the data was not captured (%s)", prose.Percent(s.Lost, s.Lost+s.Bytes), row.SizeText(s.Lost)))
	}
	if s.Partial > 0 {
		lines = append(lines, prose.CountOf(int(s.Partial), "connection", "connections")+" began before the capture")
	}
	if s.Encrypted > 0 {
		lines = append(lines, prose.CountOf(int(s.Encrypted), "connection", "connections")+" with TLS could not be decrypted")
	}
	return lines
}

package trafficcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/sink/ledger"
	"github.com/kscope/kscope/segment"
)

// recordsFlags are the flags of records.
type recordsFlags struct {
	sourceFlags
	values              *env.ValueFlags
	output              string
	trail, full, reveal bool
	keep                int // MiB
	wait                time.Duration
}

const recordsHelp = `Records prints one line for each record in captured traffic, or in the segments of
a log directory. FILE and -i are those of kscope capture. A record that was
produced and fetched is one record. Keys and values are decoded as text or JSON,
and with --registry or --value-schema as Avro, Protobuf or JSON Schema.

Plain words search keys, values, headers and names, in any case. A FILTER can also
compare key, value, parts of them such as value.customer.id, headers.NAME, offset,
producer, and the fields of the exchanges that produced or fetched the record;
kscope capture --fields lists them.

--trail adds who produced, fetched and committed each record, with refusals,
retries, duplicates and aborted transactions, and what the capture does not show.
kscope capture FILE --exchange N shows the exchanges that it names.`

func (a *app) recordsCommand() *cobra.Command {
	var f recordsFlags
	cmd := &cobra.Command{
		Use:   "records [FILE...] [FILTER|WORDS]",
		Short: "find records in traffic or logs, and follow them to their commit",
		Long:  recordsHelp,
		Example: `  kscope records trace.pcap order-1010
  kscope records trace.pcap 'key == "order-1010"' --trail
  kscope records trace.pcap 'value.customer.id == 7' --registry http://localhost:8081
  kscope records -i eth0 'topic == "orders"' -o json
  kscope records /var/lib/kafka/orders-2 'offset >= 40'`,
		Args: cobra.ArbitraryArgs, // see pipeline
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.trail && !cmd.Flags().Changed("wait") {
				f.wait = time.Minute
			}
			return a.records(cmd.Context(), args, &f)
		},
	}
	env.AddOutput(cmd, &f.output, []string{"table", "json"})
	flags := cmd.Flags()
	flags.BoolVar(&f.trail, "trail", false, "show what happened to each record")
	flags.BoolVar(&f.full, "full", false, "do not shorten long keys and values")
	flags.BoolVar(&f.reveal, "reveal", false, env.RevealUsage)
	flags.IntVar(&f.keep, "keep", ledger.DefaultMemory>>20, "`MiB` for records that wait for their fetches and commits")
	flags.DurationVar(&f.wait, "wait", time.Second, "with live traffic, how long a record waits for them; 1m with --trail")
	f.sourceFlags.add(a, cmd)
	f.values = a.AddValues(cmd)
	return cmd
}

func (a *app) records(ctx context.Context, args []string, f *recordsFlags) error {
	if most := min(math.MaxInt>>20, 1<<20); f.keep < 1 || f.keep > most {
		return fmt.Errorf("--keep: expected 1 to %d MiB, found %d", most, f.keep)
	}
	p, err := a.pipeline(args, &f.sourceFlags)
	if err != nil {
		return err
	}
	logs, err := segmentsIn(p.files)
	if err != nil {
		return err
	}
	if p.values, err = f.values.Decoder(logs[:min(len(logs), 1)]...); err != nil {
		return err
	}
	filter, decoder := p.takeFilter(f.reveal)
	list := ledger.NewList(a.Out, p.options.Codec, ledger.ListOptions{
		Options: ledger.Options{Memory: f.keep << 20, Filter: filter}, Decoder: decoder,
		JSON: f.output == "json", Trail: f.trail, Full: f.full, Dates: logs != nil, Width: a.Out.Width(), Wait: f.wait,
	})
	if logs != nil {
		err = a.readLogs(ctx, logs, list)
	} else {
		p.lists = true
		p.add(list)
		_, err = p.run(ctx)
	}
	if err != nil && list.Count == 0 {
		return err
	}
	a.noteRecords(list.Ledger, filter)
	notes := list.Notes()
	if list.Early > 0 && logs == nil {
		notes = append(notes, prose.CountOf(list.Early, "record was", "records were")+" printed before the end, so later exchanges are missing; use a filter, or raise --keep")
	}
	if list.Undecoded > 0 {
		notes = append(notes, prose.CountOf(list.Undecoded, "value has", "values have")+" the id of a schema; --registry or --value-schema decodes them, also for filters")
	}
	for _, text := range notes {
		a.Note("%s", text)
	}
	return err
}

// takeFilter removes the filter from a pipeline, for a sink that applies it to records and needs
// all exchanges. It also returns the decoder of the filter, which may be nil itself.
func (p *pipeline) takeFilter(reveal bool) (*row.Filter, *content.Decoder) {
	filter, decoder := p.options.Filter, content.NewDecoder(p.options.Codec, p.values, reveal)
	if p.options.Filter = nil; filter != nil {
		filter.Decoder = decoder
	}
	return filter, decoder
}

// noteRecords prints how many records there are. The filter may be nil.
func (a *app) noteRecords(l *ledger.Ledger, filter *row.Filter) {
	switch all := prose.Count(l.Count, "record"); {
	case filter == nil || l.Count == 0:
		a.Note("%s", all)
	case l.Selected == 0:
		a.Note("nothing matches among %s%s", all, filter.Hint())
	default:
		a.Note("%s of %s", prose.Number(l.Selected), all)
	}
}

// segmentsIn returns the segments among some files and folders. If there are none, these are captures.
func segmentsIn(paths []string) (logs []string, err error) {
	var others []string
	for _, path := range paths {
		if info, err := os.Stat(path); err != nil || !info.IsDir() && !info.Mode().IsRegular() {
			others = append(others, path)
			continue
		}
		files, err := segment.Files(path)
		if err != nil {
			return nil, err
		}
		files = slices.DeleteFunc(files, func(name string) bool {
			n := segment.ParseName(name)
			return n.Kind != segment.Log || n.Snapshot() || name != path && (n.Base < 0 || n.Ending != "")
		})
		if logs = append(logs, files...); len(files) == 0 {
			others = append(others, path)
		}
	}
	if logs != nil && others != nil {
		return nil, fmt.Errorf("expected either captures or log directories, found %s and %s", others[0], logs[0])
	}
	return logs, nil
}

// readLogs passes segments to a list, and closes it.
func (a *app) readLogs(ctx context.Context, logs []string, list *ledger.List) (err error) {
	var damage error
	for i := 0; i < len(logs) && err == nil; i++ {
		var f *segment.File
		if f, err = segment.Open(logs[i]); errors.Is(err, fs.ErrNotExist) {
			a.Note("%v any more", err) // brokers delete segments
			err = nil
		} else if err == nil {
			err = list.AddLog(ctx, f, func(err error) {
				a.Tell("kscope: " + err.Error())
				damage = env.ErrDamage
			})
			f.Close()
		}
	}
	if list.Unread > 0 {
		damage = env.ErrDamage
	}
	return cmp.Or(err, list.Close(nil), damage)
}

// statsByKey counts records instead of exchanges.
func (a *app) statsByKey(ctx context.Context, p *pipeline, by []string, output string) error {
	filter, decoder := p.takeFilter(false)
	keys, err := ledger.NewKeys(p.options.Codec, decoder, filter, by)
	if err != nil {
		return fmt.Errorf("--by: %w", err)
	}
	p.add(keys)
	if _, err = p.run(ctx); err != nil && keys.Count == 0 {
		return err
	}
	if keys.Selected == 0 {
		a.noteRecords(keys.Ledger, filter)
	}
	for _, text := range keys.Notes() {
		a.Note("%s", text)
	}
	if output == "json" {
		return errors.Join(err, env.WriteJSON(a.Out, keys.JSON()))
	}
	return errors.Join(err, keys.Write(a.Out, a.Out.Width()))
}

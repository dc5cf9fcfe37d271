package trafficcmd

import (
	"context"
	gotls "crypto/tls"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/internal/cli/decodecmd"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/traffic/row"
	tables "github.com/kscope/kscope/internal/traffic/table"
)

// captureFlags are the flags of capture.
type captureFlags struct {
	trafficFlags
	listFlags
	fields   bool
	exchange int
	follow   int
	ui       uiFlags
	tables   tableFlags
	service  serviceFlags
}

// listFlags are the flags for lists of exchanges.
type listFlags struct {
	output string
	file   string
	reveal bool
	full   bool
}

// add defines the flags. The first of the formats is the default.
func (f *listFlags) add(cmd *cobra.Command, formats []string) {
	env.AddOutput(cmd, &f.output, formats)
	flags := cmd.Flags()
	flags.BoolVar(&f.full, "full", false, "add request and response in Kafka's JSON format to -o json; do not shorten long values")
	flags.StringVarP(&f.file, "write", "w", "", "write the selected exchanges to `file` in the pcapng format, decrypted and without other traffic")
	flags.BoolVar(&f.reveal, "reveal", false, env.RevealUsage)
}

// captureHelp describes the command capture.
const captureHelp = `Capture lists the requests in a capture file with their responses. FILE is a
pcap or pcapng file, also compressed with gzip or zstd, or - for stdin. On Linux,
-i captures from a network interface until Ctrl-C. Kafka is recognized on any
port. Several files are merged by time, and a folder of -o parquet is listed too.

Packets may be truncated: with tcpdump -s 128, the sizes and times are still
exact, and only topics and errors late in a message are missing.

Connections with TLS are decrypted if their secrets are in the pcapng file or in
that of --keylog. Programs write them to the file that SSLKEYLOGFILE names if
their TLS library supports it; Java clients and brokers need an agent, such as
extract-tls-secrets. Without secrets, the list has a line for each connection.

With --ui, the exchanges are on a web page, which shows new ones while they
happen. kscope prints its address, which only works on this machine; for another
one, use ssh -L. The page keeps the last 200,000 exchanges and 256 MB of their
messages. --tui has the same list in the terminal.

With -o parquet:DIR, the requests become tables for DuckDB, Spark, ClickHouse and
kscope stats: files that are completed every --interval. They contain names,
sizes and times, but no records or secrets.

FILTER is an expression over the fields that --fields lists, which -o json writes
too. With --exchange or --follow, the messages are shown as decode does.`

func (a *app) captureCommand() *cobra.Command {
	var f captureFlags
	cmd := &cobra.Command{
		Use:   "capture [FILE...] [FILTER]",
		Short: "list the requests in captured traffic with their responses",
		Long:  captureHelp,
		Example: `  kscope capture trace.pcap
  kscope capture trace.pcap 'api == "Fetch" && time > 100ms'
  kscope capture trace.pcap 'time >= "02:13" && time < "02:15" && len(errors) > 0'
  kscope capture trace.pcap 'topic startsWith "orders"' -o json --full
  kscope capture trace.pcap* 'request.acks == 1 || request.maxWaitMs < 10'
  kscope capture trace.pcap --exchange 17 -o tree
  kscope capture trace.pcap 'client == "billing"' -w billing.pcapng
  kscope capture -i eth0 'api == "Produce"'
  kscope capture trace.pcap --ui
  kscope capture -i eth0 -o parquet:/var/lib/kscope --cluster orders
  tcpdump -i any -s 128 -w - port 9092 | kscope capture -`,
		Args: cobra.ArbitraryArgs, // see traffic
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.fields {
				return a.listFields()
			}
			t, err := a.traffic(args, &f.trafficFlags)
			if err != nil {
				return err
			}
			return a.capture(cmd.Context(), t, &f)
		},
	}
	f.add(a, cmd)
	return cmd
}

// ListFormats are the formats for lists. The others are for --exchange and --follow.
var ListFormats = []string{"table", "json", "nodes"}

func (f *captureFlags) add(a *app, cmd *cobra.Command) {
	formats := append(slices.Clone(ListFormats), "parquet:DIR")
	for _, name := range decodecmd.ReadingFormats() {
		if !slices.Contains(formats, name) {
			formats = append(formats, name)
		}
	}
	f.listFlags.add(cmd, formats)
	flags := cmd.Flags()
	flags.IntVar(&f.exchange, "exchange", 0, "show both messages of the exchange with this `number`, which -o json prints")
	flags.IntVar(&f.follow, "follow", 0, "show all messages of the `connection` with this number, which -o json prints")
	flags.BoolVar(&f.fields, "fields", false, "list the fields of filters and of -o json")
	flags.BoolVarP(&a.Quiet, "quiet", "q", false, "print no notes")
	f.ui.add(cmd)
	f.tables.add(cmd)
	f.service.add(cmd)
	f.trafficFlags.add(cmd)
}

// capture shows the exchanges of captured traffic.
func (a *app) capture(ctx context.Context, t *traffic, f *captureFlags) error {
	if f.ui.given() {
		f.ui.service = &f.service
		return t.serveLive(ctx, &f.ui, f.file, f.reveal)
	}
	if f.exchange != 0 || f.follow != 0 {
		return t.show(ctx, f)
	}
	if dir, ok := strings.CutPrefix(f.output, "parquet:"); ok {
		return t.tables(ctx, dir, &f.tables, &f.service)
	}
	if !slices.Contains(ListFormats, f.output) {
		return fmt.Errorf("-o %s needs --exchange or --follow, and the number of an exchange or connection", f.output)
	}
	l := t.list(&f.listFlags)
	l.unbuffered = t.live
	stop, err := t.service(&f.service)
	defer stop()
	if err != nil {
		return err
	}
	return l.run(ctx)
}

// list returns a list of the exchanges that t will read.
func (t *traffic) list(f *listFlags) *captureList {
	l := &captureList{traffic: t, flags: f, out: t.app.Out, width: t.app.Out.Width()}
	t.add = l.add
	if f.file == "" && !f.full && f.output != "nodes" {
		t.addSaved = l.addSaved
	}
	if f.output == "table" {
		t.ended = l.addEncrypted
	}
	return l
}

// run reads the traffic and writes the list.
func (l *captureList) run(ctx context.Context) error {
	err := l.traffic.reading(l.flags.file, l.flags.reveal)(ctx)
	l.flush()
	return errors.Join(err, l.err)
}

func (a *app) listFields() error {
	var rows [][]string
	for _, f := range row.Fields() {
		rows = append(rows, []string{f.Name, f.Type, f.About})
	}
	rows = append(rows, []string{"request.PATH", "any", "only in filters: a field of the request, such as request.acks"},
		[]string{"response.PATH", "any", "the same for the response: response.topics[*].partitions[*].leaderId"})
	return a.Table(rows)
}

// captureList writes exchanges as lines.
type captureList struct {
	traffic *traffic
	flags   *listFlags
	out     io.Writer
	width   int // of the terminal, or 0
	// unbuffered writes each line at once.
	unbuffered bool
	titled     bool
	buf        []byte
	about      []byte
	err        error // the first one of out
}

func (l *captureList) add(r *row.Row, x *capture.Exchange) {
	switch l.flags.output {
	case "json":
		l.buf = r.AppendJSON(append(l.buf, '{'))
		if l.flags.full {
			l.buf = l.traffic.appendMessages(l.buf, x, l.flags.reveal)
		}
		l.buf = append(l.buf, "}\n"...)
	case "nodes":
		l.buf = l.traffic.appendNodes(l.buf, x, l.flags.reveal)
	default:
		l.about = l.traffic.rows.Summary(l.about[:0])
		l.line(r)
	}
	l.written()
}

func (l *captureList) addSaved(s *tables.Saved) {
	if l.flags.output == "json" {
		l.add(&s.Row, nil)
		return
	}
	l.about = append(l.about[:0], strings.Join(slices.Concat(s.Group, s.Topic), ", ")...)
	l.line(&s.Row)
	l.written()
}

// encryptedRow returns a row for a connection whose exchanges are unknown because of TLS, and
// what it is about. It returns nil for other connections.
func encryptedRow(c *capture.Conn) (r *row.Row, about string) {
	if !c.MayHideKafka() || c.TLS.Decrypted {
		return nil, ""
	}
	client, broker := c.Client.String(), c.Broker.String()
	r = &row.Row{
		At: c.First, Conn: c.Number, Client: client, ClientAddr: client, Broker: broker, BrokerAddr: broker,
		Key: row.NoKey, API: "TLS", Outcome: "encrypted",
		Sent: int(c.TLS.Bytes[tls.Client]), Received: int(c.TLS.Bytes[tls.Server]),
	}
	if c.TLS.Version != 0 {
		r.API = gotls.VersionName(c.TLS.Version)
	}
	if err := c.TLS.Failure(); err != nil {
		r.Outcome = err.Error()
	}
	return r, c.TLS.ServerName
}

// addEncrypted adds a line for a connection without known exchanges.
func (l *captureList) addEncrypted(c *capture.Conn) {
	if r, about := encryptedRow(c); r != nil {
		l.about = append(l.about[:0], about...)
		l.line(r)
		l.written()
	}
}

// line adds a line of the table.
func (l *captureList) line(r *row.Row) {
	if !l.titled {
		l.titled = true
		l.buf = row.Title(l.buf, l.width)
	}
	l.buf = r.AppendLine(l.buf, l.about, l.width)
}

// written is called after each exchange.
func (l *captureList) written() {
	if l.unbuffered || len(l.buf) > 1<<15 {
		l.flush()
	}
}

func (l *captureList) flush() {
	if len(l.buf) == 0 {
		return
	}
	if _, err := l.out.Write(l.buf); l.err == nil {
		l.err = err
	}
	l.buf = l.buf[:0]
}

package trafficcmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/atomicfile"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/traffic/sampling"
	tables "github.com/kscope/kscope/internal/traffic/table"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/nested"
)

// trafficFlags are the flags of all commands that read captured traffic.
type trafficFlags struct {
	keyLog string
	iface  string
}

// keyLogUsage is the help of --keylog.
const keyLogUsage = "decrypt TLS with the secrets in `file`, which clients or brokers wrote to their SSLKEYLOGFILE"

func (f *trafficFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVarP(&f.iface, "interface", "i", "", "capture from a network interface such as `eth0`, or from any, instead of a file")
	cmd.Flags().StringVar(&f.keyLog, "keylog", "", keyLogUsage)
}

// traffic reads the exchanges of a source.
type traffic struct {
	app    *app
	codec  *message.Codec
	source string // the first file, - for stdin, an interface or a folder
	files  []string
	folder bool // the source has tables
	keyLog string
	// live means that the source delivers exchanges as they happen, so that results should
	// not wait for more.
	live bool
	// segments reads the source.
	segments func(context.Context, *capture.Assembler) error
	keys     *tls.KeyLog
	rows     *row.Reader
	decoder  *exchange.Decoder
	fields   row.Bodies  // nil for tables
	row      row.Row     // the last one
	filter   *row.Filter // nil for all exchanges

	add      func(*row.Row, *capture.Exchange) // called for each exchange that the filter selects
	addSaved func(*tables.Saved)               // like add for tables; nil if the messages are needed
	ended    func(*capture.Conn)               // see capture.Assembler; may be nil
	// refused is like that of capture.Assembler; may be nil.
	refused func(client, server netip.AddrPort)
	err     error // of the filter
	sampler *sampling.Sampler
	device  atomic.Pointer[pcap.Interface] // while packets are captured from it
	stats   *capture.Stats                 // of everything that was read so far
	dropped uint64                         // packets that the system has lost
	cut     bool                           // the source ends inside a packet
	done    bool                           // add has seen enough

	interrupts bool // the caller handles interrupts
	ahead      bool // learnAhead was called
}

// traffic returns the traffic of the source in args, and the filter after it if there is
// one.
func (a *app) traffic(args []string, flags *trafficFlags) (*traffic, error) {
	if flags.iface != "" {
		args = append([]string{flags.iface}, args...)
	}
	if len(args) == 0 {
		return nil, errors.New("expected a capture file, - for stdin, or -i and an interface")
	}
	files, filter, err := splitFiles(args)
	switch {
	case err != nil:
		return nil, err
	case len(files) > 1 && flags.iface != "":
		return nil, fmt.Errorf("expected either -i or files, found %s", files[1])
	case len(filter) > 1:
		return nil, fmt.Errorf("expected one filter, found %q; enclose it in quotes", filter)
	}
	t, err := a.trafficFrom(args[0], strings.Join(filter, ""))
	if err != nil {
		return nil, err
	}
	t.keyLog, t.files, t.segments = flags.keyLog, files, t.readFiles
	switch info, err := os.Stat(t.source); {
	case flags.iface != "":
		t.live, t.segments = true, t.readInterface
	case t.source == "-":
		t.live, t.files = true, []string{t.name()}
	case err == nil:
		t.folder = info.IsDir()
	}
	return t, nil
}

// trafficFrom returns the traffic of a source that the caller reads. The filter may be empty.
func (a *app) trafficFrom(source, filter string) (*traffic, error) {
	c, err := a.Codec()
	if err != nil {
		return nil, err
	}
	t := &traffic{app: a, codec: c, source: source, rows: row.NewReader(c), stats: &capture.Stats{}, sampler: sampling.New(1)}
	t.fields, t.decoder = t.rows.Body, exchange.NewDecoder(c, &nested.Options{})
	if filter != "" {
		t.filter, err = row.NewFilter(c, filter)
	}
	return t, err
}

// name returns the name of the source in messages.
func (t *traffic) name() string {
	if t.source == "-" {
		return "stdin"
	}
	return t.source
}

// run reads the source and reports how much that was, unless it could not be read at all.
func (t *traffic) run(ctx context.Context) error {
	err := t.read(ctx)
	if err == nil || t.stats.Segments > 0 {
		t.report()
	}
	return err
}

// reading returns a function that is like run, and also writes the exchanges to a file unless
// its name is empty.
func (t *traffic) reading(file string, reveal bool) func(context.Context) error {
	if file == "" {
		return t.run
	}
	return func(ctx context.Context) error { return t.save(ctx, file, reveal, false) }
}

// report prints notes about the source.
func (t *traffic) report() {
	if t.cut {
		t.app.Note("the file ends inside a packet, as while it is being written")
	}
	if t.dropped > 0 {
		t.app.Note("%s not captured, because the system was too busy", prose.CountOf(int(t.dropped), "packet was", "packets were"))
	}
	s := t.stats
	if t.folder {
		t.app.Note("%s in the tables", prose.Count(int(s.Exchanges), "exchange"))
		return
	}
	if s.Exchanges == 0 && s.Encrypted == 0 {
		t.app.Note("no Kafka requests in %s", prose.CountOf(int(s.Segments), "TCP packet", "TCP packets"))
		return
	}
	t.app.Note("%s on %s", prose.Count(int(s.Exchanges), "exchange"), prose.Count(int(s.Kafka), "connection"))
	if s.Encrypted > 0 {
		t.app.Note("%s with TLS could not be decrypted: --keylog needs a file with their secrets", prose.Count(int(s.Encrypted), "connection"))
	}
}

// read reads the source up to its end or, if it is an interface, up to an interrupt.
func (t *traffic) read(ctx context.Context) error {
	if t.folder {
		t.fields = nil
		return t.readTables(ctx)
	}
	keys := &tls.KeyLog{}
	if t.keyLog != "" {
		file, err := t.app.openKeyLog(t.keyLog, keys)
		if err != nil {
			return err
		}
		defer file.Close()
	}
	as := capture.NewAssembler(t.codec, t.exchange)
	as.Keys, as.Ended, as.Refused, t.keys, t.stats = keys, t.ended, t.refused, keys, &as.Stats
	err := t.segments(ctx, as)
	as.Close()
	return cmp.Or(err, t.err)
}

// readInterface captures until an interrupt.
func (t *traffic) readInterface(ctx context.Context, as *capture.Assembler) error {
	i, err := pcap.Open(t.source)
	if err != nil {
		return err
	}
	ctx, stop := env.UntilInterrupt(ctx)
	defer stop()
	context.AfterFunc(ctx, i.Close)
	t.device.Store(i)
	err = t.addAll(as, i)
	t.dropped = i.Dropped()
	return err
}

// addAll adds the segments of a source.
func (t *traffic) addAll(as *capture.Assembler, source pcap.Source) error {
	for segment, err := range pcap.Segments(source) {
		if err != nil {
			return err
		}
		if !t.sampler.Keep(segment) {
			continue
		}
		if as.Add(segment); t.done {
			break
		}
	}
	return nil
}

// exchange passes an exchange on if the filter selects it.
func (t *traffic) exchange(x *capture.Exchange) {
	r := &t.row
	if t.rows.Read(r, x); t.rows.LacksNames() && t.learnAhead() {
		t.rows.Read(r, x)
	}
	if t.selects(r) {
		t.add(r, x)
	}
}

func (t *traffic) selects(r *row.Row) bool {
	if t.filter == nil {
		return true
	}
	matches, err := t.filter.Matches(r, t.fields)
	if err != nil && t.err == nil {
		t.err = fmt.Errorf("filter: exchange %d: %w", r.Number, err)
	}
	return matches
}

// save is like run and also writes the selected exchanges to a file. Unless reveal is true,
// it hides their secrets; if blank is true, also the contents of records.
func (t *traffic) save(ctx context.Context, name string, reveal, blank bool) error {
	return atomicfile.WriteFile(name, func(out io.Writer) error {
		if f, ok := out.(*os.File); ok { // only the user can read it, because records are in it
			if err := f.Chmod(0o600); err != nil {
				return err
			}
		}
		buffer := bufio.NewWriterSize(out, 1<<20)
		w, err := capture.NewWriter(buffer)
		scanner := exchange.NewScanner(t.codec)
		add, ended := t.add, t.ended
		t.add = func(r *row.Row, x *capture.Exchange) {
			add(r, x)
			written := *x
			if !reveal {
				written.Exchange = *x.Redact(t.codec)
			}
			if blank {
				written.Exchange = *written.Clone()
				scanner.Blank(&written.Exchange)
			}
			err = errors.Join(err, w.Write(&written))
		}
		t.ended = func(c *capture.Conn) {
			if ended != nil {
				ended(c)
			}
			err = errors.Join(err, w.Close(c))
		}
		failed := t.run(ctx)
		return errors.Join(failed, err, buffer.Flush())
	})
}

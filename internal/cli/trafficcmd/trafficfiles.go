package trafficcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"regexp"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/traffic/row"
	tables "github.com/kscope/kscope/internal/traffic/table"
)

// splitFiles returns the files at the beginning of args, of which there is at least one.
func splitFiles(args []string) (files, rest []string, err error) {
	n := 1
	for ; n < len(args); n++ {
		if _, err := os.Stat(args[n]); err != nil && !captureName.MatchString(args[n]) {
			break
		}
	}
	for _, name := range args[:n] {
		if info, err := os.Stat(name); n > 1 && (name == "-" || err == nil && !info.Mode().IsRegular()) {
			return nil, nil, fmt.Errorf("%s: only regular files can be read together", name)
		}
	}
	return args[:n], args[n:], nil
}

// captureName matches names of captures, so that a missing file is not reported as an invalid filter.
var captureName = regexp.MustCompile(`^[^"' ]*\.p?cap(ng)?\d*(\.gz|\.zst)?$`)

// readFiles reads capture files or stdin.
func (t *traffic) readFiles(ctx context.Context, as *capture.Assembler) error {
	if t.source == "-" && !t.interrupts {
		// Ctrl-C also ends the program that writes to the pipe. The result includes its last
		// packets.
		defer t.app.Graceful(ctx)()
	}
	size := int64(0)
	for _, name := range t.files {
		if info, err := os.Stat(name); err == nil && !t.live {
			size += info.Size()
		}
	}
	bar := t.app.Bar(size, !t.app.OnTerminal())
	defer bar.Clear()
	return t.assemble(as, bar.At)
}

// assemble adds the packets of all files. It calls progress with the bytes that it has read.
func (t *traffic) assemble(as *capture.Assembler, progress func(int64)) error {
	done := int64(0)
	files, err := pcap.OpenFiles(t.files, func(name string) (io.ReadCloser, error) {
		if t.source == "-" {
			name = "-"
		}
		in, err := t.app.Open(name)
		return countingReader{in, func(n int) {
			done += int64(n)
			progress(done)
		}}, err
	})
	if err != nil {
		return err
	}
	defer files.Close()
	done, files.Secrets = 0, as.Keys
	err = t.addAll(as, files)
	t.dropped, t.cut = files.Dropped, files.Truncated > 0
	return err
}

// countingReader reports the number of bytes of each read.
type countingReader struct {
	io.ReadCloser
	count func(int)
}

func (r countingReader) Read(b []byte) (int, error) {
	n, err := r.ReadCloser.Read(b)
	r.count(n)
	return n, err
}

// learnAhead reads all files for the names of topics, which the first exchanges of a
// connection can lack. It returns false if that is not possible.
func (t *traffic) learnAhead() bool {
	if t.ahead || t.live {
		return false
	}
	t.ahead = true
	if info, err := os.Stat(t.source); err != nil || !info.Mode().IsRegular() { // a pipe can only be read once
		return false
	}
	rows := row.NewReader(t.codec)
	var last row.Row
	as := capture.NewAssembler(t.codec, func(x *capture.Exchange) { rows.Read(&last, x) })
	as.Keys = t.keys
	_ = t.assemble(as, func(int64) {}) // the caller finds the same error
	as.Close()
	t.rows.Learn(rows)
	return true
}

// readTables reads a folder with the tables of capture -o parquet.
func (t *traffic) readTables(ctx context.Context) error {
	if t.addSaved == nil {
		return fmt.Errorf("%s is a folder, but this needs a capture: tables do not contain the messages", t.source)
	}
	ctx, stop := env.UntilInterrupt(ctx)
	defer stop()
	err := tables.Read(t.source, func(s *tables.Saved) bool {
		if t.stats.Exchanges++; t.selects(&s.Row) {
			t.addSaved(s)
		}
		return t.err == nil && ctx.Err() == nil
	})
	return cmp.Or(err, t.err, ctx.Err())
}

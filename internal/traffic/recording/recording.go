package recording

import (
	"bufio"
	"errors"
	"io"
	"os"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/atomicfile"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

// Needs is what a Recording needs.
const Needs = traffic.Messages | traffic.Records | traffic.Connections

// Options configure a Recording.
type Options struct {
	Reveal bool // keep secrets
	Blank  bool // overwrite the contents of records
}

// Recording is a traffic.Sink.
type Recording struct {
	options Options
	codec   *message.Codec
	scanner *exchange.Scanner
	buffer  *bufio.Writer
	writer  *capture.Writer
	err     error
	finish  chan error // receives the reason to discard the file, or nil
	written chan error
}

// Create returns a Recording whose file appears when it is closed.
func Create(name string, c *message.Codec, o Options) (*Recording, error) {
	r := &Recording{options: o, codec: c, scanner: exchange.NewScanner(c), finish: make(chan error), written: make(chan error, 1)}
	opened := make(chan struct{})
	go func() {
		r.written <- atomicfile.WriteFile(name, func(out io.Writer) (err error) {
			if f, ok := out.(*os.File); ok {
				if err := f.Chmod(0o600); err != nil {
					return err
				}
			}
			r.buffer = bufio.NewWriterSize(out, 1<<20)
			if r.writer, err = capture.NewWriter(r.buffer); err != nil {
				return err
			}
			close(opened)
			return <-r.finish
		})
	}()
	select {
	case <-opened:
		return r, nil
	case err := <-r.written:
		return nil, err
	}
}

// Needs implements traffic.Sink.
func (r *Recording) Needs() traffic.Need { return Needs }

// Add implements traffic.Sink.
func (r *Recording) Add(e *traffic.Event) error {
	written := *e.Exchange
	if !r.options.Reveal {
		written.Exchange = *written.Redact(r.codec)
	}
	if r.options.Blank {
		written.Exchange = *written.Clone()
		r.scanner.Blank(&written.Exchange)
	}
	if r.err == nil {
		r.err = r.writer.Write(&written)
	}
	return r.err
}

// Ended implements traffic.ConnSink.
func (r *Recording) Ended(c *capture.Conn) {
	if r.err == nil {
		r.err = r.writer.Close(c)
	}
}

// Refused implements traffic.ConnSink.
func (r *Recording) Refused(capture.Attempt) {}

// Close implements traffic.Sink. After an error of the source, it discards the file.
func (r *Recording) Close(s *traffic.Summary) error {
	if r.err == nil {
		r.err = r.buffer.Flush()
	}
	r.finish <- errors.Join(s.Err, r.err)
	if err := <-r.written; s.Err == nil {
		return err
	}
	return r.err
}

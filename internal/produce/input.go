package produce

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
)

// Record is a record of the input. Its partition is negative if any will do.
type Record struct {
	content.Record
	Line int // where it begins, from 1

	origin    *origin          // nil for a line of text
	wanted    *wantedKey       // nil unless it is a tombstone
	encodings [2]*value.Editor // of the key and the value; nil if one is not encoded
	copied    [2]*value.Result // the ids and types of copies, if they were decoded

	// IsOutdated is set if a later line has the newest record of its key in a compacted topic. Such a record is not written.
	IsOutdated   bool
	isJSON       [2]bool // the key or the value is known to be an object or an array
	isCorrupt    [2]bool // they do not fit their schemas
	isCopy       [2]bool // they have their original bytes
	isUnchanged  [2]bool // they are copies, and the line shows no edit of those bytes
	hasStoredKey bool    // with the bytes from the topic
	isEdited     bool    // the value
}

// LineError is an error in the input.
type LineError struct {
	Line int
	Err  error
}

// Error implements error.
func (e *LineError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

// Format is a form of the input.
type Format string

// The formats.
const (
	Unstated Format = "" // like Lines, but the output of kscope records and pieces of JSON are errors
	Lines    Format = "lines"
	JSON     Format = "json"
)

// InputOptions configure an Input.
type InputOptions struct {
	Format    Format
	Separator string         // between the key and the value of a line, or "" for no keys
	Headers   []value.Header // to add to each record
	IsTyped   bool           // at a terminal, so no line waits for others

	Target  *Target
	Decoder *content.Decoder
	Schemas Schemas
	// Verbatim takes text and bytes as they are, also if an edit cannot be excluded or the topic has another format.
	// Schemas must be empty.
	Verbatim bool
	// Tombstones takes each null value without bytes as a tombstone, and each empty one after a separator.
	Tombstones bool
	// ExactNumbers takes long numbers in JSON as they are, also if they look rounded.
	ExactNumbers bool
	// Overwrites takes a record for its own compacted topic, also if its key has a newer one.
	Overwrites bool

	Note func(text string)
}

// run is what all steps of an input share.
type run struct {
	InputOptions
	keys, values *part
	line         int  // that a step works on
	hasPassed    bool // a batch
	noted        map[string]bool
}

// noteOnce passes on a note for the first line that it applies to.
func (c *run) noteOnce(format string, args ...any) {
	if !c.noted[format] {
		c.noted[format] = true
		c.Note(fmt.Sprintf("line %d: ", c.line) + fmt.Sprintf(format, args...))
	}
}

// batchLimit says when a batch ends.
type batchLimit struct {
	records, bytes int
	patience       time.Duration // for all waits after its first line
}

var (
	// wholeInput applies to the first batch, so that most inputs are checked before anything is written. It also applies
	// to a batch whose keys are looked up, because each one reads the topic.
	wholeInput = batchLimit{100_000, 64 << 20, 3 * time.Second}
	// stream fits one round.
	stream = batchLimit{roundRecords, roundBytes * 7 / 8, 5 * time.Millisecond}
)

// Input reads the records for a topic from a text.
type Input struct {
	*run
	parser  *parser
	encoder *encoder
	checker *checker
	batch   []Record
	limit   batchLimit
	err     error // of all later calls
}

// NewInput returns an Input that reads from r.
func NewInput(r io.Reader, o InputOptions) *Input {
	c, plain := &run{InputOptions: o, noted: map[string]bool{}}, value.NewDecoder(value.Options{})
	if c.Schemas.Decoder == nil {
		c.Schemas.Decoder = plain
	}
	o.Target.prepare()
	c.keys, c.values = newPart(c, true), newPart(c, false)
	in := &Input{run: c, parser: newParser(c, r), encoder: newEncoder(c, plain), checker: newChecker(c), limit: wholeInput}
	if in.parser.fileSize > int64(wholeInput.bytes) { // it would take the memory, and not fit
		in.limit, in.batch = stream, make([]Record, 0, stream.records)
	}
	return in
}

// Next returns a batch of records, which are valid until the next call. With an error, there are none. That is io.EOF, a
// *LineError, or the error of the context, in which case a goroutine can still wait for the next line.
func (in *Input) Next(ctx context.Context) ([]Record, error) {
	if in.err != nil {
		return nil, in.err
	}
	in.parser.lines.release()
	in.batch = in.batch[:0]
	if cap(in.batch) > 2*stream.records { // each collection would scan it
		in.batch = nil
	}
	in.err = in.fill(ctx)
	if in.err == nil || in.err == io.EOF {
		if err := in.checker.finish(in.batch, in.err == io.EOF); err != nil {
			in.err = &LineError{in.line, err}
		}
	}
	in.limit, in.hasPassed = stream, true
	if in.err != nil && (in.err != io.EOF || len(in.batch) == 0) {
		return nil, in.err
	}
	return in.batch, nil
}

// fill adds records to the batch up to its limit, or up to an error.
func (in *Input) fill(ctx context.Context) error {
	var patience *time.Duration
	for size := 0; len(in.batch) < in.limit.records && size < in.limit.bytes; {
		e, err := in.parser.next(ctx, patience)
		if err == nil {
			if len(in.batch) == stream.records { // many copies would follow
				in.batch = slices.Grow(in.batch, in.limit.records-len(in.batch))
			}
			in.batch = append(in.batch, Record{})
			if err = in.encoder.record(&in.batch[len(in.batch)-1], e); err == nil {
				err = in.checker.add(in.batch)
			}
		}
		switch {
		case err == errPause:
			return nil
		case err == io.EOF, err != nil && errors.Is(err, ctx.Err()):
			return err
		case err != nil:
			return &LineError{in.line, err}
		}
		if size += len(e.text); len(in.checker.lookups) > 0 && in.limit != wholeInput {
			in.limit, patience = wholeInput, nil
		}
		if patience == nil && in.IsTyped {
			patience = new(stream.patience)
		} else if patience == nil {
			patience = new(in.limit.patience)
		}
	}
	return nil
}

// Hash returns the name of the hash that has given keys their partitions because it fits the topic. It is "" for Java's.
func (in *Input) Hash() string { return in.checker.hashName }

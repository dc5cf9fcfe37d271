package produce

import (
	"cmp"
	"context"
	"io"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/record"
)

// Options describe the connections to a cluster.
type Options struct {
	Addrs  []string
	Config client.Config
	// Route returns the address to connect to for an advertised one.
	Route func(addr string) (string, error)
	// Handshake is the newest version of ApiVersions that the cluster takes.
	Handshake int16
	Patience  time.Duration // for the acknowledgement of a record
	// Note is called at most once, when records have waited for some seconds. It may be nil.
	Note func(text string)
}

// Limits on a round.
const (
	roundRecords = 4096
	roundBytes   = 1 << 20
	// cautiousBytes applies if the limit of the topic is unknown. It is the batch.size of Java.
	cautiousBytes = 16 << 10
	linger        = 5 * time.Millisecond // for further lines
)

// writer is one call of Write.
type writer struct {
	link
	Receipt
	target  *Target
	client  *kgo.Client
	round   []Record
	sent    []kgo.Record // for each record of the round
	size    int          // of the round
	keyless int32        // the partition of its records without a key
	copies  copies
	blocks  [][]byte // to release after the round
	free    chan<- []byte
	isNoted bool // that records wait
}

// Write writes an input until it ends, a record fails, or the context ends. The receipt is valid also with an error.
// In that case, a goroutine can still wait for the next line.
func Write(ctx context.Context, in *Input, o *Options) (_ *Receipt, err error) {
	t := in.Target
	w := &writer{link: link{o: o, compression: t.Compression, keepsTimestamps: t.KeepsTimestamps}, target: t}
	if w.keyless = rand.Int32N(int32(t.Partitions)); in.Format == JSON {
		w.copies = copies{start: time.Now(), areAlike: t.KeepsTimestamps, byPartition: map[int32]*written{}}
	}
	in.lines.free = make(chan []byte, 2*roundBytes/blockSize)
	w.free = in.lines.free
	if w.client, err = w.newClient(); err != nil {
		return &w.Receipt, err
	}
	defer func() { w.client.Close() }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	return &w.Receipt, w.run(ctx, readAhead(ctx, in))
}

// chunk is some records of an input, and the error after them.
type chunk struct {
	records []Record
	blocks  [][]byte // that no later record has bytes in
	err     error
}

// readAhead passes on many records at once, because a channel takes longer for one than the rest of its way. A chunk is valid
// until the next one is received.
func readAhead(ctx context.Context, in *Input) <-chan chunk {
	const most = 1024
	chunks := make(chan chunk)
	var records, other []Record
	pass := func(err error) {
		if len(records)+len(in.lines.full) == 0 && err == nil {
			return
		}
		select {
		case chunks <- chunk{records, in.lines.full, err}:
			records, other, in.lines.full = other[:0], records, nil
		case <-ctx.Done():
		}
	}
	in.lines.beforeRead = func() { pass(nil) }
	go func() {
		for r := new(Record); ctx.Err() == nil; {
			if err := in.Next(r); err != nil {
				pass(err)
				return
			}
			if records = append(records, *r); len(records) == most {
				pass(nil)
			}
		}
	}()
	return chunks
}

func (w *writer) run(ctx context.Context, chunks <-chan chunk) (err error) {
	var due <-chan time.Time
	for err == nil {
		select {
		case next := <-chunks:
			for i := 0; i < len(next.records) && err == nil; i++ {
				if err = w.add(ctx, &next.records[i]); len(w.round) == 1 {
					due = time.After(linger)
				}
			}
			if len(w.blocks) < cap(w.free) {
				w.blocks = append(w.blocks, next.blocks...)
			}
			if next.err == io.EOF && err == nil {
				return w.send(ctx)
			} else if err = cmp.Or(err, next.err); err != nil {
				return cmp.Or(w.send(ctx), err)
			}
		case <-due:
			err = w.send(ctx)
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return err
}

// add adds a record to the round, which it sends first if it is full.
func (w *writer) add(ctx context.Context, r *Record) error {
	if r.IsOutdated {
		w.Tally.Add(r)
		return nil
	}
	if r.origin != nil && r.origin.topic == w.target.Topic {
		if isCopy, err := w.copies.has(r.origin); err != nil {
			return &LineError{r.Line, err}
		} else if isCopy {
			w.Skipped++
			return nil
		}
	}
	_, size := sizes(r)
	room := min(cmp.Or(w.target.limit, cautiousBytes), roundBytes) - record.HeaderLen
	if w.size+size > room || len(w.round) == roundRecords {
		if err := w.send(ctx); err != nil {
			return err
		}
	}
	if r.Partition < 0 {
		r.Partition = w.keyless
	}
	w.round, w.size = append(w.round, *r), w.size+size
	return nil
}

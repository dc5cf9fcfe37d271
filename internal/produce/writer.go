package produce

import (
	"cmp"
	"context"
	"io"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kscope/kscope/internal/node/reach"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/record"
)

// Options describe the connections to a cluster.
type Options struct {
	Session  *reach.Session // which has asked for Metadata
	Patience time.Duration  // for the acknowledgement of a record
	// Note is called at most once, when records have waited for some seconds. It may be nil.
	Note func(text string)
}

// Limits on a round.
const (
	roundRecords = 16 << 10
	roundBytes   = 4 << 20 // with 2 MiB, waking the threads after each round takes a tenth of the processor time
	batchBytes   = 1 << 20 // of one partition
	// slowBytes applies unless the last round was quick, because franz-go has a timeout for a whole request.
	slowBytes  = 2 << 20
	quickRound = time.Second
	// cautiousBytes applies if the limit of the topic is unknown. It is the batch.size of Java.
	cautiousBytes = 16 << 10
)

// Writer writes one input to a topic.
type Writer struct {
	link
	receipt Receipt
	target  *Target
	client  *kgo.Client
	round   []outgoing
	sent    []kgo.Record // those of the round, in the order of their partitions
	size    int          // of the round
	room    int          // for that
	sizes   []batchSize  // of its batches, by their partitions
	keyless int32        // the partition of its records without a key
	copies  copies
	isNoted bool // that records wait
}

// outgoing is a record of a round, with its form for franz-go.
type outgoing struct {
	*Record
	out *kgo.Record
}

// batchSize is what a batch has so far.
type batchSize struct{ records, bytes int }

// NewWriter returns a Writer, which the caller must close. It connects in the background, while the caller reads the newest
// records of the target and checks the input.
func NewWriter(t *Target, o Options) (w *Writer, err error) {
	w = &Writer{link: link{o: o, compression: t.Compression, keepsTimestamps: t.KeepsTimestamps}, target: t, room: slowBytes}
	w.sizes, w.receipt.Partitions = make([]batchSize, t.Partitions), make([]Offsets, t.Partitions)
	w.keyless = rand.Int32N(int32(t.Partitions))
	w.client, err = w.newClient()
	if err != nil {
		return nil, err
	}
	// franz-go only asks for the leaders of a topic when it gets a record. It drops one without a partition afterwards.
	w.client.Produce(context.Background(), &kgo.Record{Topic: t.Topic, Partition: content.NoPartition}, nil)
	go w.client.ProducerID(context.Background()) // the first round gets the error
	return w, nil
}

// Close closes the connections.
func (w *Writer) Close() { w.client.Close() }

// Write writes an input until it ends, a record fails, or the context ends. The receipt is valid also with an error.
func (w *Writer) Write(ctx context.Context, in *Input) (*Receipt, error) {
	t := w.target
	if in.Format == JSON {
		w.copies = copies{start: time.Now(), areAlike: t.KeepsTimestamps, byPartition: map[int32]*written{}}
	}
	for {
		batch, err := in.Next(ctx)
		for i := 0; i < len(batch) && err == nil; i++ {
			err = w.add(ctx, &batch[i])
		}
		if err == nil {
			err, w.keyless = w.send(ctx), (w.keyless+1)%int32(t.Partitions)
		}
		if err == io.EOF {
			return &w.receipt, nil
		} else if err != nil {
			return &w.receipt, err
		}
	}
}

// add adds a record to the round, which it sends first if it is full.
func (w *Writer) add(ctx context.Context, r *Record) error {
	if r.IsOutdated {
		w.receipt.Add(r)
		return nil
	}
	if r.origin != nil && r.origin.topic == w.target.Topic {
		if isCopy, err := w.copies.has(r.origin); err != nil {
			return &LineError{r.Line, err}
		} else if isCopy {
			w.receipt.Skipped++
			return nil
		}
	}
	_, size := sizes(r)
	room := min(cmp.Or(w.target.limit, cautiousBytes), batchBytes) - record.HeaderLen
	if r.Partition < 0 {
		if w.sizes[w.keyless].bytes+size > room {
			w.keyless = (w.keyless + 1) % int32(len(w.sizes))
		}
		r.Partition = w.keyless
	}
	b := &w.sizes[r.Partition]
	if b.bytes+size > room || w.size+size > w.room || len(w.round) == roundRecords {
		if err := w.send(ctx); err != nil {
			return err
		}
	}
	b.records, b.bytes, w.size = b.records+1, b.bytes+size, w.size+size
	w.round = append(w.round, outgoing{Record: r})
	return nil
}

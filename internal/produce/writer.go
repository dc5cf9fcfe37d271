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
	roundRecords = 8192
	roundBytes   = 2 << 20
	batchBytes   = 1 << 20 // of one partition
	// cautiousBytes applies if the limit of the topic is unknown. It is the batch.size of Java.
	cautiousBytes = 16 << 10
)

// Writer writes one input to a topic.
type Writer struct {
	link
	receipt Receipt
	target  *Target
	client  *kgo.Client
	round   []*Record
	sent    []kgo.Record // for each record of the round
	size    int          // of the round
	sizes   []int        // of its batches, by their partitions
	keyless int32        // the partition of its records without a key
	copies  copies
	isNoted bool // that records wait
}

// NewWriter returns a Writer, which the caller must close. It connects in the background, while the caller reads the newest
// records of the target and checks the input.
func NewWriter(t *Target, o Options) (w *Writer, err error) {
	w = &Writer{link: link{o: o, compression: t.Compression, keepsTimestamps: t.KeepsTimestamps}, target: t, sizes: make([]int, t.Partitions)}
	w.keyless, w.receipt.Partitions = rand.Int32N(int32(t.Partitions)), make([]Offsets, t.Partitions)
	if w.client, err = w.newClient(); err != nil {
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
		if w.sizes[w.keyless]+size > room {
			w.keyless = (w.keyless + 1) % int32(len(w.sizes))
		}
		r.Partition = w.keyless
	}
	if w.sizes[r.Partition]+size > room || w.size+size > roundBytes || len(w.round) == roundRecords {
		if err := w.send(ctx); err != nil {
			return err
		}
	}
	w.sizes[r.Partition] += size
	w.round, w.size = append(w.round, r), w.size+size
	return nil
}

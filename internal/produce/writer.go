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
	roundRecords = 8192
	roundBytes   = 2 << 20
	batchBytes   = 1 << 20 // of one partition
	// cautiousBytes applies if the limit of the topic is unknown. It is the batch.size of Java.
	cautiousBytes = 16 << 10
)

// writer is one call of Write.
type writer struct {
	link
	Receipt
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

// Write writes an input until it ends, a record fails, or the context ends. The receipt is valid also with an error.
func Write(ctx context.Context, in *Input, o *Options) (_ *Receipt, err error) {
	t := in.Target
	w := &writer{link: link{o: o, compression: t.Compression, keepsTimestamps: t.KeepsTimestamps}, target: t, sizes: make([]int, t.Partitions)}
	if w.keyless = rand.Int32N(int32(t.Partitions)); in.Format == JSON {
		w.copies = copies{start: time.Now(), areAlike: t.KeepsTimestamps, byPartition: map[int32]*written{}}
	}
	w.Partitions = make([]Offsets, t.Partitions)
	if w.client, err = w.newClient(); err != nil {
		return &w.Receipt, err
	}
	defer func() { w.client.Close() }()
	for {
		batch, err := in.Next(ctx)
		for i := 0; i < len(batch) && err == nil; i++ {
			err = w.add(ctx, &batch[i])
		}
		if err == nil {
			err, w.keyless = w.send(ctx), (w.keyless+1)%int32(t.Partitions)
		}
		if err == io.EOF {
			return &w.Receipt, nil
		} else if err != nil {
			return &w.Receipt, err
		}
	}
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

package topic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/node/reach"
	"github.com/kscope/kscope/internal/node/readonly"
	"github.com/kscope/kscope/internal/traffic/batch"
)

// partition is a partition with the state of its reading.
type partition struct {
	topic  *topic
	index  int32
	leader int32 // negative if it has none
	epoch  int64 // of the leader; -1 if it is unknown

	log    batch.Range // from the start to the high watermark
	stable int64       // the last stable offset
	want   batch.Range // what remains of the query
	rest   batch.Range // what remains of the running scan
	fates  batch.Fates
	// endEpoch is that of the leader that has written the offset before the rest while following, or -1.
	endEpoch int64
	// awaited is the first offset to follow from, if the log had not reached it at the start.
	awaited int64

	failing time.Time // since when; zero after a success
	retry   time.Time
	empty   int   // responses in a row without any records, although it had some
	err     error // why it is left out
}

func (p *partition) String() string { return fmt.Sprintf("%s/%d", p.topic.name, p.index) }

func (p *partition) gap(offsets batch.Range) Gap {
	return Gap{Topic: p.topic.name, Partition: p.index, Offsets: offsets}
}

// job is a kind of request that leaders get until their partitions are done.
type job struct {
	most int // partitions in a request; 0 for all
	// requests returns those that a broker gets together. A single one can have a Tape, and then gets a Buffer.
	requests func(*broker, []*partition) []readonly.Request
	// read takes the responses, and returns the partitions to ask again. It passes those with errors to
	// Cluster.trouble.
	read func(b *broker, asked []*partition, r []readonly.Response) (again []*partition)
	// deliver is called after read, when the next requests are on their way. It may be nil.
	deliver func() error
	// over ends the job early. It may be nil.
	over func() bool
}

// reply is the end of a request.
type reply struct {
	broker *broker
	asked  []*partition
	all    []readonly.Response
	err    error
}

const (
	maxBusy = 8                      // requests at the same time, each with a buffer
	pause   = 200 * time.Millisecond // before a partition that has failed is asked again
)

// worker is one job that runs.
type worker struct {
	*Cluster
	job
	queue     []*partition
	replies   chan reply
	busy      int
	spare     [][]byte
	refreshed time.Time
}

// work runs a job for some partitions. Those that fail for too long get an err.
func (c *Cluster) work(ctx context.Context, j job, todo []*partition) error {
	ctx, cancel := context.WithCancel(ctx)
	w := &worker{Cluster: c, job: j, replies: make(chan reply, maxBusy)}
	w.enqueue(todo)
	defer func() {
		for cancel(); w.busy > 0; w.busy-- {
			(<-w.replies).broker.busy = false
		}
	}()
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for w.start(ctx); w.busy > 0 || len(w.queue) > 0 && !w.isOver(); {
		select {
		case r := <-w.replies:
			if err := w.receive(ctx, r); err != nil {
				return err
			}
		case <-tick.C:
			w.start(ctx)
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return context.Cause(ctx)
}

func (w *worker) isOver() bool { return w.over != nil && w.over() }

func (w *worker) enqueue(some []*partition) {
	for _, p := range some {
		if p.err == nil {
			w.queue = append(w.queue, p)
		}
	}
}

func (w *worker) receive(ctx context.Context, r reply) (err error) {
	w.busy, r.broker.busy = w.busy-1, false
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if r.err != nil {
		w.failed(r)
		w.start(ctx)
		return nil
	}
	w.enqueue(w.read(r.broker, r.asked, r.all))
	w.start(ctx)
	if w.deliver != nil {
		err = w.deliver()
	}
	w.spare = append(w.spare, r.all[0].Exchange.Response.Frame)
	return err
}

// failed handles a request without a response.
func (w *worker) failed(r reply) {
	err := fmt.Errorf("broker %d: %w", r.broker.id, r.err)
	isFinal := reach.IsPermanent(err)
	if !isFinal && !r.asked[0].failing.IsZero() { // one failure is normal while a leader changes
		w.noteOnce(r.broker.addr, fmt.Sprintf("%v; waiting for it, or for other leaders", err))
	}
	for _, p := range r.asked {
		if w.trouble(p, err); isFinal {
			p.err = err
		}
	}
	w.enqueue(r.asked)
}

// trouble notes that a partition has failed. It is left out if that lasts.
func (c *Cluster) trouble(p *partition, err error) {
	now := time.Now()
	p.failing, p.retry = cmp.Or(p.failing, now), now.Add(pause)
	if now.Sub(p.failing) >= c.Patience {
		p.err = err
	}
}

// ErrDenied reports a topic that may not be read.
var ErrDenied = errors.New("the user lacks the permission Read on the topic")

// refused reports whether the entry of a partition in a response has an error, and notes the result.
func (c *Cluster) refused(p *partition, code string) bool {
	if code == "" {
		return false
	}
	if c.trouble(p, fmt.Errorf("broker %d returned %s", p.leader, code)); strings.HasSuffix(code, "_AUTHORIZATION_FAILED") {
		p.err = fmt.Errorf("%w (%s)", ErrDenied, code)
	}
	return true
}

// start sends the partitions at the front of the queue to their leaders, as far as these are idle.
func (w *worker) start(ctx context.Context) {
	if w.isOver() {
		return
	}
	w.findLeaders(ctx)
	now, lists := time.Now(), map[*broker][]*partition{}
	w.queue = slices.DeleteFunc(w.queue, func(p *partition) bool {
		b := w.brokers[p.leader]
		if p.err = cmp.Or(p.err, p.topic.lost()); p.err != nil || now.Before(p.retry) {
			return p.err != nil
		}
		if b == nil {
			w.trouble(p, errors.New("it has no leader"))
			return p.err != nil
		}
		isFull := w.most > 0 && len(lists[b]) == w.most
		isBeyond := lists[b] == nil && w.busy+len(lists) == maxBusy
		if b.busy || now.Before(b.quota.muted) || isFull || isBeyond {
			return false
		}
		lists[b] = append(lists[b], p)
		return true
	})
	for b, list := range lists {
		requests := w.requests(b, list)
		if n := len(w.spare); requests[0].Tape != nil && n > 0 {
			requests[0].Buffer, w.spare = w.spare[n-1], w.spare[:n-1]
		}
		w.busy, b.busy = w.busy+1, true
		go func() {
			all, err := w.session.Ask(ctx, b.id, requests...)
			w.replies <- reply{b, list, all, err}
		}()
	}
}

// findLeaders asks for the leaders again if a partition has failed.
func (w *worker) findLeaders(ctx context.Context) {
	i := slices.IndexFunc(w.queue, func(p *partition) bool { return !p.failing.IsZero() && time.Now().After(p.retry) })
	if i < 0 || time.Since(w.refreshed) < pause {
		return
	}
	name := w.queue[i].topic.name
	if len(w.topics) > 1 {
		name = ""
	}
	_ = w.refresh(ctx, name) // the partition has an error of its own
	w.refreshed = time.Now()
}

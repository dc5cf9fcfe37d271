package topic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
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
	end    int64       // of the query
	rest   batch.Range // what remains of the running scan
	fates  batch.Fates
	// endEpoch is that of the leader that has written the offset before the rest while following, or -1.
	endEpoch int64
	// awaited is the first offset to follow from, if the log had not reached it at the start.
	awaited     int64
	isPostponed bool   // following has begun without its offsets
	ahead       *ahead // nil if no records have come with its offsets

	retry   reach.Backoff // zero after a success
	isStale bool          // it has failed since the last Metadata
	empty   int           // responses in a row without any records, although it had some
	err     error         // why it is left out
}

func (p *partition) String() string { return fmt.Sprintf("%s/%d", p.topic.name, p.index) }

func (p *partition) part() Part { return Part{p.topic.name, p.index} }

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
	// late receives the partitions that are not done when no other has been for long, and reports whether the job ends without them.
	// It may be nil.
	late func([]*partition) bool
	// added is called after each new Metadata, and returns further partitions. A job that has it asks for Metadata regularly.
	added func() []*partition
	// listing is the name for Metadata if there is added.
	listing string
}

// reply is the end of a request.
type reply struct {
	broker *broker
	asked  []*partition
	all    []readonly.Response
	took   time.Duration
	err    error
}

const (
	mostBuffers = 32              // of responses with records that are awaited, or wait for the sink
	lookAround  = 5 * time.Second // how often a reader that follows asks for new partitions
)

// worker is one job that runs.
type worker struct {
	*Cluster
	job
	queues  queues
	replies chan reply
	busy    map[*broker][]*partition
	spare   [][]byte

	patience *time.Timer // ends when no partition has been done for the usual time
	wasLate  bool

	// Metadata is asked for beside the job, because the broker that gets the request can be silent too.
	listings  chan listing
	isListing bool
	listedAt  time.Time // when that has last begun or ended
}

// work runs a job for some partitions. Those that fail for too long get an err.
func (c *Cluster) work(ctx context.Context, j job, todo []*partition) error {
	ctx, cancel := context.WithCancel(ctx)
	w := &worker{Cluster: c, job: j, replies: make(chan reply), busy: map[*broker][]*partition{}, listings: make(chan listing, 1), listedAt: time.Now()}
	w.queues = newQueues()
	w.enqueue(todo)
	defer func() {
		cancel()
		for range w.busy { // the next job uses the tapes of their brokers
			<-w.replies
		}
	}()
	tick := time.NewTicker(reach.LeastPause)
	defer tick.Stop()
	w.patience = time.NewTimer(c.usualTime())
	for w.resume(ctx); len(w.busy) > 0 || !w.queues.isEmpty() && !w.isOver(); w.start(ctx) {
		select {
		case r := <-w.replies:
			if err := w.receive(ctx, r); err != nil {
				return err
			}
		case l := <-w.listings:
			w.relist(l)
			w.resume(ctx)
		case <-w.patience.C:
			w.wasLate = true
			if w.late != nil && w.late(w.unfinished()) {
				return nil
			}
		case <-tick.C:
			w.resume(ctx)
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return context.Cause(ctx)
}

func (w *worker) unfinished() []*partition {
	return slices.Concat(append(slices.Collect(maps.Values(w.busy)), w.queues.all())...)
}

func (w *worker) isOver() bool { return w.over != nil && w.over() }

func (w *worker) enqueue(some []*partition) {
	for _, p := range some {
		p.err = cmp.Or(p.err, p.topic.lost())
		b := w.brokers[p.leader]
		switch {
		case p.err != nil:
		case b == nil, p.isStale, p.retry.HasFailed():
			w.queues.waiting = append(w.queues.waiting, p)
		default:
			w.queues.push(b, p)
		}
	}
}

func (w *worker) receive(ctx context.Context, r reply) (err error) {
	delete(w.busy, r.broker)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if r.err != nil {
		w.failed(r)
		return nil
	}
	again := w.read(r.broker, r.asked, r.all)
	if len(again) < len(r.asked) && !w.wasLate { // a large cluster takes long without any broker being late
		w.patience.Reset(w.usualTime())
	}
	w.enqueue(again)
	w.start(ctx)
	if w.deliver != nil {
		err = w.deliver()
	}
	// With a buffer, a connection waits for many bytes at once, which on a slow link would look like silence.
	const fast = 1 << 20 // bytes in a second
	if frame := r.all[0].Exchange.Response.Frame; float64(len(frame)) > fast*r.took.Seconds() {
		w.spare = append(w.spare, frame)
	}
	return err
}

// failed handles a request without a response.
func (w *worker) failed(r reply) {
	err := fmt.Errorf("broker %d: %w", r.broker.id, r.err)
	isFinal := reach.IsPermanent(err)
	if !isFinal && r.asked[0].retry.HasFailed() { // one failure is normal while a leader changes
		w.noteOnce(r.broker.addr, fmt.Sprintf("%v; waiting for it, or for other leaders", err))
	}
	for _, p := range r.asked {
		w.trouble(p, err)
		if isFinal {
			p.err = err
		}
	}
	w.enqueue(r.asked)
}

// trouble notes that a partition has failed. It is left out if that lasts.
func (c *Cluster) trouble(p *partition, err error) {
	p.isStale = true
	if p.retry.Fail() >= c.Patience {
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
	switch err := fmt.Errorf("broker %d returned %s", p.leader, code); {
	case strings.HasSuffix(code, "_AUTHORIZATION_FAILED"):
		p.err = fmt.Errorf("%w (%s)", ErrDenied, code)
	case reach.IsPermanentCode(c.Codec.Catalog, code):
		p.err = err
	default:
		c.trouble(p, err)
	}
	return true
}

// resume gives the partitions whose pauses have ended to their leaders.
func (w *worker) resume(ctx context.Context) {
	if w.isOver() || ctx.Err() != nil {
		return
	}
	w.findLeaders(ctx)
	awaitsLeaders := !w.isListing || time.Since(w.listedAt) < w.usualTime()
	w.queues.waiting = slices.DeleteFunc(w.queues.waiting, func(p *partition) bool {
		b := w.brokers[p.leader]
		switch {
		case p.err != nil:
		case p.retry.Left() > 0, p.isStale && awaitsLeaders:
			return false
		case b == nil:
			w.trouble(p, errors.New("it has no leader"))
			return p.err != nil
		default:
			w.queues.push(b, p)
		}
		return true
	})
	w.start(ctx)
}

// start sends the partitions at the fronts of the queues to their leaders, as far as these are idle.
func (w *worker) start(ctx context.Context) {
	if w.isOver() || ctx.Err() != nil {
		return
	}
	for _, b := range slices.Clone(w.queues.turns) {
		if w.deliver != nil && len(w.busy) >= mostBuffers {
			return
		}
		for w.busy[b] == nil && w.queues.ready[b] != nil {
			w.send(ctx, b, w.queues.pop(b, w.most))
		}
	}
}

// send begins the requests for some partitions, unless all have been left out since they were queued.
func (w *worker) send(ctx context.Context, b *broker, some []*partition) {
	some = slices.DeleteFunc(some, func(p *partition) bool { return p.err != nil })
	if len(some) == 0 {
		return
	}
	requests := w.requests(b, some)
	if n := len(w.spare); requests[0].Tape != nil && n > 0 {
		requests[0].Buffer, w.spare = w.spare[n-1], w.spare[:n-1]
	}
	w.busy[b] = some
	go func() {
		began := time.Now()
		all, err := w.session.Ask(ctx, b.id, requests...)
		w.replies <- reply{b, some, all, time.Since(began), err}
	}()
}

// findLeaders asks for the leaders again if the next attempt of a partition is due, or a job looks for new ones.
func (w *worker) findLeaders(ctx context.Context) {
	age := time.Since(w.listedAt)
	if w.isListing || age < reach.LeastPause {
		return
	}
	name := w.listing
	due := lists.Find(w.queues.waiting, func(p *partition) bool { return p.isStale && p.retry.Left() <= 0 })
	if due == nil && (w.added == nil || age < lookAround) {
		return
	}
	if w.added == nil && !slices.ContainsFunc(w.queues.all(), func(p *partition) bool { return p.topic != due.topic }) {
		name = due.topic.name
	}
	w.isListing, w.listedAt = true, time.Now()
	session := w.session // the job can end before
	go func() {
		r, err := session.Metadata(ctx, name)
		w.listings <- listing{name, r, err}
	}()
}

// relist takes new Metadata. Its error does not matter, because the partitions have their own.
func (w *worker) relist(l listing) {
	queued := w.queues.all()
	for _, p := range queued {
		p.isStale = p.isStale && p.retry.Left() > 0
	}
	w.isListing, w.listedAt = false, time.Now()
	if w.adopt(l) == nil && w.added != nil {
		queued = append(queued, w.added()...)
	}
	w.queues = newQueues() // any leader can have changed
	w.enqueue(queued)
}

package env

import (
	"bytes"
	"io"
	"sync"
)

// maxQueued is the amount of text that can wait for the reader of the standard output.
const maxQueued = 16 << 20

// QueueOutput keeps a standard output that nobody reads from stalling a command that records live
// traffic. Text waits in memory, and writes are dropped while there is too much of it. The result
// waits until the rest is written, ends the queue, and returns the number of lines that were dropped.
func (a *Env) QueueOutput() (finish func() (dropped int, err error)) {
	out := a.Out.Text
	q := newQueue(out, maxQueued)
	a.Out.Redirect(q)
	return func() (int, error) {
		dropped, err := q.finish()
		a.Out.Redirect(out)
		return dropped, err
	}
}

// queue is a writer that never blocks.
type queue struct {
	out     io.Writer
	most    int
	writing sync.WaitGroup

	mu      sync.Mutex
	waiting []byte
	busy    bool // a goroutine is writing
	dropped int
	err     error
}

func newQueue(out io.Writer, most int) *queue { return &queue{out: out, most: most} }

func (q *queue) Write(b []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case q.err != nil:
		return 0, q.err
	case len(q.waiting) >= q.most:
		q.dropped += bytes.Count(b, []byte{'\n'})
		return len(b), nil
	}
	q.waiting = append(q.waiting, b...)
	if !q.busy {
		q.busy = true
		q.writing.Go(q.drain)
	}
	return len(b), nil
}

// drain writes until no text is waiting.
func (q *queue) drain() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.waiting) > 0 && q.err == nil {
		text := q.waiting
		q.waiting = nil
		q.mu.Unlock()
		_, err := q.out.Write(text)
		q.mu.Lock()
		q.err = err
	}
	q.busy = false
}

func (q *queue) finish() (dropped int, err error) {
	q.writing.Wait()
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.dropped, q.err
}

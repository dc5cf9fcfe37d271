package proxy

import (
	"sync"

	"github.com/kscope/kscope/fault"
)

// expected is the response to a request.
type expected struct {
	id      int32        // correlation id
	change  *change      // of its addresses, or nil
	fault   *fault.Fault // or nil
	own     bool         // the proxy responds, not the broker
	request []byte       // only if Options.Learn needs it
}

// isPlain reports whether the response can be forwarded as it arrives.
func (e *expected) isPlain() bool {
	return e.fault == nil && (e.change == nil || e.change.rewrite == nil && !e.change.lower)
}

// waiting contains the expected responses of a connection in the order of their requests.
// Without faults, only those with addresses are in it.
type waiting struct {
	mu   sync.Mutex
	list []expected
	next int // those before were taken
}

func (w *waiting) add(e expected) {
	w.mu.Lock()
	if w.next == len(w.list) {
		w.list, w.next = w.list[:0], 0
	}
	w.list = append(w.list, e)
	w.mu.Unlock()
}

func (w *waiting) length() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.list) - w.next
}

// beginsWithOwn reports whether the proxy sends the next response.
func (w *waiting) beginsWithOwn() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.next < len(w.list) && w.list[w.next].own
}

// take removes and returns the response with a correlation id. Brokers respond in order, so the
// responses before it will not arrive any more.
func (w *waiting) take(id int32) expected {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := w.next; i < len(w.list); i++ {
		if e := w.list[i]; e.id == id && !e.own {
			clear(w.list[w.next : i+1])
			w.next = i + 1
			return e
		}
	}
	return expected{}
}

// takeOwn removes and returns the next response if the proxy sends it.
func (w *waiting) takeOwn() (e expected, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.next == len(w.list) || !w.list[w.next].own {
		return e, false
	}
	e, w.list[w.next] = w.list[w.next], e
	w.next++
	return e, true
}

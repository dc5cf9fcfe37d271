package topic

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kscope/kscope/internal/node/reach"
)

const (
	leastBytes = 4 << 10 // of a response under a quota
	// longestThrottle is the least time that a reader waits for a quota without getting a record. Brokers measure rates
	// over 11 s by default, so a batch that does not fit by then never does.
	longestThrottle = time.Minute
)

// quota is what the throttles of a broker have shown. A broker drops a response that would exceed the quota, so one that
// is too large never arrives.
type quota struct {
	bytes  int           // to ask for; 0 before the first throttle
	asked  int           // in the last request
	waited time.Duration // for throttles since the last records
}

func (q *quota) limit() int { return cmp.Or(q.bytes, fetchBytes) }

// pace adapts the size of the next request to the throttle of a response, which can be 0. The connection waits for its end.
func (s *scan) pace(b *broker, throttle time.Duration) {
	q := &b.quota
	if throttle <= 0 || len(s.batches) > 0 { // brokers before 2.0 delay the response instead
		*q = quota{bytes: min(q.limit()+q.limit()/4, fetchBytes)}
		return
	}
	s.noteOnce("quota", fmt.Sprintf("broker %d throttles this client because of a quota, so reading takes longer", b.id))
	q.bytes, q.waited = max(q.asked/2, leastBytes), q.waited+max(throttle, reach.LeastPause)
	if q.waited <= max(s.Patience, longestThrottle) {
		return
	}
	err := fmt.Errorf("broker %d throttles this client for %v without a record; raise its consumer_byte_rate, or --timeout",
		b.id, q.waited.Round(time.Second))
	for _, p := range s.partitions {
		if p.leader == b.id && p.rest.Len() > 0 {
			p.err = cmp.Or(p.err, err)
		}
	}
}

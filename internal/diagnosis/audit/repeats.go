package audit

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Repeats are records that a group has received more than once, without going back behind its commit.
type Repeats struct {
	// Shared are those that a consumer got while its Rival was reading the partition too.
	Shared Damage
	Rival  *model.Client
	// Uncommitted are those that a consumer got after Restarts, because the last one had ended without committing them.
	Uncommitted Damage
	Restarts    int

	resumed int64 // the end of the last range in Uncommitted
}

// SharedFor is the time from which two consumers share a partition, and do not only hand it over.
const SharedFor = 5 * time.Second

// leastTurns is how often two consumers must fetch after each other. Fewer turns occur when a partition changes hands.
const leastTurns = 3

// takesTurn counts a Fetch that goes on with its own stream after that of another client.
func (r *Reading) takesTurn(s, next *stream) {
	if s == nil || s.reading != r {
		return
	}
	goesOn := s.position <= next.next && next.next <= s.next
	if goesOn && r.stream.isOpen() && r.Client != s.conn.client {
		next.turns, next.rival = s.turns+1, r.Client
	}
}

// commitDue is the time after its last commit from which records that a consumer gets are more than a
// Fetch that was still open when it stopped in order.
const commitDue = time.Second

// takesOver notes the records that a new stream gets again, because the last one ended without a commit.
func (r *Reading) takesOver(next *stream) {
	c := &r.Commits
	if r.stream == nil || !r.stream.conn.closed || c.Offset.V != next.next {
		return
	}
	isDue := c.Offset.Known() && r.Received.At.Sub(c.Offset.At) >= commitDue
	if isDue && next.next >= r.resumed && r.IsComplete(model.Period{From: c.Offset.At, To: r.Log.book.cluster.Now}) {
		next.again = Range{next.next, r.delivered.End()} // a group that resumes where it did before is stuck instead
	}
}

// repeat adds offsets that were delivered before.
func (r *Reading) repeat(s *stream, got Ranges, x *exchange) {
	isRival := slices.Contains(r.Commits.by[:], s.rival) && slices.Contains(r.Commits.by[:], x.client)
	if s.turns >= leastTurns && isRival {
		r.own().Shared.add(got, x.client, x.end)
		r.Rival = s.rival
		return
	}
	if again := got.Within(s.again); len(again) > 0 {
		if r.own().resumed != s.again.To {
			r.resumed, r.Restarts = s.again.To, r.Restarts+1
		}
		r.Uncommitted.add(again, x.client, x.end)
	}
}

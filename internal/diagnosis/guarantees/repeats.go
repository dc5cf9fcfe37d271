package guarantees

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Repeats are records that a group has received more than once, without going back behind its commit.
type Repeats struct {
	// Shared are the records that a consumer got while its Rival was reading the partition too.
	Shared Damage
	Rival  *model.Client
	// Uncommitted are the records that a consumer got after Restarts, or changes of the member, because the last one had not committed them.
	Uncommitted Damage
	Restarts    int
	// Revoked reports that the same member got some of them again after a rebalance, before which it could have committed.
	Revoked bool
	// Retraced are the records that a consumer got again before it had committed them. Retreats is the number of
	// commits to which it has gone back by itself.
	Retraced Damage
	Retreats int
	// Echoed are the records with the key and value of a record that it has got from the topic EchoOf.
	Echoed Damage
	EchoOf *Topic

	resumed     int64 // the end of the last range in Uncommitted
	isRestarted bool  // and no record has been repeated since
	retraced    int64 // the end of the last range in Retraced
	retreated   int64 // the commit of the last one of Retreats
	// doubled are the offsets that were repeated since a consumer began beside another one, until it is clear that they share the partition.
	doubled Ranges
}

// SharedFor is the time from which two consumers share a partition, and do not only hand it over.
const SharedFor = 5 * time.Second

// leastTurns is how often two consumers must fetch after each other. Fewer turns occur when a partition changes hands.
const leastTurns = 3

// takesTurn counts a Fetch that goes on with its own stream after that of another client.
func (r *Reading) takesTurn(s, next *stream) {
	if s == nil && r.IsAttached() && r.Client != next.conn.client {
		next.rival, r.own().doubled = r.Client, nil
	}
	if s == nil || s.reading != r {
		return
	}
	goesOn := s.position <= next.next && next.next <= s.next
	if goesOn && r.stream.isOpen() && r.Client != s.conn.client {
		next.turns, next.rival = s.turns+1, r.Client
		if s.again.Len()+r.stream.again.Len() > 0 { // the former consumer has not noticed yet that it was replaced
			next.again = Range{r.resumed, r.delivered.End()}
		}
	}
}

// commitDue is the time after its last commit from which records that a consumer gets are more than a
// Fetch that was still open when it stopped in order.
const commitDue = time.Second

// takesOver notes the records that a new stream gets again, because the last one ended or lost the partition without a commit.
func (r *Reading) takesOver(s, next *stream) {
	c := &r.Commits
	hasAsked := c.asked.V == next.conn.client && (s == nil || c.asked.At.After(s.at))
	isReset := c.Offset.V < 0 && hasAsked && !r.IsConnected()
	if r.stream == nil || c.Offset.V != next.next && !isReset {
		return
	}
	hasRejoined := r.hasLostMembership() || r.hasRebalanced()
	isHandover := hasAsked && (r.Client != next.conn.client || hasRejoined)
	if r.IsConnected() && !isHandover {
		r.retreats(s, next.next)
		return // it has gone back by itself, or two consumers take turns
	}
	isDue := r.Received.At.Sub(c.Offset.At) >= commitDue || hasAsked && r.hasLostMembership()
	if c.Offset.Known() && isDue && r.IsComplete(model.Period{From: c.Offset.At, To: r.Log.book.cluster.Now}) {
		next.again = Range{max(next.next, r.resumed), r.delivered.End()} // each record counts once
		r.own().isRestarted = true
		isSame := r.IsConnected() && r.Client == next.conn.client
		r.Revoked = r.Revoked || isSame && !r.hasLostMembership()
	}
}

// retreats notes that a consumer goes back from a stream to its commit. One that pauses also drops what it has fetched ahead,
// but it stops fetching first, or has committed after it got these records.
func (r *Reading) retreats(s *stream, offset int64) {
	if r.Commits.transacts {
		return // it must go back after an abort
	}
	now := r.Log.book.cluster.Now
	_, first := r.Log.Around(offset)
	if s != r.stream || !s.isOpen() || first == nil {
		return
	}
	isFetching := now.Sub(r.Fetched()) < 2*commitDue && r.Position.V >= r.Log.visible.last
	if !isFetching || first.known < r.Commits.Offset.At.UnixNano() {
		return
	}
	if r.hasRebalanced() || !r.IsComplete(model.Period{From: r.Commits.Offset.At, To: now}) {
		return
	}
	if r.Retreats == 0 || offset != r.retreated {
		r.own().Retreats++
		r.retreated = offset
	}
}

// hasLostMembership reports whether the consumer has dropped out of its group since the last commit, and had no chance for another.
func (r *Reading) hasLostMembership() bool {
	if r.Group == nil {
		return false
	}
	m := r.Group.Former.Last()
	if m == nil || m.Client != r.Client {
		return false
	}
	wasRemoved := m.Left.How == model.Expired || m.Remover != nil
	wasLate := m.Left.Refused || m.Left.NamesPoll()
	return (wasRemoved || wasLate) && m.Left.At.After(r.Commits.Offset.At)
}

// repeat adds offsets that were delivered before.
func (r *Reading) repeat(s *stream, got Ranges, x *exchange) {
	isRival := slices.Contains(r.Commits.by[:], s.rival) && slices.Contains(r.Commits.by[:], x.client)
	if s.turns >= leastTurns && isRival {
		r.own().Shared.add(slices.Concat(r.doubled, got), x.client, x.end)
		r.Uncommitted.remove(r.doubled)
		r.Rival, r.doubled = s.rival, nil
		return
	}
	if s.rival != nil {
		for _, offsets := range got {
			r.own().doubled.extend(offsets)
		}
	}
	if again := got.Within(Range{max(r.done, r.retraced, s.again.To), beyond}); len(again) > 0 && s.rival == nil {
		r.own().Retraced.add(again, x.client, x.end)
		r.retraced = again.End()
	}
	if again := got.Within(s.again); len(again) > 0 {
		if r.own().isRestarted {
			r.Restarts++
		}
		r.resumed, r.isRestarted = max(r.resumed, again.End()), false
		r.Uncommitted.add(again, x.client, x.end)
	}
}

// RereadUncommitted returns the number of records after those in Reread that it has also got again.
func (r *Reading) RereadUncommitted() int64 { return r.beyondCommit.without(r.rereads).Len() }

package guarantees

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Reading is the account of a group, or of a consumer without a known group, for a log.
type Reading struct {
	entry
	Log    *Log
	Group  *model.Group  // nil for a single consumer
	Client *model.Client // that fetched last; nil if none has

	Position      model.Value[int64] // of the last Fetch
	Received      model.Seen         // the last response with records
	FirstReceived model.Seen
	Delivered     int64 // records, once each
	Again         int64 // further deliveries of these
	Distinct      int64 // contents that were compared for Echoed
	*Troubles
	Commits Commits
	Began   model.Value[int64] // the first Position
	// IsNew reports that its group had no committed offset when it began.
	IsNew bool
	// WasPrompt reports that it has got a record promptly; see Late.
	WasPrompt bool
	// Returned reports that an earlier Reading can have been evicted, so that Began is not the beginning.
	Returned bool

	heir       *Reading // see inherit
	stream     *stream  // the last one
	delivered  Ranges
	frontier   int64 // the offsets below it were delivered, are in skips, or cannot be judged
	anchored   bool  // frontier is known
	unbroken   int64 // the offset since which the consumer has not jumped
	begun      Range // the last batch of which it got only the beginning
	lastRecord int64 // the offset after the last record that it got, which is no marker
	done       int64 // the highest offset that the group has committed for records that it had got
	rewound    Reason
	skips      []skip
	skipped    *[reasons]Damage // of the skips that were settled; nil if there are none
	listed     [2]listing
	outOfRange bool
	epoch      int32 // of the leader that wrote its last batch

	uncommitted bool // it does not wait for transactions
}

// Troubles is the part of a Reading that most do not need. These share one value, until own gives them theirs.
type Troubles struct {
	Repeats
	// Reread are records that were delivered after they had been committed, and Rewound is the reason.
	Reread  Damage
	Rewound Reason
	// MayBeNew reports that only a commit beyond the end of the log covers them.
	MayBeNew bool
	Lookups  Lookups
	Future   model.Value[time.Time] // the last future time that it has looked up
	Aborted  Damage                 // delivered, although their transaction was aborted
	Late     Late
	// Unfinished are the records before its skips that a consumer had got, but not committed.
	Unfinished int64
	// Compacted are acknowledged records that the log no longer had when the consumer got there.
	Compacted Damage
	// Starved are the last responses in a row with only the beginning of a batch, and Interrupted those
	// during which the connection ended. GaveUp reports that the consumer closed the last one.
	Starved, Interrupted model.Evidence
	GaveUp               bool
	// Rejected is the number of the interrupted ones that it gave up within AtOnce, and RejectedSize the size of the last of them.
	Rejected     int64
	RejectedSize int
	// Visit is the last time in which another consumer committed, before the former one went on.
	Visit                  Visit
	unfinishedTo           int64   // the end of those in Unfinished
	undoneTo               int64   // the offset in undone
	undone                 *undone // nil unless the last transaction with its offsets was aborted
	discarded              Damage
	rereads, beyondCommit  Ranges
	open                   map[int64]Ranges
	transactional, counted Ranges // delivered, and those of them in Aborted
}

// Lookups are the ListOffsets of a consumer that led to an offset which it had read or committed.
type Lookups struct {
	Count        int64
	Offset, Time int64 // of the last one; Time is negative for the earliest offset
}

func (r *Reading) own() *Troubles {
	if b := r.Log.book; r.Troubles == &b.noTroubles {
		r.Troubles = &Troubles{}
		b.budget.Charge(bounded.SizeOf[Troubles]())
	}
	return r.Troubles
}

// Reason is how a consumer got to a position that does not follow its last one.
type Reason int

// The reasons.
const (
	Sought      Reason = iota + 1 // it went to an offset of its own choice
	ToStart                       // it looked up the beginning of the log
	ToEnd                         // it looked up the end
	OutOfRange                    // the broker did not have its offset
	OwnCommit                     // a member committed the offset
	SetByTool                     // a client that does not read the partition committed it
	CommitLost                    // the group had no committed offset, although it had read the partition
	Truncated                     // the log lost its end, and other records got these offsets
	Replaced                      // the topic was created again
	Deleted                       // the records had been deleted
	Overstepped                   // it went on after a batch of which it had got only the beginning
	reasons
)

// skip is a range of offsets that a consumer has passed. It can still get them later.
type skip struct {
	Range
	reason Reason
	client *model.Client
	seen   model.Seen
	since  time.Time     // the last sign of a consumer before it
	before *model.Client // that consumer
}

// Reader is a group, or a consumer without a known group.
type Reader struct {
	Group  *model.Group
	Single *model.Client // nil for a group
}

// Reader returns whose account the reading is.
func (r *Reading) Reader() Reader { return keyOf(r.Log, r.Group, r.Client).Reader }

type readingKey struct {
	Reader
	log *Log
}

func keyOf(l *Log, g *model.Group, c *model.Client) readingKey {
	if g != nil {
		c = nil
	}
	return readingKey{Reader{g, c}, l}
}

// maxReadings is the number of readings of a log that learn of its truncation.
const maxReadings = 256

func (b *Book) reading(l *Log, g *model.Group, c *model.Client) *Reading {
	r, added := b.readings.At(keyOf(l, g, c), 0)
	if added {
		r.Log, r.Group, r.Troubles = l, g, &b.noTroubles
		if len(l.readings) == maxReadings {
			l.readings[0].anchored = false
			l.readings = slices.Delete(l.readings, 0, 1)
		}
		l.readings = append(l.readings, r)
	}
	return r
}

// absorb takes over what consumers have read before the traffic showed that another log is this one.
func (l *Log) absorb(former *Log) {
	for _, old := range slices.Clone(former.readings) {
		if old.stream == nil {
			continue
		}
		r := l.book.reading(l, old.Group, old.Client)
		if r.Position.Known() {
			continue
		}
		r.inherit(old)
		if !r.Commits.Offset.Known() {
			r.Commits, r.done = old.Commits, old.done
		}
		if streams := r.stream.conn.streams; streams[former] == r.stream {
			streams[l] = r.stream
			delete(streams, former)
		}
	}
}

// inherit takes over what a consumer has read before the traffic showed its group.
func (r *Reading) inherit(old *Reading) {
	r.Client, r.Position, r.Delivered, r.Received, r.stream = old.Client, old.Position, old.Delivered, old.Received, old.stream
	r.delivered, r.skips, r.skipped, r.Troubles = old.delivered, old.skips, old.skipped, old.Troubles
	r.frontier, r.anchored = max(r.frontier, old.frontier), old.anchored
	r.unbroken, r.lastRecord, r.uncommitted, r.outOfRange = old.unbroken, old.lastRecord, old.uncommitted, old.outOfRange
	r.Began, r.WasPrompt, r.epoch, r.begun = old.Began, old.WasPrompt, old.epoch, old.begun
	r.FirstReceived, r.Commits.cut, r.Commits.moved = old.FirstReceived, old.Commits.cut, old.Commits.moved
	if r.stream != nil {
		r.stream.reading = r
	}
	old.heir, r.Returned = r, old.Returned
	old.Log.readings = slices.DeleteFunc(old.Log.readings, func(o *Reading) bool { return o == old })
	r.Log.book.readings.Remove(old)
}

// advance sets the position of a stream.
func (r *Reading) advance(s *stream, offset int64, x *exchange) {
	r.Log.book.budget.Use(&r.entry)
	if wasLeftOut := s.full < max(s.conn.full-1, 0); wasLeftOut || offset != s.position {
		s.beginWait(x)
	}
	s.position, s.at, s.left, s.full = offset, x.At, s.left && offset == s.position, s.conn.full
	r.stream, r.Client, r.Position = s, x.client, model.Value[int64]{V: offset, Seen: x.start()}
}

// move adds a position that does not follow the last one of its stream, which is nil if there was none.
func (r *Reading) move(s *stream, offset int64, x *exchange) {
	reason := r.reasonFor(s, x.client, offset)
	r.listed, r.unbroken = [2]listing{}, offset
	r.outOfRange = r.outOfRange && x.At.Before(r.Position.At) // the last Fetch of a process can end after those of its successor
	r.Commits.moved = r.Commits.moved || offset != r.Commits.Offset.V
	if !r.Position.Known() {
		r.Began, r.IsNew = model.Value[int64]{V: offset, Seen: x.start()}, r.Commits.Offset.V < 0
		r.Returned = r.Log.book.returnsToRead(x.client, r.Log)
	}
	isAssigned := s == nil || r.hasRebalanced()
	if c := r.Commits.Offset; reason == ToEnd && isAssigned && x.At.Sub(c.At) < commitDue {
		left := r.delivered.Within(Range{c.V, offset})
		r.own().discarded.add(left, x.client, x.start())
		r.Log.Topic.discarded += left.Len()
	}
	switch {
	case !r.anchored:
		r.frontier, r.anchored = offset, true
	case offset > r.frontier:
		if reason != 0 {
			r.pass(offset, reason, x.client, x.start())
		}
		r.frontier = offset
	case offset < r.done:
		r.rewound = reason
	}
}

// hasRebalanced reports whether the group has begun a generation since the last commit.
func (r *Reading) hasRebalanced() bool {
	return r.Group != nil && len(r.Group.Rebalances) > 0 && r.Group.Rebalances.Last().Generation > r.Commits.generation
}

// reasonFor returns how a consumer has got to an offset. It is 0 if it can have got there by reading, in
// traffic that the capture lacks.
func (r *Reading) reasonFor(s *stream, client *model.Client, offset int64) Reason {
	c := &r.Commits
	i := slices.IndexFunc(r.listed[:], func(l listing) bool { return l.reason != 0 && l.offset == offset })
	goesOn := s != nil && s.next == offset
	isPresent := s != nil && s == r.stream && !s.left
	switch {
	case r.outOfRange:
		return OutOfRange
	case goesOn && offset < c.Offset.V:
		return 0 // it goes on where it was, and has not noticed that another member has the partition
	case offset == c.Offset.V:
		return c.setBy
	case s == nil && c.Offset.V < 0 && c.asked.At.Before(r.Position.At):
		return 0 // a new process would have asked for the offset, so it can have another group at another coordinator
	case i >= 0 && c.Offset.V < 0:
		return CommitLost
	case i >= 0:
		return r.listed[i].reason
	case isPresent && r.oversteps(offset):
		return Overstepped
	case r.Group == nil: // several processes can have its client id
		return 0
	case isPresent && !s.unserved:
		return Sought
	case c.asked.V != client || c.asked.At.Before(c.Offset.At):
		return 0 // it does not know the committed offset
	case c.asked.At.After(r.Position.At) && offset < c.Offset.V: // no other member has moved it back
		return Sought
	}
	return 0
}

// maxSkips is the number of skips that a reading keeps before it settles the oldest one.
const maxSkips = 32

// pass adds the offsets from the frontier to an offset as skipped.
func (r *Reading) pass(to int64, reason Reason, client *model.Client, s model.Seen) {
	since := s.At
	if r.Position.Known() {
		since = r.Position.At
	}
	gone := min(max(r.Log.start, r.frontier), to)
	if reason == SetByTool || reason == OwnCommit {
		gone = r.frontier
	}
	if r.Commits.All > 0 && reason != OwnCommit {
		r.own().Unfinished += r.delivered.Within(Range{max(r.done, r.unfinishedTo), r.frontier}).Len()
		r.unfinishedTo = r.frontier
	}
	r.addSkip(skip{Range{r.frontier, gone}, Deleted, client, s, since, r.Client})
	r.addSkip(skip{Range{gone, to}, reason, client, s, since, r.Client})
}

func (r *Reading) addSkip(s skip) {
	if s.Len() == 0 {
		return
	}
	r.skips = slices.DeleteFunc(r.skips, func(s skip) bool { return len(Ranges{s.Range}.without(r.delivered)) == 0 })
	if len(r.skips) == maxSkips {
		r.makeRoom()
	}
	r.skips = append(r.skips, s)
}

// makeRoom settles the oldest skip. One that the consumer has not reached yet takes in the next one instead, if they are alike.
func (r *Reading) makeRoom() {
	first, next := &r.skips[0], &r.skips[1]
	if first.To > r.Position.V && first.To == next.From && first.reason == next.reason {
		first.To = next.To
		r.skips = slices.Delete(r.skips, 1, 2)
		return
	}
	r.settle(first, r.settled())
	r.skips = slices.Delete(r.skips, 0, 1)
}

// trim settles the oldest skips if the consumer has jumped so often that its ranges must be forgotten.
func (r *Reading) trim() {
	if len(r.delivered) <= maxRanges {
		return
	}
	kept := r.delivered[maxRanges/2].From
	for len(r.skips) > 0 && r.skips[0].From < kept {
		r.settle(&r.skips[0], r.settled())
		r.skips = r.skips[1:]
	}
	r.delivered = slices.Delete(r.delivered, 0, maxRanges/2)
}

// Skipped returns the records that the consumer has passed without getting them, by the reason. In a
// log with transactions, those that were not acknowledged in the traffic can include markers.
func (r *Reading) Skipped() (all [reasons]Damage) {
	if r.skipped != nil {
		for reason, d := range r.skipped {
			all[reason] = d.clone()
		}
	}
	for i := range r.skips {
		r.settle(&r.skips[i], &all)
	}
	return all
}

// LeastDiscarded is more records of a topic than a consumer processes between its last commit and its end.
const LeastDiscarded = 10

// Discarded returns the records that a consumer has got but left out of its last commit, and that the next one has jumped over.
func (r *Reading) Discarded() Damage {
	if r.Log.Topic.discarded < LeastDiscarded || !r.IsComplete(model.Period{From: r.discarded.First, To: r.discarded.Last}) {
		return Damage{} // the capture can lack the Fetch at its commit
	}
	return r.discarded
}

func (r *Reading) settled() *[reasons]Damage {
	if r.skipped == nil {
		r.skipped = new([reasons]Damage)
	}
	return r.skipped
}

// settle adds the records of a skip that are certainly missing.
func (r *Reading) settle(s *skip, to *[reasons]Damage) {
	l, passed := r.Log, s.Range
	if s.reason != SetByTool {
		passed.To = min(passed.To, r.Position.V)
	} else if !r.WasMoved() { // otherwise the group will begin there
		return
	}
	asksOn := r.IsAttached() && r.Fetched().After(s.seen.At)
	if s.reason == Replaced && !asksOn && !r.Received.At.After(s.seen.At) {
		return // it has not used its position in the new log
	}
	isBeyond := r.Position.V > l.end() && (s.reason == Truncated || s.reason == Replaced)
	during := model.Period{From: s.since, To: model.Later(s.seen.At, r.Position.At)}
	if isBeyond || !l.book.sawAll(s.before, during) || !r.IsComplete(during) {
		return
	}
	if s.reason == OwnCommit && l.book.lossy.near(during) {
		return // the capture can lack the whole connection that has read them
	}
	if r.outOfRange && r.Position.V > l.end() { // the broker does not have that many
		passed.To = min(passed.To, l.end())
	} else if l.end() > 0 {
		passed.To = min(passed.To, max(l.end(), r.Position.V))
	}
	missing := Ranges{passed}.without(r.delivered).without(l.aborted)
	for _, other := range l.readings {
		// A capture that begins late shows its group only after a restart, and one client id can be in two groups.
		if other.Client == r.Client && (r.Group == nil || s.reason == OwnCommit) {
			missing = missing.without(other.delivered)
		}
	}
	if l.Transactional && len(l.acked) > 0 && l.acked[0].From <= passed.From {
		missing = missing.both(l.stored)
	}
	// A single offset can be a marker, or a gap that compaction has left.
	if missing.Len() > 1 || s.reason == Overstepped || len(missing.both(l.stored)) > 0 {
		to[s.reason].add(missing, s.client, s.seen)
	}
}

// cut adds that the log ends at an offset, after which other records follow.
func (r *Reading) cut(offset int64, s model.Seen, reason Reason) {
	for i := range r.skips {
		r.settle(&r.skips[i], r.settled())
	}
	r.own()
	old := r.frontier
	gone := Ranges{{offset, beyond}}
	r.begun, r.beyondCommit = Range{}, r.beyondCommit.without(gone)
	r.skips, r.delivered, r.rereads = nil, r.delivered.without(gone), r.rereads.without(gone)
	r.transactional, r.counted, r.open = r.transactional.without(gone), r.counted.without(gone), nil
	r.done, r.lastRecord, r.Commits.cut = min(r.done, offset), 0, true
	if r.Position.V > offset {
		r.addSkip(skip{Range{offset, old}, reason, r.Client, s, s.At, r.Client})
	} else {
		r.frontier = min(old, offset)
	}
}

// reread adds committed records that were delivered again.
func (r *Reading) reread(got Range, x *exchange) {
	if !r.IsComplete(model.Period{From: r.Log.book.cluster.Start, To: x.end.At}) && r.rewound != OutOfRange {
		return // it can be the first Fetch of another group with the same client id
	}
	again := Ranges{got}.without(r.own().rereads)
	r.rereads.extend(got)
	r.Reread.add(again, x.client, x.end)
	r.Rewound = r.rewound
}

// Fetched returns the last time at which the consumer is known to have asked for the partition.
func (r *Reading) Fetched() time.Time {
	if s := r.stream; s != nil && !s.left && s.full == s.conn.full {
		return model.Later(s.at, s.conn.lastFetch)
	}
	return r.Position.At
}

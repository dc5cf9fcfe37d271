package consumerlag

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// Track is the progress of a flow in one partition.
type Track struct {
	// Reader identifies the consumer of the partition. One consumer works off its partitions in turn. Nil stands for
	// an unknown one, which can be any.
	Reader any
	// Members has the stays of the members, for the episodes. It may be nil.
	Members episode.Members
	// Outages has the times in which the partition or the coordinator did not work. It may be nil.
	Outages Outages

	flow  *Flow
	log   *Curve // the ends that were seen
	dated Curve  // the arrivals according to timestamps; only used for offsets from before log

	offset    int64
	isSeated  bool           // the track has an offset
	hasMoved  bool           // so moved is the time of a commit, and not of the first sight
	moved     int64          // when the track got the offset
	since     episode.Moment // the same with its bounds
	origin    episode.Origin // of the offset
	climb     *episode.Climb
	blur      time.Duration // the time by which the last move can have been earlier than moved
	unseen    time.Duration // the time without points before the last move
	unread    int64         // the offsets before unread are not records, or were read
	seated    mark          // the first offset
	confirmed int64         // when the offset was last seen
	spacing   time.Duration // the time between the track's last two points
	next      nextRecord
	// leftover is the end at the last prompt commit. The few offsets up to it are probably markers, which do not wait.
	leftover int64
	// hasRecord reports that a point had the timestamp of a record after the offset.
	hasRecord bool
	isDeleted bool // the log starts after the offset
	// followsUnread reports that the reader has no offset, and can have been meant to read records before that of the track.
	followsUnread bool
	// excused is the time since the last move in which the reader could not make progress, and excusedUntil its end.
	excused      time.Duration
	excusedUntil int64
	missedTurns  float64 // how often the track's reader has gone through its partitions since the last move
	flowPause    flowPause
	// beforeMove is since when the reader had stood still when a tool set the offset. It is 0 if the reader has moved since.
	beforeMove int64

	lateness          // the lateness at the last commit for which it is known
	isBehind     bool // the last commit has left a backlog
	wasLate      bool // the last commit has passed records that had waited unusually long
	isQueued     bool // the track's reader is working off other partitions first
	isPassedOver bool // the reader has had time for this partition, but has read other partitions
	isFresh      bool // the track has moved since the last sample
	isGone       bool
}

// Outages are the outages of all that a track depends on. They can become known after their time.
type Outages interface {
	// Excuses returns their times, with the times that clients need to return.
	Excuses() episode.Excuses
}

// mark is an offset at a time.
type mark struct{ at, offset int64 }

// nextRecord keeps the arrival of the first unread record, which thinning would blur during a long stop.
type nextRecord struct {
	offset int64
	arrival
}

// Point is an offset of a reader at a time.
type Point struct {
	At     time.Time
	Offset int64
	// IsExact reports that At is the time of the commit. Otherwise the commit was at any time since the last point.
	IsExact bool
	// Origin is the program that has committed the offset. Only the commit of a consumer shows work of the reader.
	Origin episode.Origin
	// IsLate, GaveUp, Finished and Deletion have the same meaning as in episode.Commit.
	IsLate   bool
	GaveUp   time.Time
	Finished episode.Count
	Deletion episode.Deletion

	// Unread is an offset before which no record waits, or 0. Markers and aborted records do not wait.
	Unread int64
	// Written is the timestamp of the first unread record, or zero.
	Written time.Time
	// IsRecord reports that Written is known to be the timestamp of a record, and not of a marker.
	IsRecord bool
	// IsPresumed reports that Written is only the time from which the reader is taken to owe that record.
	IsPresumed bool
	// IsRepeat reports that the first point of a history can repeat an older offset.
	IsRepeat bool
	// Since is a time from which the reader is known to have been at its first offset, or zero.
	Since time.Time
	// Start is the first offset of the log.
	Start int64
	// IsOrigin reports that the reader has no offset, and that Offset is the first record which it was meant to read.
	IsOrigin bool
	// HasPassedDeleted reports that a commit of a history has passed records that are deleted by now, and that presumably have waited.
	HasPassedDeleted bool
}

// Add adds a point. The next call of Flow.Settle completes it.
func (t *Track) Add(p Point) {
	at, lastSeen := p.At.UnixNano(), t.confirmed
	t.date(p)
	if p.IsExact {
		t.confirmed = at
	}
	switch {
	case !t.isSeated:
		t.seat(p)
	case p.Offset != t.offset:
		t.change(p)
	}
	if lastSeen != 0 && at > lastSeen {
		t.spacing = time.Duration(at - lastSeen)
	}
	t.confirmed, t.unread = max(t.confirmed, at), max(t.unread, t.offset, p.Unread)
	t.hasRecord, t.isDeleted = p.IsRecord, p.Start > t.unread
	t.followsUnread = p.IsOrigin && (p.Offset > 0 || p.IsPresumed)
	t.keepNext(p, lastSeen)
}

// WasMoved reports whether the present offset is not known to be from a consumer.
func (t *Track) WasMoved() bool { return t.origin != episode.ByConsumer }

// WasCommitted reports whether a consumer is known to have committed the present offset at the first time of Stood. Otherwise that can
// be the time of the first poll, or of a move.
func (t *Track) WasCommitted() bool { return t.hasMoved && !t.WasMoved() }

// Stood returns when the track came to its offset, and when it was last seen there.
func (t *Track) Stood() (from, to time.Time) { return time.Unix(0, t.moved), time.Unix(0, t.confirmed) }

// change adds a point with another offset.
func (t *Track) change(p Point) {
	t.noteEpisodes(p)
	t.since, t.origin = t.momentOf(p), p.Origin
	switch {
	case p.Origin != episode.ByConsumer:
		t.set(p)
	case p.Offset > t.offset:
		t.advance(p)
	default:
		t.rewind(p)
	}
}

// Withdraw ends the present offset at a time, because it was deleted.
func (t *Track) Withdraw(at time.Time) {
	if t.isSeated {
		t.confirmed = at.UnixNano()
		t.noteEpisodes(Point{At: at, Offset: episode.NoOffset, IsExact: true})
	}
	t.Reseat()
}

// keepNext keeps the arrival of the first unread record.
func (t *Track) keepNext(p Point, lastSeen int64) {
	written, seen := p.Written.UnixNano(), t.log.arrival(t.unread)
	isOnlyEvidence := p.IsRecord && !p.IsPresumed && !seen.isKnown && written <= seen.latest
	if isOnlyEvidence && !t.followsNewer(t.unread, written) { // lookups and histories only estimate that timestamp
		t.next = nextRecord{t.unread, arrival{written, written, written, t.unread, true}}
		return
	}
	a := t.arrival(t.unread)
	if !a.isKnown || a.latest == never {
		return
	}
	// A timestamp is more exact than the round that has found its record, unless it is the time of an earlier event.
	isPossible := written > min(lastSeen, a.earliest) && written < a.latest
	if !p.Written.IsZero() && isPossible {
		a.earliest, a.likely, a.latest = written, written, written
	}
	t.next = nextRecord{t.unread, a}
}

// seat sets the first offset.
func (t *Track) seat(p Point) {
	t.moveTo(p)
	t.isSeated, t.hasMoved, t.seated = true, p.IsExact, mark{t.moved, t.offset}
	if t.flow.first == 0 || t.moved < t.flow.first {
		t.flow.first = t.moved
	}
	end, _, ok := t.end(t.moved)
	counted := end // the offset from which the samples have its lag
	if i := slices.IndexFunc(t.flow.tracks, func(o *Track) bool { return o != t && o.log == t.log }); i >= 0 {
		before := t.flow.tracks[i] // the track of the partition before its first commit
		before.Remove()
		counted, ok = before.offset, before.isSeated
	}
	if !ok {
		counted = t.offset
	}
	t.flow.excursion.include(counted - t.offset)
	// Before the first record, no commit shows how prompt the reader is.
	hasRecords := end > Markers || end > 0 && p.Offset > 0
	if p.IsExact && hasRecords {
		t.measure(t.offset, p, 0)
	}
	switch {
	case !p.Since.IsZero():
		t.moved, t.since = p.Since.UnixNano(), episode.NotAfter(p.Since)
	case p.IsRepeat:
		t.since = episode.NotAfter(p.At)
	case p.IsExact:
		t.since = episode.At(p.At)
	default:
		t.since = episode.SeenAt(p.At)
	}
}

// set adds an offset from a tool. It ends no pause that could become a habit, and nothing was read.
func (t *Track) set(p Point) {
	f, before := t.flow, t.offset
	since := min(max(cmp.Or(t.beforeMove, t.moved), t.arrival(t.unread).latest), p.At.UnixNano())
	if p.Offset < before {
		t.rewind(p)
	} else {
		pause := t.stoodWith(t.unread)
		t.moveTo(p)
		if t.measure(before, p, pause) {
			f.next.pause = max(f.next.pause, pause) // the pause explains the backlog that is left
		}
	}
	f.next.isCut = true
	t.beforeMove = since
}

// rewind adds a commit that has moved the offset back. The backlog of a replay is no decline, so it begins a new excursion.
func (t *Track) rewind(p Point) {
	former := t.delay
	t.moveTo(p)
	t.unread = 0
	isMove := p.Origin != episode.ByConsumer
	if t.measure(t.offset, p, 0) && (isMove || t.delay > former+Strict) {
		t.flow.excursion = excursion{}
		t.flow.next.isCut = true
	}
}

func (t *Track) moveTo(p Point) {
	t.offset, t.moved, t.hasMoved, t.excused = p.Offset, p.At.UnixNano(), true, 0
	t.leftover, t.hasRecord, t.isPassedOver, t.missedTurns, t.flowPause = 0, false, false, 0, flowPause{}
	t.beforeMove = 0
}

// Reseat forgets the offset, so that the next point is no progress.
func (t *Track) Reseat() {
	*t = Track{Reader: t.Reader, Members: t.Members, Outages: t.Outages, flow: t.flow, log: t.log}
}

// Remove takes the track out of its flow.
func (t *Track) Remove() { t.isGone = true }

// recall gives a track the past that a replay of its partition has.
func (t *Track) recall(old *Track) {
	own := *t
	// The history is read after the offsets of its round, so it can have later commits.
	if old.offset >= t.offset {
		*t = *old
		t.Reader, t.Members, t.Outages = own.Reader, own.Members, own.Outages
		t.flow, t.log, t.confirmed = own.flow, own.log, max(own.confirmed, old.confirmed)
		t.unread, t.hasRecord = max(t.unread, own.unread), own.hasRecord && own.offset == old.offset
		t.isDeleted = own.isDeleted && own.offset == old.offset
		t.excuse(span{own.excusedUntil - int64(own.excused), own.excusedUntil})
	}
	t.dated = old.dated
	t.dropRead()
	if own.next.isKnown && own.next.offset == t.unread && !t.followsNewer(t.unread, own.next.latest) {
		t.next = own.next
	}
}

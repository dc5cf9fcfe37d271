package guarantees

import (
	"net/netip"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// watermark is the high watermark in the responses to consumers.
type watermark struct {
	highest       int64
	last          int64
	since         model.Seen // the first response with last
	asked         time.Time  // when the request of the last response was sent
	fell          model.Seen // the first response below highest; unknown if last is not
	conn          *conn      // of the last response
	session       int        // of conn
	before, stood int64      // the one before last, and when it was last known, in milliseconds since 1970
}

// watched returns the watermark for changing it. Logs that no consumer has asked for share an empty one.
func (l *Log) watched() *watermark {
	if l.visible == &l.book.noWatermark {
		l.visible = &watermark{}
	}
	return l.visible
}

func (w *watermark) observe(end int64, x *exchange) {
	if !isOffset(end) || x.At.Before(w.since.At) && end < w.last {
		return // responses to different consumers overtake each other
	}
	if end != w.last || !w.since.Known() {
		w.before, w.stood = w.last, w.until().UnixMilli()
		w.last, w.since = end, x.end
	}
	w.asked, w.conn, w.session = x.At, x.conn, x.conn.session
	if end >= w.highest {
		w.highest, w.fell = end, model.Seen{}
	} else if !w.fell.Known() {
		w.fell = x.end
	}
}

// hid reports whether consumers could not get an offset less than LateAfter before a time.
func (w *watermark) hid(offset int64, now time.Time) bool {
	return offset >= w.before && now.UnixMilli()-w.stood < LateAfter.Milliseconds()
}

// until returns the last time at which the watermark is known. A fetch session leaves out what has not changed.
func (w *watermark) until() time.Time {
	if w.conn != nil && w.conn.session == w.session {
		return model.Later(w.asked, w.conn.lastServed)
	}
	return w.asked
}

// settling is the time in which a new leader or a follower reaches the high watermark of the last leader.
const settling = 5 * time.Second

// AllLost returns Lost together with the records that were visible, and have not been for some time.
func (l *Log) AllLost() Loss {
	w := l.visible
	if l.generation != l.Topic.generation && l.restart.at.After(l.Topic.sameUntil) {
		return l.restart.lost // see renew
	}
	if l.generation != l.Topic.generation || !w.fell.Known() || w.until().Sub(w.fell.At) < settling {
		return l.Lost
	}
	if l.isHeldBack() {
		return l.Lost
	}
	gone := Range{w.last, w.highest}
	for _, b := range l.batches[l.find(w.highest):] { // no consumer has seen these, but a log has no holes
		if b.known < w.fell.At.UnixNano() {
			gone.To = b.To
		}
	}
	return l.withLoss(gone, w.fell)
}

// isHeldBack reports whether a new leader may only keep the high watermark that it had as a follower, which is one Fetch
// behind. It does not raise that while too few replicas are in sync.
func (l *Log) isHeldBack() bool {
	_, last := l.Around(l.visible.highest - 1)
	lacksReplicas := func(a *attempt) bool { return a.error == "NOT_ENOUGH_REPLICAS" }
	isAccepted := func(r *Reading) bool { // a leader refuses a position beyond the end of its log
		return r.Position.V >= l.visible.highest && !r.outOfRange && r.Fetched().After(l.visible.fell.At)
	}
	isIntact := slices.ContainsFunc(l.writes.open, lacksReplicas) || slices.ContainsFunc(l.readings, isAccepted)
	return last != nil && last.From <= l.visible.last && isIntact
}

// Invisible returns the acknowledged records above a high watermark that has not moved for at least some time
// after the first of them was acknowledged. First and Last are the limits of that time.
func (l *Log) Invisible(least time.Duration) (d Damage) {
	w := l.visible
	_, b := l.Around(w.highest)
	if w.last != w.highest || b == nil || b.Writer == nil {
		return d
	}
	from := model.Later(time.Unix(0, b.known).In(w.asked.Location()), w.since.At)
	if w.until().Sub(from) >= least && l.book.sawAll(w.conn.client, model.Period{From: from, To: w.until()}) {
		d.add(l.acked.Within(Range{w.highest, beyond}), b.Writer, model.Seen{At: from, Exchange: int(b.exchange)})
		d.Add(model.Seen{At: w.until()}, 0)
	}
	return d
}

// IsVisible reports whether a consumer has got a high watermark.
func (l *Log) IsVisible() bool { return l.visible.conn != nil }

// ReadAt returns the address from which consumers get it. IsVisible must be true.
func (l *Log) ReadAt() netip.AddrPort { return l.visible.conn.broker }

// IsAcknowledged reports whether a producer has got an offset in the log.
func (l *Log) IsAcknowledged() bool { return l.writes.last.conn != nil }

// Unseen returns the records that were acknowledged with acks=1 from an offset on, if no message shows that consumers can get
// the first of them. A fetch session that began before the capture hides a high watermark for as long as that stands.
func (l *Log) Unseen(offset int64) (d Damage) {
	if l.visible.since.Known() || l.visible.highest > offset || len(l.batches) == 0 {
		return d
	}
	isReplicated := func(b Batch) bool { return b.acks != 1 }
	if slices.ContainsFunc(l.batches, isReplicated) || l.replicated > offset {
		return d
	}
	d.add(l.acked.Within(Range{offset, beyond}), l.writes.last.client, model.Seen{At: l.Writes.First, Exchange: l.Writes.Exchanges[0]})
	d.Add(model.Seen{At: l.Writes.Last}, 0)
	return d
}

// WrittenAt returns the address to which producers write. IsAcknowledged must be true.
func (l *Log) WrittenAt() netip.AddrPort { return l.writes.last.conn.broker }

// Misdated is records with timestamps that are far from the time at which they were written.
type Misdated struct {
	Damage
	Timestamp time.Time // of the last one
	Seen      time.Time // when the capture had that
}

// The limits on the difference of a timestamp to the time of the capture.
const (
	Ahead  = 5 * time.Second
	Behind = 7 * 24 * time.Hour
)

// SecondsEndAt limits the times in seconds. As milliseconds, they lie in the first weeks of 1970.
const SecondsEndAt = 1 << 32

// date checks the timestamps of a new batch. Consumers can read old records, but none from the future.
func (l *Log) date(b *Batch, s model.Seen) {
	var m *Misdated
	switch now := s.At.UnixMilli(); {
	case b.last <= 0:
		return
	case b.last > now+Ahead.Milliseconds():
		m = &l.own().Future
	case b.last < now-Behind.Milliseconds() && b.Writer != nil:
		m = &l.own().Ancient
	default:
		return
	}
	m.add(Ranges{b.Range}.without(m.Offsets.Within(b.Range)), b.Writer, s) // a consumer can have got it first
	m.involve(b.Writer)
	m.Timestamp, m.Seen = time.UnixMilli(b.last).In(s.At.Location()), s.At
}

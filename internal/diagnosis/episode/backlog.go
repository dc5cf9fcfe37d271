package episode

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
)

// The limits of a backlog.
const (
	// prompt is the wait that a commit can leave without being late.
	prompt = 2 * time.Second
	// baseShare is the part by which a wait can exceed the lowest one before a backlog begins, up to another prompt.
	baseShare = 10
	// burstShare is the part by which the lag that a burst has left must rise to be a backlog.
	burstShare = 4
	// breakFactor times the pauses before it makes a stop the end of a backlog. A slow consumer can have long pauses, but even ones.
	breakFactor = 2.25
)

// LeastBacklog is the shortest time in which commits show a backlog.
const LeastBacklog = 8 * time.Second

// Climb is what a backlog needs of the commits so far. Nil stands for a group whose last commit was prompt.
type Climb struct {
	base    level         // the last commit with about the lowest wait
	peak    level         // the commit with the highest lag since then
	low     level         // the last commit with the lowest wait
	highest time.Duration // the highest wait since base
	certain time.Duration // the highest wait that the bounds prove
	pauses  pauses
	last    level
	lasting time.Duration // the lower wait of the peak and the commit before it
}

// pauses are the times between the commits since the last prompt one.
type pauses struct{ last, longest, second time.Duration }

func (p pauses) with(pause time.Duration) pauses {
	return pauses{pause, max(p.longest, pause), max(p.second, min(p.longest, pause))}
}

// isBreak reports whether a pause is far beyond the usual one, the last one, and any that has occurred twice.
func (p pauses) isBreak(pause, usual time.Duration) bool {
	return float64(pause) > breakFactor*float64(max(usual, p.last, p.second))
}

// level is how far a commit has left the group behind.
type level struct {
	Mark
	next Moment // when the first record that the commit has left was written, or zero
	lag  int64
	read int64         // by how much the lag was higher just before the commit, or 0 if its time is not known
	gap  time.Duration // the time since the commit before it, without outages
	wait time.Duration // the likely age of the first record that the commit has left
	// isUndated reports that this record is older than all that dates the log, so that only the lag shows how far the group is behind.
	isUndated bool
}

func (f *Facts) levelOf(m Mark) level {
	at := m.At.middle()
	l := level{Mark: m, lag: max(f.Log.End(m.At.Latest())-m.Offset, 0)}
	l.next = f.Log.Written(m.Offset).estimate()
	if !l.next.IsZero() {
		l.wait = max(at.Sub(l.next.Time()), 0)
		l.isUndated = l.next.Earliest().IsZero()
	}
	return l
}

func newClimb(base level) Climb {
	return Climb{base: base, peak: base, last: base, low: base, highest: base.wait}
}

// climb returns the state after a commit, and the backlog that the commit has ended. stop is the stop before the commit, or nil.
func (f *Facts) climb(c *Climb, last Mark, next Commit, stop *Episode) (_ *Climb, ended *Episode) {
	if c == nil && !last.At.Time().IsZero() {
		first := newClimb(f.levelOf(last))
		c = &first
	}
	l := f.levelOf(next.Mark)
	l.gap = f.Excuses.outages().Outside(last.At.latest, l.At.latest)
	isAdvance := next.Origin == ByConsumer && next.Offset > last.Offset && last.Offset != NoOffset
	if isAdvance && next.At.Earliest().Equal(next.At.Latest()) {
		l.read = next.Offset - last.Offset
	}
	usual := max(f.Rhythm, next.At.Latest().Sub(next.At.Earliest())) // polls miss the commits between them
	switch {
	case c == nil:
		l.At = NotAfter(l.At.Latest()) // the group can have been falling behind before
	case !isAdvance:
		ended = c.interrupted(next, stop)
	case stop != nil && c.pauses.isBreak(f.breakOf(c, stop), usual):
		ended = c.interrupted(next, stop)
	case c.backlog() == nil && f.Excuses.outages().Inside(last.At.latest, l.At.latest) >= Least:
		// The lag that an outage has left is no backlog, also if no poll has seen the stop.
	case c.hasRecovered(l):
		ended = f.drained(c, next)
	default:
		return c.with(l).unlessPrompt(), nil
	}

	after := newClimb(l)
	wasHang := stop != nil && stop.Holder != "" && stop.Ending == ConsumerJoined // so it says nothing about the pauses of the new member
	if isAdvance && !wasHang {
		after.pauses = cmp.Or(c, &after).pauses.with(l.gap)
	}
	return after.unlessPrompt(), ended
}

// breakOf returns the time for which a stop interrupts the commits. An outage ends no backlog, but it begins none either.
func (f *Facts) breakOf(c *Climb, stop *Episode) time.Duration {
	length := stop.End.Sub(stop.Start)
	if c.backlog() != nil {
		length -= f.Excuses.Inside(stop.Start.Time().UnixNano(), stop.End.Time().UnixNano())
	}
	return length
}

// Began returns the time of the last commit with the lowest wait.
func (c *Climb) Began() Moment { return c.base.At }

// Rise returns by how much the wait has risen since the last stop or move.
func (c *Climb) Rise() time.Duration {
	if c == nil {
		return 0
	}
	return c.highest - c.base.wait
}

// IsRising reports whether the last commit has left about the longest wait.
func (c *Climb) IsRising() bool { return c != nil && c.highest-c.last.wait <= c.Rise()/baseShare }

// unlessPrompt returns a copy of the state, or nil. Most commits are prompt, and then take no memory.
func (c Climb) unlessPrompt() *Climb {
	if c.last.wait <= prompt && !c.last.isUndated || c.last.Offset == NoOffset {
		return nil
	}
	return new(c)
}

// with returns a copy of the state with a commit that advances.
func (c Climb) with(l level) Climb {
	c.pauses = c.pauses.with(l.gap)
	before := c.last.wait
	c.last = l
	if c.low.isUndated && l.lag <= c.low.lag || !c.low.isUndated && l.wait <= c.low.wait {
		c.low = l
	}
	if c.isBase(l) {
		c.base, c.peak, c.highest, c.certain, c.lasting = l, l, l.wait, 0, 0
		return c
	}

	c.highest = max(c.highest, l.wait)
	if !l.next.IsZero() {
		c.certain = max(c.certain, l.At.Earliest().Sub(l.next.Latest()))
	}
	if l.lag >= c.peak.lag {
		c.peak, c.lasting = l, min(before, l.wait)
	}
	return c
}

// isBase reports whether a commit is about as prompt as the best one so far.
func (c *Climb) isBase(l level) bool {
	if c.low.isUndated {
		return l.lag <= c.low.lag
	}
	return l.wait <= c.low.wait+min(c.low.wait/baseShare, prompt)+prompt
}

// hasRecovered reports whether a commit has taken back half of the rise. A slow group also gains a little while its producer pauses.
func (c *Climb) hasRecovered(l level) bool {
	return c.Rise() >= Least && 2*(l.wait-c.base.wait) <= c.Rise() && 2*l.lag <= c.base.lag+c.peak.lag
}

// backlog returns the open episode, or nil if the wait has not risen enough up to the highest lag. A burst has its highest lag before
// its records have waited.
func (c *Climb) backlog() *Episode {
	if c == nil || c.peak.wait-c.base.wait < Least || c.isInBurst() || c.isInRestart() {
		return nil
	}
	return c.between(c.base, c.peak)
}

// Open returns the backlog up to the last commit, however small it is. It fails if that commit was prompt.
func (c *Climb) Open() (e Episode, ok bool) {
	if c == nil {
		return e, false
	}
	from := c.base
	if c.last.At.Latest().Sub(c.base.At.Latest()) < LeastBacklog && c.base.At.Latest().Sub(c.low.At.Latest()) < Least { // the first seconds of a backlog still pass for its base
		from = c.low
	}
	e = *c.between(from, c.last)
	if !c.low.isUndated {
		e.Growth = &Growth{From: c.low.wait, Last: c.last.wait, Lasting: min(c.lasting, c.last.wait)}
	}
	return e, true
}

// between returns the backlog from one commit to another.
func (c *Climb) between(from, l level) *Episode {
	start := from.At.asSeen()
	if from.next.Earliest().After(start.Latest()) { // no group falls behind while its producer is silent
		start = At(from.next.Time())
	}

	if !start.Earliest().IsZero() { // the group has slowed down at some time before the next commits show it
		start = Between(start.Earliest().Add(-together), start.Latest(), start.Latest().Add(together))
	}
	return &Episode{
		ID: ID{Kind: Backlog, Offset: from.Offset}, Start: start, Next: Commit{Mark: l.Mark},
		Lag: l.lag + l.read, Wait: l.wait,
		Rise: l.lag - from.lag, CertainWait: c.certain,
	}
}

// isInBurst reports whether the records up to the peak have arrived at once before the base, and the lag has hardly risen since.
func (c *Climb) isInBurst() bool {
	wasThere := c.base.wait < Least && c.peak.Offset < c.base.Offset+c.base.lag
	return wasThere && burstShare*(c.peak.lag-c.base.lag) < c.base.lag
}

// isInRestart reports whether the wait has only risen while the members returned after a move.
func (c *Climb) isInRestart() bool {
	return c.base.Origin != ByConsumer && c.peak.At.Earliest().Sub(c.base.At.Latest()) < Restart
}

// InQueue returns the backlog that an open stop is if its reader works off other partitions first. Each turn can leave the partition
// without a lag, so only the waits in all of them show a growth, which can have begun long before.
func (e Episode) InQueue(until time.Time, ofReader *Growth) Episode {
	return Episode{
		ID: ID{Kind: Backlog, Offset: e.Offset}, Start: NotAfter(e.Start.Time()), Lag: e.Lag, Wait: e.Wait, Growth: ofReader,
		Next: Commit{Mark: Mark{At: At(until), Offset: e.Offset}},
	}
}

// Length returns the time from the start of a backlog to its commit Next.
func (e *Episode) Length() time.Duration { return e.Next.At.Latest().Sub(e.Start.Time()) }

// AtPeak returns a backlog that ends at the commit with its highest lag.
func (e Episode) AtPeak(ending Ending) Episode {
	e.End = e.Next.At.asSeen()
	e.Ending, e.EndedAt = ending, e.End
	return e
}

// interrupted returns the backlog that a stop or a move has ended, or nil. The stop may be nil.
func (c *Climb) interrupted(next Commit, stop *Episode) *Episode {
	open := c.backlog()
	if open == nil {
		return nil
	}
	e := open.AtPeak("")
	isRestart := stop == nil || stop.End.Sub(stop.Start) < longestRestart
	switch {
	case isRestart && next.Origin != ByConsumer:
		e.Ending, e.EndedAt = OffsetMoved, next.At.asSeen()
	case isRestart && stop != nil && stop.Ending == ConsumerJoined:
		e.Ending, e.EndedAt = ConsumerJoined, stop.EndedAt
	}
	return &e
}

// longestRestart is the time up to which a stop is only the restart that ends a backlog.
const longestRestart = time.Minute

// drained returns the backlog that the group has worked off, or nil.
func (f *Facts) drained(c *Climb, next Commit) *Episode {
	open := c.backlog()
	if open == nil {
		return nil
	}
	e := open.AtPeak(BacklogDrained)
	until := e.End.Time().Add(together)
	if next.At.Latest().Before(until) {
		until = next.At.Latest()
	}
	if joined := f.attendance(e.Start, until).Relief; !joined.IsZero() && gap(joined, e.End) <= together {
		e.Ending, e.EndedAt = ConsumerJoined, joined
	}
	return &e
}

// Decline are the backlogs of a group in a topic that share their sentences, in the order of their starts.
type Decline []Episode

// Start returns the beginning of the first backlog.
func (d Decline) Start() Moment { return d[0].Start }

// Closing returns the backlog that has ended last, or one that is open.
func (d Decline) Closing() *Episode {
	last := &d[0]
	for i := range d {
		if e := &d[i]; !last.IsOpen() && (e.IsOpen() || e.End.Compare(last.End) > 0) {
			last = e
		}
	}
	return last
}

// Rates returns the offsets that the group has read and got in a second, in the partitions of a decline that has ended.
func (d Decline) Rates() (read, written float64) {
	for _, same := range lists.GroupBy(d, func(e Episode) int32 { return e.Partition }) {
		seconds := lists.Total(same, func(e Episode) time.Duration { return e.End.Sub(e.Start) }).Seconds()
		passed := lists.Total(same, func(e Episode) int64 { return e.Next.Offset - e.Offset })
		rise := lists.Total(same, func(e Episode) int64 { return e.Rise })
		read += float64(passed) / max(seconds, 1)
		written += float64(passed+rise) / max(seconds, 1)
	}
	return read, written
}

// Declines puts the backlogs of a flow into sets. They share one if they overlap, or if only a restart lies between them. pause is the
// time from which a stop is more than a restart.
func Declines(all []Episode, pause time.Duration) (sets []Decline) {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b Episode) int { return a.Start.Compare(b.Start) })
	for _, e := range all {
		if n := len(sets); n == 0 || !sets[n-1].isContinuedBy(&e, pause) {
			sets = append(sets, nil)
		}
		sets[len(sets)-1] = append(sets[len(sets)-1], e)
	}
	return sets
}

func (d Decline) isContinuedBy(e *Episode, pause time.Duration) bool {
	last := d.Closing()
	if last.IsOpen() || e.Start.Compare(last.End) <= 0 {
		return true
	}
	wasRestart := last.Ending != OffsetMoved && last.Ending != BacklogDrained
	return wasRestart && e.Start.Sub(last.End) < pause
}

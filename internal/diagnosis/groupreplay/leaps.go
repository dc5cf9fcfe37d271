package groupreplay

import (
	"slices"
	"sort"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	// leastLead is the time by which a commit must precede the timestamp of a record before its offset.
	leastLead = time.Second
	// witnesses is the number of commits on each side of such a one that show whether the clocks agree.
	witnesses = 5
	// mostOutliers of them can seem to be early, because records do not arrive evenly between probes.
	mostOutliers = 1
	// retryTime is how long a commit can be on its way, as while its coordinator moves.
	retryTime = 30 * time.Second
)

// leapBefore returns the offsets that a group can have passed unread when it makes the commit with an index.
func (r *Replay) leapBefore(t *track, i int) (x model.Leap, ok bool) {
	if i < 2 || t.commits[i-2].At <= r.Complete || t.commits[i-2].Offset < 0 {
		return x, false
	}
	last, next := t.commits[i-1], t.commits[i]
	x.At, x.Since = time.UnixMilli(next.At), time.UnixMilli(last.At)
	switch before := t.commits[i-2]; {
	case last.Offset < 0 && t.log.beginsAfter(before):
		x.Kind, x.From, x.To = model.Recreated, before.Offset, before.Offset
		x.WasAway = r.wasAway(before.At, last.At)
		return x, true
	case last.Offset < 0:
		x.Kind, x.From, x.To = model.Erased, before.Offset, t.log.reached(last.At)
		return x, x.To > x.From+consumerlag.Markers && next.Offset >= x.To
	case t.log.hasDeleted(last.Offset), !r.beginsAgain(t, last, next):
		return x, false
	}
	x.Kind, x.From, x.To = model.Overtaken, t.log.atMost(last.At), last.Offset
	return x, x.From < x.To && t.isAheadAlone(i-1)
}

// beginsAgain reports whether a consumer can have looked for its position between two commits: it is a new owner, has
// stood still, or has gone back.
func (r *Replay) beginsAgain(t *track, last, next traffic.Mark) bool {
	if next.Offset < last.Offset {
		return next.Offset >= 0 && last.Offset <= t.log.End // otherwise it is a deletion, or a known reset
	}
	hasChanged := r.played > 0 && r.Changes[r.played-1].At > last.At
	return hasChanged || duration(next.At-last.At) > longPause+t.pause
}

// isAheadAlone reports whether the commits up to an index are older than their last records, unlike those around
// them. If the clock of a producer is ahead, they are too.
func (t *track) isAheadAlone(i int) bool {
	lead, end, first := t.lead(t.commits[i]), t.log.likelyEnd(t.commits[i].At), i
	if duration(lead) < leastLead {
		return false
	}
	for first > 0 && t.commits[first-1].Offset > end {
		first--
		end = t.log.likelyEnd(t.commits[first].At)
	}
	if first < witnesses {
		return false
	}
	around := slices.Concat(t.commits[first-witnesses:first], t.commits[i+1:min(i+1+witnesses, len(t.commits))])
	return len(lists.Where(around, func(c traffic.Mark) bool { return t.lead(c) > lead/4 })) <= mostOutliers
}

// lead estimates the milliseconds from a commit to the timestamp of the record before its offset. It is 0 if that is unknown.
func (t *track) lead(c traffic.Mark) int64 {
	if _, likely, _, ok := t.log.ends.Arrival(c.Offset - 1); ok {
		return likely.UnixMilli() - c.At
	}
	return 0
}

// atMost returns an offset that the log had not passed at a time, even if the clocks differ a little.
func (c *partitionLog) atMost(at int64) int64 {
	i := sort.Search(len(c.Probes), func(i int) bool { return duration(c.Probes[i].Written-at) >= leastLead/2 })
	if i == len(c.Probes) {
		return c.End
	}
	return c.Probes[i].Offset
}

// isLate reports whether the commit with an index, if it goes back, has a recent offset, and the same members have
// soon undone it with their next commit.
func (r *Replay) isLate(t *track, i int) bool {
	if i == 0 || i+1 == len(t.commits) {
		return false
	}
	last, c, next := t.commits[i-1], t.commits[i], t.commits[i+1]
	oldest := t.commits[max(t.commits.upTo(c.At-retryTime.Milliseconds())-1, 0)]
	patience := longPause
	isRepeat := func(earlier traffic.Mark) bool { return earlier.Offset == c.Offset }
	if slices.ContainsFunc(t.commits[t.commits.upTo(oldest.At-1):i], isRepeat) { // its library has sent a request again that had timed out
		patience = retryTime
	}
	isUndone := next.Offset >= last.Offset && duration(next.At-c.At) <= patience+t.pause
	return isUndone && c.Offset >= oldest.Offset && !r.hasChanged(last.At, next.At)
}

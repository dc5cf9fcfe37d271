package consumerlag

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/text/prose"
)

// isBehind reports whether the last commits have left a backlog that is larger than the usual backlogs.
func (j *judge) isBehind() bool {
	if len(j.excursion.moving()) == 0 || j.parts(j.readsBehind) == nil {
		return false
	}
	if j.Hindsight != nil && j.isAtFloor() {
		return false // the replay has only not seen that delay for long enough
	}
	return j.AtLeast || j.Wait > max(percent(j.habits.backlog, backlogPercent), overdue(j.pauseAtRest()), j.commitBlur())
}

// commitBlur returns by how much the commits that seem to have left a backlog can have been before their polls. A record
// that has waited for less can have arrived after them.
func (j *judge) commitBlur() (blur time.Duration) {
	for _, i := range j.parts(isBehind) {
		blur = max(blur, j.Heads[i].Track.blur)
	}
	return blur
}

// pauseAtRest returns the usual time between two commits.
func (j *judge) pauseAtRest() time.Duration {
	pause := j.habits.pauses.usual
	if before := j.excursion.usualPause; before > 0 && j.Hindsight == nil {
		pause = min(pause, before) // pauses that began with the excursion are a part of it
	}
	return pause
}

// lateParts returns the heads that make a flow be behind. A commit can also leave a few new records in a healthy partition,
// but these only wait for the next commit.
func (j *judge) lateParts() []int {
	late := j.parts(func(i int, h *Head) bool {
		if !isBehind(i, h) {
			return false
		}
		wait, atLeast := h.Track.Wait(h.Offset, h.Seen)
		return atLeast || wait > overdue(j.pauseAtRest())
	})
	if late == nil {
		return j.parts(isBehind)
	}
	return late
}

func (j *judge) isAtFloor() bool { return isAtFloor(j.habits.floor, j.Wait-j.Limit) }

// trend returns the state of a flow that is behind, if its excursion shows where the backlog leads.
func (j *judge) trend() (s Standing, ok bool) {
	if !j.isBehind() {
		return s, false
	}
	c, limit := &j.excursion, j.limitBeforeStop()
	isLevel, wasStopped := c.isLevel(j.Tolerance.Wait), c.beganAtRest() && c.longestPause() >= limit
	// The lag of a constant delay only falls with the traffic. After a stop, the delay can stay while the lag is worked off.
	if part, ok := c.recovery(); ok && (!isLevel || wasStopped) {
		return j.catchesUp(part), true
	}
	if part, ok := c.sinceCut(limit); ok && c.beganAtRest() && !c.isLossy && !isLevel && !c.keepsRising(part, limit) {
		s = j.awaitsTrend(part, c.onset()) // the stop explains the backlog, and nothing shows that the reader is too slow
		s.IsOverdue = j.Wait > j.Tolerance.Wait && c.longestPause() >= limit
		return s, true
	}
	if j.isOnlyInterrupted() {
		return j.awaitsTrend(c.whole(), c.onset()), true
	}
	if part, ok := c.decline(); ok {
		return j.fallsBehind(part, isLevel), true
	}
	// A flow that has stopped, slipped or lost records is only better when it catches up.
	if wasStopped || c.isLossy || j.hasSlipped() {
		return j.fallsBehind(c.whole(), isLevel), true
	}
	return s, false
}

// earlierDecline returns the state of a flow in an outage, if its backlog was beyond the limit and still rose at the last commit. Its lag
// shows no trend, because it also falls when the producers cannot write.
func (j *judge) earlierDecline() (s Standing, ok bool) {
	limit := j.BacklogLimit(j.Tolerance)
	var rising episode.Decline
	parts := j.parts(func(i int, h *Head) bool {
		e, isOpen := h.Track.Backlog()
		waited := e.Wait - h.Track.OutageExcuses().Certain().Inside(e.Start.Time().UnixNano(), e.Next.At.Time().UnixNano())
		wasRising := isOpen && waited > limit && h.Track.climb.IsRising()
		if wasRising {
			e.Partition = int32(i)
			rising = append(rising, e.AtPeak(""))
		}
		return wasRising
	})
	if parts == nil {
		return s, false
	}
	s = j.Standing
	s.State, s.Since, s.Parts = FallsBehind, rising.Start().Told(), parts
	s.IsOverdue, s.Trend = true, trendOf(rising)
	return s, true
}

// hasRisen reports whether the commits of any head have fallen behind since its last stop or move.
func (j *judge) hasRisen() bool {
	return slices.ContainsFunc(j.Heads, func(h Head) bool { return h.Track.climb.Rise() >= leastRise })
}

// isOnlyInterrupted reports whether a flow has made few commits since a stop or a move, and these have not fallen behind.
func (j *judge) isOnlyInterrupted() bool {
	return !j.AtLeast && j.LastMove().Sub(j.lastInterruption()) < j.Tolerance.Wait && !j.hasRisen()
}

// hasRelapsed reports whether a flow has gone on after several stops since its last rest, and its records still wait for too long.
// A move in that time shows a repair, whose stops are told one by one.
func (j *judge) hasRelapsed() bool {
	limit := j.limitBeforeStop()
	stops := lists.Where(j.excursion.moving(), func(s sample) bool { return s.pause >= limit && !s.isCut })
	return len(stops) > 1 && j.Wait > j.Tolerance.Wait && !j.excursion.isCutBefore(sample{})
}

// hasSlipped reports whether a flow that was at rest has let a record wait for as long as a stop takes, without hurrying.
// That needs no trend, for which sparse points or rare records can be too few.
func (j *judge) hasSlipped() bool {
	whole := j.excursion.whole()
	if !j.excursion.beganAtRest() || j.waitAtWork()-j.habits.floor < j.Limit {
		return false
	}
	return whole.rise() > 0 && !j.pace.isExceeded(whole.read(), whole.length())
}

func (j *judge) catchesUp(part stretch) Standing {
	s := j.in(CatchesUp, j.excursion.onset())
	left := min(float64(j.Lag)/part.perSecond(-part.rise()), longestOutlook.Seconds())
	s.Trend = part.trend()
	s.Until = j.Now.Add(time.Duration(left * float64(time.Second)))
	s.Parts = j.lateParts()
	return s
}

func (j *judge) fallsBehind(part stretch, isLevel bool) Standing {
	t := part.trend()
	cut, isCut := j.excursion.sinceCut(j.limitBeforeStop())
	if isCut && part.from.at < cut.from.at && cut.length() >= leastDecline && cut.rise() > 0 {
		t = cut.trend() // a stop is no part of the rate at which the reader works
	}
	t.IsLevel = isLevel && j.excursion.isLevel(part.length()*2/3) // for most of the time, and not only lately
	t.ReadBefore = j.pace.perSecond()
	s := j.in(FallsBehind, time.Unix(0, j.onsetOf(part, &t)))
	s.Trend = t
	s.Parts = j.lateParts()
	s.Since.Bound = prose.Rough
	if !j.excursion.opening.isRest {
		s.Since.Bound = prose.Upper // without a rest, the flow was already behind at its first point
	}
	if isCut && s.Since.UnixNano() <= cut.from.at {
		s.Since = episode.Time{Time: time.Unix(0, cut.from.at), Bound: prose.Rough}
	}
	s.IsOverdue = j.waitAtWork()+j.outlook(&t) > j.Tolerance.Wait
	s.HasRelapsed = j.hasRelapsed()
	return s
}

// onsetOf returns the beginning of a decline. A steady decline is dated earlier, if the points only show its later part.
func (j *judge) onsetOf(part stretch, t *Trend) int64 {
	if t.Growth <= 0 || t.IsLevel {
		return part.from.at
	}
	earliest := j.first
	if opening := j.excursion.opening; opening.isRest { // the flow has kept up until then
		earliest = opening.at
	}
	length := min(float64(part.to.delay-j.habits.floor)/t.Growth, float64(part.to.at-earliest))
	return min(part.to.at-int64(length), part.from.at)
}

// outlook returns the time that a decline will add to the wait within a minute, if the user may not look for that long.
func (j *judge) outlook(t *Trend) time.Duration {
	isStrict := j.Tolerance.Wait <= Strict && j.Tolerance.Basis != ByUser
	if !isStrict || j.Hindsight != nil || t.Read >= t.Written {
		return 0
	}
	return time.Duration((1 - t.Read/t.Written) * float64(Default))
}

// awaitsTrend returns the state of a flow that is behind, if a stretch does not show where the backlog leads.
func (j *judge) awaitsTrend(part stretch, since time.Time) Standing {
	s := j.lacking(LacksTrend)
	s.Since = episode.Time{Time: since}
	s.Trend = part.trend()
	s.Parts = j.lateParts()
	s.HasRelapsed = j.hasRelapsed()
	s.Until = j.Now.Add(max(max(j.Wait, j.Tolerance.Wait)-part.length(), leastDecline))
	return s
}

// withoutTrend returns the state of a flow that moves as usual.
func (j *judge) withoutTrend() Standing {
	s := j.in(KeepsUp, time.Time{})
	if unmoved := j.parts(j.showsNoProgress); unmoved != nil && j.Tolerance.Basis != ByUser { // the user's limit applies to any wait
		s = j.lacking(LacksTime)
		s.Parts, s.Until = unmoved, j.Now.Add(j.Limit-j.Pause)
		return s
	}
	if !j.isBehind() {
		if j.isAtFloor() {
			return j.delayed(j.habits.floor)
		}
		if j.Wait > overdue(j.Usual) { // the usual pauses do not explain the wait
			s.Usual = max(j.Usual, j.habits.backlog)
		}
		return s
	}
	switch whole := j.excursion.whole(); {
	case j.excursion.isLevel(j.Tolerance.Wait):
		return j.delayed(whole.to.delay)
	case j.AtLeast, whole.to.delay > Strict:
		return j.awaitsTrend(whole, time.Time{})
	}
	s.IsSlipping = j.excursion.highest() == len(j.excursion.samples)-1
	return s
}

// showsNoProgress reports whether a record of a head has waited beyond the limit, and no commit has shown that the reader gets on there.
func (j *judge) showsNoProgress(_ int, h *Head) bool {
	if h.Waiting <= 0 || h.Track.hasMoved {
		return false
	}
	wait, _ := h.Track.Wait(h.Offset, h.Seen)
	if !h.Due.IsZero() {
		wait = min(wait, h.Seen.Sub(h.Due))
	}
	return wait-j.habits.floor >= j.Limit
}

// delayed returns the state of a flow that keeps up at a constant distance.
func (j *judge) delayed(delay time.Duration) Standing {
	s := j.in(KeepsUp, time.Time{})
	s.Usual, s.HasHabit, s.IsDelayed, s.Parts = delay+j.Usual, true, true, j.parts(isBehind)
	return s
}

// readsBehind reports whether a head is behind, and not merely at the beginning of a stop. A head that has missed a commit only counts
// if the commits before have fallen behind.
func (j *judge) readsBehind(i int, h *Head) bool {
	t := h.Track
	if h.IsAtPill && j.Pauses[i] >= max(Strict, j.habits.Overdue()) {
		return false
	}
	isAtWork := j.Pauses[i] <= j.pauseAtWork()
	return isBehind(i, h) && t.beforeMove == 0 && (isAtWork || t.isQueued || !t.isMeasured || t.climb.Rise() >= leastRise)
}

// pauseAtWork returns the longest pause that the commits of a flow which is behind explain.
func (j *judge) pauseAtWork() time.Duration {
	return max(j.habits.Overdue(), overdue(j.excursion.recurringPause()))
}

// waitAtWork returns the wait without the time for which a commit is missing. That time belongs to a stop, if to anything.
func (j *judge) waitAtWork() (longest time.Duration) {
	usual := j.pauseAtWork()
	for i := range j.Heads {
		if h := &j.Heads[i]; h.Waiting > 0 {
			wait, _ := h.Track.Wait(h.Offset, h.Seen)
			longest = max(longest, wait-max(j.Pauses[i]-usual, 0))
		}
	}
	return longest
}

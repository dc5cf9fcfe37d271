package consumerlag

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// This file compares the open backlogs of a flow with their limits. Package episode finds and dates them.

// decline returns the open backlogs that show a reader to be too slow, with the samples of their time. It returns nil if there are none.
// limit is the pause that is a stop.
func (j *judge) decline(limit time.Duration) (episode.Decline, stretch) {
	unusual := max(j.pauseAtWork(), episode.Restart)
	recent, isCut := j.excursion.sinceCut(min(limit, unusual))
	d := j.openDecline(recent)
	hasLasted := func(e episode.Episode) bool { return e.Growth == nil || e.Length() >= episode.LeastBacklog }
	if !slices.ContainsFunc(d, hasLasted) || isCut && len(recent) < leastSamples {
		return nil, stretch{}
	}
	// The waits show a backlog however slowly they rise. The lag shows it sooner, and also if the times of the records are unknown.
	part := j.excursion.during(d, recent)
	isEven := part.length() >= leastDecline && !j.excursion.isMostlyPause(part, unusual) && !j.wasJustMoved()
	hasLeft := j.isAway() && j.Pause > unusual
	if isEven && !hasLeft && part.rise() > max(j.excursion.noise(part), leastRecords) || slices.ContainsFunc(d, j.hasSlowed) {
		return d, part
	}
	return nil, stretch{}
}

// wasJustMoved reports whether the last commits of a flow can still belong to the restart for a move.
func (j *judge) wasJustMoved() bool {
	move := lists.FindLast(j.ended, func(e Ended) bool { return e.IsMove() })
	return move.Track != nil && j.LastMove().Sub(move.End.Time()) < Default
}

// openDecline returns the open backlogs of the heads, however small. It omits those with a constant wait, whose lag only follows the traffic.
// recent are the samples since the last cut.
func (j *judge) openDecline(recent []sample) (d episode.Decline) {
	for i, h := range j.Heads {
		e, ok := h.Track.climb.Open()
		// If records are rare, each commit leaves few or none, and only the whole flow shows how their waits grow.
		isRare := isBehind(i, &h) && h.Waiting <= leastRecords && len(j.Heads) > 1 && !j.hasSlowed(e)
		if (h.Track.isQueued && h.Waiting > 0 || isRare) && !h.IsAtPill && j.Pauses[i] <= j.pauseAtWork() {
			e, ok = h.Stop().InQueue(j.LastMove(), j.growthIn(recent)), true
			e.Rise = j.excursion.whole().rise()
		}
		if ok && (e.Growth == nil || e.Growth.Last-e.Growth.From > e.Length()/steadyShare+slack || j.hasSlowed(e)) {
			e.Partition = int32(i)
			d = append(d, e)
		}
	}
	slices.SortStableFunc(d, func(a, b episode.Episode) int { return a.Start.Compare(b.Start) })
	return d
}

// growthIn returns the delays of a whole flow in its last samples. If these are few, it only has the rise since a rest, or is nil.
func (j *judge) growthIn(all []sample) *episode.Growth {
	measured := lists.Where(all, func(s sample) bool { return s.isMeasured })
	if n := len(measured); n > leastSamples {
		lowest := slices.MinFunc(measured, func(a, b sample) int { return cmp.Compare(a.most, b.most) })
		return &episode.Growth{From: max(lowest.most, lowest.delay), Last: measured[n-1].delay, Lasting: lowestDelay(measured[n-2:])}
	}
	if all[0].isRest {
		return &episode.Growth{From: j.habits.floor, Last: j.waitAtWork()}
	}
	return nil
}

// hasSlowed reports whether the wait of a backlog has risen for several commits. Where these are rare, one is enough that has left a
// record for as long as a stop takes, unless the reader hurries.
func (j *judge) hasSlowed(e episode.Episode) bool {
	g, whole := e.Growth, j.excursion.whole()
	if g == nil {
		return false
	}
	isLasting := len(j.excursion.moving()) >= leastSamples && max(e.Length(), whole.length()) >= leastDecline && g.Lasting-g.From > max(leastRise, g.From/2)
	hasSlipped := g.Last-g.From >= j.Limit && min(e.Rise, whole.rise()) > 0 && !j.pace.isExceeded(whole.read(), whole.length())
	return isLasting || hasSlipped
}

// earlierDecline returns the state of a flow whose backlogs were beyond the limit before an outage or a rewind. Its lag shows no trend
// then, so the last verdict stays. The function last returns the backlog of a track if it can go on.
func (j *judge) earlierDecline(last func(*Track) (episode.Episode, bool)) (s Standing, ok bool) {
	limit := j.BacklogLimit(j.Tolerance)
	var rising episode.Decline
	parts := j.parts(func(i int, h *Head) bool {
		e, goesOn := last(h.Track)
		if !goesOn || e.Wait-h.Track.OutageExcuses().Certain().Inside(e.Start.Time().UnixNano(), e.Next.At.Time().UnixNano()) <= limit {
			return false
		}
		e.Partition = int32(i)
		rising = append(rising, e.AtPeak(""))
		return true
	})
	if parts == nil {
		return s, false
	}
	s = j.Standing
	s.State, s.Since, s.Parts = FallsBehind, rising.Start().Told(), parts
	s.IsOverdue, s.Trend = true, trendOf(rising)
	return s, true
}

// risingBacklog returns the open backlog of a track if it still rose at the last commit.
func (t *Track) risingBacklog() (episode.Episode, bool) {
	e, isOpen := t.Backlog()
	return e, isOpen && t.climb.IsRising()
}

// interruptedBacklog returns the rising backlog of a track if it had lasted for a while before an outage, and that has just ended.
func (t *Track) interruptedBacklog() (episode.Episode, bool) {
	e, isRising := t.risingBacklog()
	if !isRising {
		return e, false
	}
	excuses, lately := t.OutageExcuses(), t.confirmed-int64(Default)
	return e, excuses.Inside(lately, t.confirmed) > 0 && excuses.Outside(e.Start.Time().UnixNano(), t.confirmed) >= Default
}

// rewoundBacklog returns the last backlog of a track if it has not drained, and the reader has just been moved back.
func (t *Track) rewoundBacklog() (episode.Episode, bool) {
	move := lists.FindLast(t.flow.ended, func(e Ended) bool { return e.Track == t && e.IsMove() })
	if move.Kind != episode.Rewind || (span{move.End.Time().UnixNano(), t.confirmed}).length() > Default {
		return episode.Episode{}, false
	}
	last := lists.FindLast(t.flow.ended, func(e Ended) bool { return e.Track == t && e.Kind == episode.Backlog })
	return last.Episode, last.Track != nil && last.Ending != episode.BacklogDrained && move.End.Sub(last.End) < Default
}

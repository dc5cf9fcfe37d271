package consumerlag

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// This file compares the open backlogs of a flow with their limits. Package episode finds and dates them.

// openDecline returns the open backlogs of the heads, however small. It omits those with a constant wait, whose lag only follows the traffic.
// recent are the samples since the last cut.
func (j *judge) openDecline(recent []sample) (d episode.Decline) {
	for i, h := range j.Heads {
		e, ok := h.Track.climb.Open()
		if h.Track.isQueued && h.Waiting > 0 {
			e, ok = h.Stop().InQueue(j.LastMove(), growthIn(recent)), true
		}
		if ok && (e.Growth == nil || e.Growth.Last-e.Growth.From > e.Length()/steadyShare+slack || j.hasSlowed(e)) {
			e.Partition = int32(i)
			d = append(d, e)
		}
	}
	slices.SortStableFunc(d, func(a, b episode.Episode) int { return a.Start.Compare(b.Start) })
	return d
}

// isBeyondChance reports whether some open backlogs show a reader that is too slow. Their waits show that however slowly they rise.
// The lag shows it sooner, and also if the times of the records are unknown.
func (j *judge) isBeyondChance(d episode.Decline, part stretch) bool {
	hasRisen := part.length() >= leastDecline && !j.excursion.isMostlyPause(part, j.pauseAtWork()) && part.rise() > max(j.excursion.noise(part), leastRecords)
	return hasRisen || slices.ContainsFunc(d, j.hasSlowed)
}

// hasSlowed reports whether the wait of a backlog has risen for several commits. Where these are rare, one is enough that has left a
// record for as long as a stop takes, unless the reader hurries.
func (j *judge) hasSlowed(e episode.Episode) bool {
	g, whole := e.Growth, j.excursion.whole()
	if g == nil {
		return false
	}
	isLasting := e.Length() >= leastDecline && g.Lasting-g.From > max(leastRise, g.From/2)
	hasSlipped := g.Last-g.From >= j.Limit && e.Rise > 0 && !j.pace.isExceeded(whole.read(), whole.length())
	return isLasting || hasSlipped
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

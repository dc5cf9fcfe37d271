package groupreplay

import (
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/traffic"
)

// dropRetries removes the commits with which a consumer has gone back in an outage of its coordinator, or just after an election.
// Its library has only repeated commits that had timed out, in any order.
func (r *Replay) dropRetries(t *track) {
	p := r.history
	if !p.present.HadOutage() && p.elections() == nil {
		return
	}
	excuses := p.present.GroupOutages(r.Name).Excuses()
	for _, e := range lists.Where(p.elections(), func(e traffic.Interval) bool { return duration(e.To-e.From) <= widestElection }) {
		from, to := e.Times()
		excuses = excuses.With(episode.Excuse{From: from.UnixNano(), To: to.UnixNano(), Grace: fencing})
	}
	highest := int64(traffic.NoOffset)
	t.commits = lists.Where(t.commits, func(c traffic.Mark) bool {
		if c.Offset <= highest && c.Offset != traffic.NoOffset && !t.isMove(c) && excuses.Has(time.UnixMilli(c.At)) {
			return false
		}
		highest = c.Offset
		return true
	})
}

package groupreplay

import (
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/traffic"
)

// dropRetries removes the commits from which a consumer has gone back in an outage of its coordinator, or just after an election.
// Its library has only repeated commits that had timed out, in any order.
func (r *Replay) dropRetries(t *track) {
	p := r.history
	if !p.present.HadOutage() && p.elections() == nil {
		return
	}
	excuses := p.present.GroupOutages(r.Name).Excuses()
	for _, e := range lists.Where(p.elections(), func(e traffic.Interval) bool { return duration(e.To-e.From) <= widestElection }) {
		from, to := e.Times()
		excuses = excuses.With(episode.Excuse{From: from.UnixNano(), To: to.UnixNano(), Grace: longestPatience})
	}
	isAttempt := func(c traffic.Mark) bool {
		return c.Offset != traffic.NoOffset && !t.isMove(c) && excuses.Has(time.UnixMilli(c.At))
	}
	var kept marks
	for _, c := range t.commits {
		// The coordinator keeps the commit that it has got last, so the higher ones before it were no progress.
		for len(kept) > 1 && isAttempt(c) {
			last := kept[len(kept)-1]
			if last.Offset <= c.Offset || !isAttempt(last) || duration(c.At-last.At) > longestPatience {
				break
			}
			kept = kept[:len(kept)-1]
		}
		if len(kept) == 0 || kept[len(kept)-1].Offset != c.Offset {
			kept = append(kept, c)
		}
	}
	t.commits = kept
}

package report

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/history"
)

// recentTime is the part of a history with which the chart of a group begins. More would crowd out the rounds.
const recentTime = 30 * time.Minute

// LagPoint is the lag of a group at a time.
type LagPoint struct {
	At      time.Time
	Records int64
}

// keepRecentLag keeps the end of the lag of a group in a history, for its charts.
func (r *Report) keepRecentLag(p *history.History, g *history.Replay) {
	if r.Window == 0 {
		return // only a watch continues them
	}
	g.LastLags(recentTime, func(at time.Time, lag int64) {
		r.recentLags[g.Name] = append(r.recentLags[g.Name], LagPoint{at.In(p.To.Location()), lag})
	})
}

// recentLag returns the points before the present lag of a group. A history lacks the partitions whose records it could
// not date. If these have most of the lag, it returns nil, because a chart would show a sudden rise.
func (r *Report) recentLag(group string, present int64) []LagPoint {
	all := r.recentLags[group]
	if len(all) == 0 || all[len(all)-1].Records < present/2 {
		return nil
	}
	return all
}

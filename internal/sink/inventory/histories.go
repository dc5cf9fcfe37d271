package inventory

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/report"
)

// histories are the series of points of groups or topics, by their names. Points are only appended, so that clusters can share them.
type histories map[string][]Point

// mostPoints are the rounds of half an hour at the default interval.
const mostPoints = 360

func extended(all []Point, p Point) []Point { return append(all[max(len(all)+1-mostPoints, 0):], p) }

// recentOf returns the lag of a group according to the history of the cluster.
func recentOf(g *report.Group) []Point {
	return lists.Map(g.Recent, func(p report.LagPoint) Point { return Point{p.At, p.Records} })
}

// sumsAfter returns a cluster with only the values that its histories need.
func (r *Recorder) sumsAfter(x *round) *Cluster {
	c := &Cluster{Time: x.ended}
	r.Report.Inspect(func(m *model.Cluster) {
		c.Topics = lists.Map(listedTopics(m, &x.survey), func(same []*model.Partition) *Topic { return sumOfEnds(same, x.began) })
	})
	r.Report.SomeGroups(report.Selection{Detail: report.OnlyLags}, func(_ *model.Cluster, view report.Group) {
		c.Groups = append(c.Groups, &Group{Name: view.Name, LagSum: lagOf(partitionsOf(view)...), OldSince: view.OldSince, History: recentOf(&view)})
	})
	return c
}

// extendHistories adds the values of a cluster that are known completely.
func (r *Recorder) extendHistories(c *Cluster) {
	lags, ends := make(histories, len(c.Groups)), make(histories, len(c.Topics))
	for _, g := range c.Groups {
		all := lists.Or(r.lags[g.Name], g.History)
		if g.Records != nil && !g.Partial && g.OldSince.IsZero() {
			all = extended(all, Point{c.Time, *g.Records})
		}
		lags[g.Name] = all
	}
	for _, t := range c.Topics {
		all := r.ends[t.Name]
		if end := t.end; end != nil {
			if n := len(all); n > 0 && *end < all[n-1].Value { // it was truncated or created again
				all = nil
			}
			all = extended(all, Point{t.asked, *end})
		}
		ends[t.Name] = all
	}
	r.lags, r.ends = lags, ends
}

// showHistories gives the groups and topics of a cluster their histories.
func (r *Recorder) showHistories(c *Cluster) {
	for _, g := range c.Groups {
		g.History = r.lags[g.Name]
	}
	for _, t := range c.Topics {
		t.Written = r.ends[t.Name]
	}
}

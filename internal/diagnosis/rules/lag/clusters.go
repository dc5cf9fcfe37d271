package lag

import (
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// movedTo returns the name of another cluster in which a group, which may be nil, only began to read when it left this one, or "".
func movedTo(q *check.Pass, g *model.Group) string {
	if g == nil || !g.Heard.Known() {
		return "" // without members, nothing shows when it left
	}
	for _, p := range signs.AllClusters.Of(q) {
		began, ok := groupStarts.Of(q)[p.Group(g.Name)]
		if ok && p.Cluster != q.Cluster && g.Heard.At.Sub(began) < signs.SteadyTime {
			return signs.ClusterName(p)
		}
	}
	return ""
}

// groupStarts has the first Fetch of each group in all clusters.
var groupStarts = check.NewSign(func(q *check.Pass) map[*model.Group]time.Time {
	all := map[*model.Group]time.Time{}
	for _, p := range signs.AllClusters.Of(q) {
		for _, r := range lists.Where(p.Book.Readings(), func(r *guarantees.Reading) bool {
			return r.Group != nil && r.Began.Known()
		}) {
			if first, ok := all[r.Group]; !ok || r.Began.At.Before(first) {
				all[r.Group] = r.Began.At
			}
		}
	}
	return all
})

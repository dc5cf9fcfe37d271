package inventory

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/report"
)

// viewsOf returns the groups of a report. An end below the committed offset is unknown if it is older than
// the commit, because the log can have grown since.
func viewsOf(r *report.Report) []report.Group {
	type cursor struct {
		group string
		model.Place
	}
	groups, exceeds := r.Groups(), map[cursor]bool{}
	r.Inspect(func(m *model.Cluster) {
		for _, u := range m.Cursors() {
			if u.Group != nil && u.Excess() > 0 {
				exceeds[cursor{u.Group.Name, u.Partition.Place}] = true
			}
		}
	})
	for _, g := range groups {
		for i, l := range g.Partitions {
			if isBeyondEnd(l) && !exceeds[cursor{g.Name, l.Place}] {
				g.Partitions[i].End = -1
			}
		}
	}
	return groups
}

func isBeyondEnd(l report.Lag) bool { return l.End >= 0 && l.Committed > l.End }

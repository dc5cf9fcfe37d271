package model

import (
	"slices"
)

// In a large cluster, the points of curves would take most of the memory. Where no reader needs them, few are kept.
const (
	manyPartitions = 5000
	// fewPoints fill a slice, so that the next one would double it.
	fewPoints, fewKept = 8, 6
)

// sparePoints thins the curves of the partitions in which no reader is behind.
func (c *Cluster) sparePoints() {
	if c.partitions.Len() <= manyPartitions {
		return
	}
	for _, p := range c.partitions.List() {
		if slices.ContainsFunc(p.cursors, (*Cursor).needsCurve) {
			continue
		}
		if len(p.arrivals.Steps()) >= fewPoints {
			p.arrivals.Thin(fewKept)
		}
		for _, u := range p.cursors {
			if len(u.history.points) >= fewPoints {
				thin(&u.history, fewKept)
			}
		}
	}
}

// needsCurve reports whether the older steps of its log date the next record of a cursor. The first one is never thinned.
func (u *Cursor) needsCurve() bool {
	const newSteps = 2
	steps := u.Partition.arrivals.Steps()
	if len(steps) <= newSteps {
		return false
	}
	isIdle := u.Committed.V < steps[0].End && u.Commits.Count == 0
	return !isIdle && u.Committed.V < steps[len(steps)-1-newSteps].End
}

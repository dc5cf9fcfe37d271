package profile

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
)

// echoes returns trait.Accounts.Echoes. Heartbeats and frequent values recur from the beginning of a sample, and states stop
// when they change.
func echoes(all []*entry) int64 {
	const pauses = 2 // of its longest, for which a content must be absent
	var contents, unique, begun, ended int64
	for _, log := range lists.GroupBy(all, partitionOf) {
		for _, same := range lists.GroupBy(log, func(e *entry) uint64 { return e.content }) {
			contents++
			absence := pauses * longestPause(same)
			switch {
			case len(same) == 1:
				unique++
			case len(same) < guarantees.LeastHops:
			case log[len(log)-1].millis-same[len(same)-1].millis >= absence:
				ended++
			case same[0].millis-log[0].millis > absence:
				begun++
			}
		}
	}
	if 2*unique < contents || 2*ended > begun {
		return 0
	}
	return begun
}

func longestPause(all []*entry) (millis int64) {
	for i, e := range all[1:] {
		millis = max(millis, e.millis-all[i].millis)
	}
	return millis
}

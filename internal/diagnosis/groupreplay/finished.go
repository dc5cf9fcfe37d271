package groupreplay

import (
	"sort"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/traffic"
)

// This file has the facts that only the commits of a share group have.

// finishedBefore returns how many of some offsets a share group had finished out of order before a time.
func (t *track) finishedBefore(at int64, offsets span) (n episode.Count) {
	s := lists.FindLast(t.past.States, func(s traffic.ShareState) bool { return s.At < at && !s.IsMoved })
	if s.Ahead == 0 || s.IsBound { // the offset of a bound is after the finished records
		return n
	}
	ahead := span{s.Oldest + 1, max(s.Reached, s.Oldest+1+s.Ahead)}
	inside := max(min(ahead.to, offsets.to)-max(ahead.from, offsets.from), 0)
	outside := ahead.to - ahead.from - inside
	return episode.Count{Least: max(s.Ahead-outside, 0), Most: min(s.Ahead, inside)}
}

// gaveUpBy returns when a share group had last given up a record at a time, or zero.
func (t *track) gaveUpBy(at int64) time.Time {
	all := t.past.States
	n := sort.Search(len(all), func(i int) bool { return all[i].At > at })
	if n == 0 || all[n-1].GaveUp == 0 {
		return time.Time{}
	}
	return time.UnixMilli(all[n-1].GaveUp)
}

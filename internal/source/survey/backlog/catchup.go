package backlog

import (
	"iter"
	"time"

	"github.com/kscope/kscope/record"
)

// A writer that keeps up sends each batch within its linger time, so the timestamps of a batch are close together. A writer that stores a
// backlog with its original timestamps fills its batches at once, so each of them spans a long time.

const (
	// wideBatch is the least span of the timestamps in a batch of a backlog. It is above the linger time of most writers.
	wideBatch = 2 * time.Second
	// leastNarrow successive batches that are not wide show that the writer keeps up. Fewer also occur within a backlog.
	leastNarrow = 3
)

// CaughtUp returns traffic.Arrival.CaughtUp for the record at an offset, given the batches around it. It ignores a backlog that ends after
// now.
func CaughtUp(offset int64, batches iter.Seq[*record.Batch], now time.Time) int64 {
	var newest int64 // the highest timestamp in the wide batches from the offset on
	var before int64 // the highest timestamp in the batch before the present one
	var narrowBefore, narrow int
	hasRecord, keepsUp := false, false
	for x := range batches {
		isWide := !x.LogAppendTime && x.MaxTimestamp-x.BaseTimestamp >= wideBatch.Milliseconds()
		hasRecord = hasRecord || x.BaseOffset <= offset && offset <= x.LastOffset
		if x.Control {
			continue
		}
		overlaps := x.BaseTimestamp < max(newest, before)-wideBatch.Milliseconds()/2
		before = x.MaxTimestamp
		switch {
		case !hasRecord && isWide:
			narrowBefore = 0
		case !hasRecord:
			narrowBefore++
		case !isWide:
			narrow++
		case overlaps, x.MaxTimestamp > now.UnixMilli():
			return 0 // event times also make batches wide, and so does a second writer with a long linger time
		default:
			newest, narrow = x.MaxTimestamp, 0
		}
		keepsUp = keepsUp || max(narrowBefore, narrow) >= leastNarrow
		if narrow >= leastNarrow {
			break
		}
	}
	if !keepsUp {
		return 0 // this writer may always send wide batches
	}
	return newest
}

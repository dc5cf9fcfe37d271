package model

import (
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/places"
)

// TestSparePointsKeepsAges checks that the thinning in a large cluster does not change the age of an unread record.
func TestSparePointsKeepsAges(t *testing.T) {
	const polls, interval, batch = 24, 15, 100
	// play returns the ages after each poll, and the points that remain of a partition whose reader keeps up.
	play := func(partitions int32) (ages [polls][3]time.Duration, points int) {
		c := New(builtinCodec)
		for i := range partitions {
			c.partition("orders", i)
		}
		var cursors [3]*Cursor
		for i := range cursors {
			cursors[i] = c.ReplayCursor(c.ReplayGroup("billing"), places.Of("orders", int32(i)))
		}
		for poll := range polls {
			end := func(poll int) int64 { return int64(batch * (poll + 1) * (poll + 1)) } // the rate changes
			keepsUp, stops, isLate := end(poll-1), end(min(poll, 12)-1), end(max(poll-5, 0))
			for i, offset := range []int64{keepsUp, stops, isLate} {
				cursors[i].Partition.sampleEnd(end(poll), seenAt(poll*interval))
				cursors[i].commits(offset, seenAt(poll*interval))
			}
			c.sparePoints()
			for i, u := range cursors {
				ages[poll][i], _ = u.Partition.Age(u.Committed.V, atSecond(poll*interval))
			}
		}
		return ages, len(cursors[0].Partition.arrivals.Steps())
	}
	want, all := play(3)
	got, kept := play(manyPartitions + 1)
	if got != want {
		t.Errorf("got the ages\n%v\nwant\n%v", got, want)
	}
	if kept >= fewPoints || all <= fewPoints {
		t.Errorf("a large cluster keeps %d points, and a small one %d", kept, all)
	}
}

package consumerlag

import (
	"testing"
	"time"
)

// backlogOfTwo is a reader that works off the first of two partitions, and has no commit in the second one.
type backlogOfTwo struct {
	Flow
	logs   [2]Curve
	tracks [2]*Track
}

const (
	oldRecords = 700
	readEach   = 30 // in 5 s
)

func newBacklogOfTwo() *backlogOfTwo {
	b := &backlogOfTwo{}
	for i := range b.logs {
		b.logs[i].Add(at(-4000), 0)
		b.logs[i].Add(at(-3999), oldRecords)
		b.logs[i].Add(at(100), oldRecords)
	}
	b.tracks[0] = b.NewTrack(&b.logs[0])
	return b
}

// seatSecond gives the second partition a new track.
func (b *backlogOfTwo) seatSecond(p Point) {
	b.tracks[1] = b.NewTrack(&b.logs[1])
	b.tracks[1].Add(p)
}

func (b *backlogOfTwo) read(from, to int64) {
	for second := from; second <= to; second += 5 {
		b.tracks[0].Add(Point{At: at(float64(second)), Offset: second / 5 * readEach, IsExact: true})
		b.Settle(at(float64(second)))
	}
}

func (b *backlogOfTwo) wantFall(t *testing.T, second float64) {
	t.Helper()
	p := &Present{Now: at(second), Start: at(0), HasReader: true, GoesOn: true, Interval: 5 * time.Second}
	for _, track := range b.tracks {
		lag := oldRecords - track.offset
		p.Heads = append(p.Heads, Head{Track: track, Offset: track.offset, Waiting: lag, Lag: lag, Seen: p.Now})
	}
	if s := Judge(&b.Flow, p, Tolerance{Default, ByDefault}); s.State != CatchesUp || s.Trend.Before <= s.Trend.After {
		t.Errorf("got %v with %+v, want a lag that falls", s.State, s.Trend)
	}
	if whole := b.excursion.whole(); whole.rise() >= 0 {
		t.Errorf("the lag of the excursion goes from %d to %d", whole.from.lag, whole.to.lag)
	}
}

func TestPartitionThatAHistoryLacksIsNoRise(t *testing.T) {
	replay, b := newBacklogOfTwo(), newBacklogOfTwo()
	replay.read(5, 25)
	b.read(25, 25)
	b.seatSecond(Point{At: at(25)})
	b.Recall(&replay.Flow, func(track *Track) *Track { return map[*Track]*Track{b.tracks[0]: replay.tracks[0]}[track] })
	b.read(30, 60)
	b.wantFall(t, 60)
}

func TestFirstCommitAmongOlderRecordsIsNoRise(t *testing.T) {
	b := newBacklogOfTwo()
	b.seatSecond(Point{At: at(0), Offset: oldRecords}) // the reader may have skipped them
	b.read(5, 25)
	b.seatSecond(Point{At: at(30), Offset: readEach, IsExact: true})
	b.read(30, 60)
	b.wantFall(t, 60)
}

func TestFetchedTimestampReplacesAnEstimate(t *testing.T) {
	var f Flow
	var log Curve
	log.Add(at(0), oldRecords)
	track := f.NewTrack(&log)
	track.Add(Point{At: at(0), Offset: 81, Written: at(-3000)})
	track.Add(Point{At: at(10), Offset: 81, Written: at(-1800), IsRecord: true})
	if wait, atLeast := track.Wait(81, at(10)); wait != 1810*time.Second || atLeast {
		t.Errorf("got a wait of %v, as a lower limit: %t", wait, atLeast)
	}
}

func TestWaitOfAReplayIsALowerLimitUntilAllPartitionsHaveCommits(t *testing.T) {
	b := newBacklogOfTwo()
	b.read(5, 50)
	b.seatSecond(Point{At: at(50), Offset: oldRecords})
	p := &Present{Now: at(50), Start: at(0), HasReader: true, Heads: []Head{
		{Track: b.tracks[0], Offset: 300, Waiting: 400, Lag: 400, Seen: at(50)},
		{Track: b.tracks[1], Offset: oldRecords, Oldest: 2 * time.Hour, Seen: at(50)},
	}}
	if s := Judge(&b.Flow, p, Tolerance{Default, ByDefault}); !s.AtLeast {
		t.Errorf("the wait of %v is given as exact", s.Wait)
	}
}

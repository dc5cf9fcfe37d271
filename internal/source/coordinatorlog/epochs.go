package coordinatorlog

import (
	"time"

	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/record"
)

const (
	// LongSilence is more than a log pauses when its leader fails and another one takes over.
	LongSilence = 25 * time.Second
	// BusyWrites is the number of batches that a busy log gets within BusyTime.
	BusyWrites = 3
	// BusyTime is the time before a silence in which batches are counted.
	BusyTime = time.Minute
)

// Reach is the highest offset that a group has committed with a leader epoch. Its times are milliseconds since 1970.
type Reach struct {
	places.Place
	Group      string
	Epoch      int32
	Offset, At int64
	Next       int64 // the time of the group's first commit with a later epoch, or 0
}

// reach adds a commit to the reaches of its cursor.
func (r *Reader) reach(c commit) {
	u := c.cursor
	last := u.reach
	switch {
	case c.offset == traffic.NoOffset && last != nil: // the topic can have been deleted, and the next one has its own epochs
		for _, v := range u.reaches {
			v.Offset = traffic.NoOffset
		}
		u.reach, u.reaches = nil, nil
	case c.leaderEpoch < 0:
	case last == nil || c.leaderEpoch > last.Epoch:
		if last != nil {
			last.Next = r.now
		}
		u.reach = &Reach{Place: places.Of(u.Topic, u.Partition), Group: u.group, Epoch: c.leaderEpoch, Offset: c.offset, At: r.now}
		u.reaches = append(u.reaches, u.reach)
		r.reaches = append(r.reaches, u.reach)
	case c.leaderEpoch == last.Epoch && c.offset > last.Offset:
		last.Offset, last.At = c.offset, r.now
	}
}

// Reaches returns how far each group has got in each leader epoch of its partitions.
func (r *Reader) Reaches() (all []Reach) {
	for _, v := range r.reaches {
		if v.Offset != traffic.NoOffset {
			all = append(all, *v)
		}
	}
	return all
}

// rhythm has the leader epoch and the times of the last batches.
type rhythm struct {
	epoch int32
	times [BusyWrites]int64 // the newest comes first
}

// noteBreak adds the time before a batch to the elections and the silences of the log.
func (r *Reader) noteBreak(b *record.Batch, isAfterGap bool) {
	last := &r.rhythm
	between := traffic.Interval{From: last.times[0], To: r.now}
	if between.From != 0 && last.epoch >= 0 && b.LeaderEpoch > last.epoch {
		r.Elections = append(r.Elections, between)
	}
	wasBusy := between.From-last.times[BusyWrites-1] <= BusyTime.Milliseconds()
	if between.From != 0 && wasBusy && !isAfterGap && between.To-between.From >= LongSilence.Milliseconds() {
		r.Silences = append(r.Silences, between)
	}
	copy(last.times[1:], last.times[:])
	last.times[0], last.epoch = r.now, b.LeaderEpoch
}

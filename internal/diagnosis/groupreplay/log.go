package groupreplay

import (
	"math"
	"sort"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// marks are offsets in the order of their times.
type marks []traffic.Mark

// upTo returns the number of marks that are not after a time.
func (m marks) upTo(at int64) int {
	return sort.Search(len(m), func(i int) bool { return m[i].At > at })
}

// lastIndex returns the index of the last mark with an offset, or -1.
func (m marks) lastIndex(offset int64) int {
	i := len(m) - 1
	for i >= 0 && m[i].Offset != offset {
		i--
	}
	return i
}

// at returns the last offset up to a time, or traffic.NoOffset.
func (m marks) at(at int64) int64 {
	if n := m.upTo(at); n > 0 {
		return m[n-1].Offset
	}
	return traffic.NoOffset
}

// partitionLog is a log with the curve that its probes give.
type partitionLog struct {
	*traffic.LogHistory
	ends     consumerlag.Curve // empty if the log is untimed, or not loaded
	to       int64             // the end of the history
	settings *model.Settings   // of its topic; nil if they are unknown
	floors   marks             // by their offsets: no record from each offset on has arrived before its time

	isUntimed       bool // the timestamps do not show when the records were written
	isTransactional bool
}

func newLog(log *traffic.LogHistory, to int64) *partitionLog {
	c := &partitionLog{LogHistory: log, to: to}
	c.load()
	c.isUntimed = !c.isDated()
	return c
}

// load builds the curve, which is four times as large as the probes.
func (c *partitionLog) load() {
	if c.isUntimed || c.isDated() {
		return
	}
	log, to := c.LogHistory, c.to
	var last traffic.Mark
	put := func(at, offset int64) {
		if !c.isDated() {
			last = traffic.Mark{At: at, Offset: offset}
		}
		if at >= last.At && offset >= last.Offset {
			c.ends.Extend(time.UnixMilli(last.At), time.UnixMilli(at), offset)
			last = traffic.Mark{At: at, Offset: offset}
		}
	}
	floors, earliest := c.floors, int64(math.MinInt64)
	add := func(at, offset int64) {
		for ; len(floors) > 0 && floors[0].Offset < offset; floors = floors[1:] {
			if c.isDated() {
				put(max(min(at, floors[0].At), earliest), floors[0].Offset)
				put(floors[0].At, floors[0].Offset)
			}
			earliest = max(earliest, floors[0].At)
		}
		put(max(at, earliest), offset)
	}
	for _, p := range log.Probes {
		// Otherwise the record that the probe would have returned can have been removed.
		if !log.Compacted && (p.Offset > log.Start || log.Start == 0) {
			add(p.Asked, p.Offset)
			add(min(p.Written, to), p.Offset)
		}
		if p.Offset < log.End {
			add(min(p.Written, to), p.Offset+1)
		}
	}
	if len(log.Probes) > 0 {
		add(to, log.End)
	}
}

func (c *partitionLog) release() { c.ends = consumerlag.Curve{} }

func (c *partitionLog) isDated() bool { return len(c.ends.Steps()) > 0 }

// first returns the first point of a log that is dated.
func (c *partitionLog) first() traffic.Mark { return markOf(c.ends.Steps()[0]) }

func markOf(s consumerlag.Step) traffic.Mark {
	return traffic.Mark{At: time.Unix(0, s.Last).UnixMilli(), Offset: s.End}
}

// reached returns an end that the log certainly had at a time, or traffic.NoOffset.
func (c *partitionLog) reached(at int64) int64 {
	if !c.isDated() || at < c.first().At {
		return traffic.NoOffset
	}
	return c.ends.EndAt(time.UnixMilli(at))
}

// likelyEnd is like reached, but assumes that records arrive evenly between probes.
func (c *partitionLog) likelyEnd(at int64) int64 {
	if end, ok := c.ends.Estimate(time.UnixMilli(at)); ok {
		return end
	}
	return traffic.NoOffset
}

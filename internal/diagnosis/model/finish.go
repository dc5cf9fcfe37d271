package model

import (
	"time"

	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/traffic"
)

// Finish is how a group has reached the end of a log. It is zero if that is unknown.
type Finish struct {
	At   time.Time
	Rate float64 // offsets per second before that
}

func (c *Cluster) recallFinishes(g *Group, past *traffic.GroupHistory) {
	var unpacker traffic.Unpacker
	for _, x := range past.Cursors {
		u := c.cursors.Peek(cursorKey{group: g, partition: c.partitions.Peek(places.Of(x.Topic, x.Partition))})
		commits := unpacker.Marks(x)
		if u == nil || len(commits) == 0 {
			continue
		}
		first, last := riseOf(commits), commits[len(commits)-1]
		if at := time.UnixMilli(last.At); last.Offset >= u.Partition.End.V && first.At < last.At {
			rate := float64(last.Offset-first.Offset) / at.Sub(time.UnixMilli(first.At)).Seconds()
			own(c, &u.Jumps).Finish = Finish{at, rate}
		}
	}
}

// riseOf returns the first of the last few commits between which the offset was neither deleted nor set back.
func riseOf(commits []traffic.Mark) traffic.Mark {
	const most = 10
	i := len(commits) - 1
	for ; i > max(len(commits)-most, 0); i-- {
		if before := commits[i-1].Offset; before < 0 || before > commits[i].Offset {
			break
		}
	}
	return commits[i]
}

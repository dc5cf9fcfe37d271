package model

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
)

// Cut is a range of offsets that the log of an Asked cluster has lost.
type Cut struct {
	Evidence // the rounds in which the log ended before To
	From, To int64
}

// AppendRises appends the numbers of offsets by which the end of the log was seen to advance after a time.
func (p *Partition) AppendRises(all []Rise, since time.Time) []Rise {
	points := p.arrivals.Steps()
	for i := 1; i < len(points); i++ {
		if time.Unix(0, points[i].Last).After(since) {
			all = append(all, Rise{points[i].Last, points[i].End - points[i-1].End})
		}
	}
	return all
}

// Rise is an advance of the end of a log.
type Rise struct {
	At      int64 // in nanoseconds since 1970
	Offsets int64
}

// compareEnds notes an end that has gone back. Rounds ask one after the other, so no response overtakes another one.
func (c *Cluster) compareEnds(p *Partition, end int64, s Seen) {
	switch {
	case !c.Asked || !s.At.After(p.End.At):
	case end < p.End.V:
		own(c, &p.Trouble).Truncated = Cut{From: end, To: p.End.V}
		p.Truncated.Add(p.End.Seen, 0)
		p.Truncated.Add(s, 1)
		p.forgetEnds()
	case end < p.Truncated.To:
		p.Truncated.Count++
	}
}

func (p *Partition) forgetEnds() {
	p.End, p.Stable, p.arrivals = Value[int64]{}, Value[int64]{}, consumerlag.Curve{}
}

// replaceLog notes the offsets that groups with members had left to read in a partition of an Asked cluster whose topic has
// got another id. Coordinators delete the offsets of a topic with the topic.
func (c *Cluster) replaceLog(p *Partition) {
	t, end := own(c, &p.Trouble), p.End.V
	if t.Truncated.Count == 1 { // the last round has found the new log already
		end = t.Truncated.To
	}
	t.Truncated, t.Replaced, t.afterCopies = Cut{}, Cut{From: end, To: end}, 0
	t.Replaced.Add(Seen{At: cmp.Or(p.End.At, c.Now)}, 0)
	t.Replaced.Add(Seen{At: c.Now}, 1)
	for _, u := range p.cursors {
		if offset, ok := u.Offset(); ok && u.lastOwner != nil {
			t.Replaced.From = min(t.Replaced.From, max(offset, p.Start.V))
		} else if ok {
			own(c, &u.Jumps).Forfeited = end - max(offset, p.Start.V)
		}
		u.Committed, u.history = Value[int64]{}, series[sample]{}
		u.leaveFlow()
	}
	p.forgetEnds()
	p.topic.forgetNewest()
	p.topic.Life = nil
}

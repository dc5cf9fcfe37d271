package model

import (
	"math"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/traffic"
)

// This file decides whether a timestamp can stand for the arrival of a record that no poll has seen arrive.

// ClockError is the time by which the clocks of producers and brokers may differ.
const ClockError = time.Minute

// Dating is the evidence about the timestamps of a partition. The zero value is none.
type Dating struct {
	// From is the offset at which the records begin that IsContradicted is about.
	From int64
	// IsConfirmed reports that polls or commits have shown records to arrive at about their timestamps.
	IsConfirmed    bool
	IsContradicted bool
}

// topicDating sums up the partitions of a topic, which share their producers.
type topicDating struct{ isConfirmed, isContradicted bool }

// EarliestArrival returns the time of the last poll that has not seen the record at an offset. It fails if the first poll has seen it, or none has.
func (p *Partition) EarliestArrival(offset int64) (at time.Time, ok bool) {
	at, _, _, ok = p.arrivals.Arrival(offset)
	return at, ok
}

// IsMisdated reports whether the timestamp of the record at an offset says nothing about its arrival.
func (p *Partition) IsMisdated(offset int64) bool { return max(offset, 0) >= p.firstMisdated() }

// firstMisdated returns the offset from which the timestamps do not count. A contradiction elsewhere in the topic only applies as long as no
// partition has confirmed them.
func (p *Partition) firstMisdated() int64 {
	switch all := p.topic.dating; {
	case p.dating.IsContradicted:
		return p.dating.From
	case all.isContradicted && !all.isConfirmed:
		return 0
	}
	return math.MaxInt64
}

// Date replaces the evidence about the timestamps of a partition. The flows forget the timestamps that no longer count.
func (c *Cluster) Date(p *Partition, d Dating) {
	before, topic := p.firstMisdated(), &p.topic.dating
	p.dating = d
	topic.isConfirmed = topic.isConfirmed || d.IsConfirmed
	if p.firstMisdated() < before {
		c.undate(func(o *Partition) bool { return o == p })
	}
	if d.IsContradicted {
		c.doubt(p.topic)
	}
}

// doubt notes that some timestamps of a topic are contradicted.
func (c *Cluster) doubt(t *Topic) {
	isNews := t.dating == topicDating{}
	t.dating.isContradicted = true
	if isNews {
		c.undate(func(p *Partition) bool { return p.topic == t })
	}
}

// undate removes the contradicted timestamps from the tracks of the cursors whose partitions meet a condition.
func (c *Cluster) undate(holds func(*Partition) bool) {
	for _, u := range c.cursors.List() {
		if u.Track != nil && holds(u.Partition) {
			u.Track.Undate(u.Partition.firstMisdated())
		}
	}
	for _, u := range c.uncommitted {
		if u.Track != nil && holds(u.Partition) && u.Partition.IsMisdated(u.origin) {
			u.Track.Undate(0)
			u.leaveFlow() // timestamps have chosen its first offset
		}
	}
}

// checkTimestamps compares the timestamps in a round with the arrivals that the polls have seen, before any of them dates a record.
func (c *Cluster) checkTimestamps(r *traffic.Round) {
	for _, u := range c.cursors.List() {
		p, b := u.Partition, &u.backlog
		if !b.isKnown() || b.Written.IsZero() || p.dating.IsConfirmed {
			continue // a single record does not discredit those that were confirmed
		}
		earliest, _, latest, hasArrived := p.arrivals.Arrival(u.Committed.V)
		isSeen := hasArrived && b.Records > 0 && u.Committed.V < p.End.V
		switch {
		case isSeen && c.Start.Sub(b.Written) > ClockError, b.Written.Sub(r.Ended) > ClockError:
			c.Date(p, Dating{IsContradicted: true})
		case isSeen && !p.dating.IsContradicted && isBetween(b.Written, earliest, latest):
			c.Date(p, Dating{IsConfirmed: true})
		}
	}
	for _, sample := range r.Newest {
		if t := c.topics.Peek(sample.Topic); t != nil && sample.IsDisordered() {
			c.doubt(t)
		}
	}
}

// isBetween reports whether a timestamp agrees with the times of the polls around the arrival of its record.
func isBetween(written, earliest, latest time.Time) bool {
	return earliest.Sub(written) < consumerlag.Strict && written.Sub(latest) < consumerlag.Strict
}

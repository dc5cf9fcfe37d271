package model

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/traffic"
)

// keepLosses adds the records that elections have removed. Polls and groups know different parts of the same loss.
func (c *Cluster) keepLosses(r *traffic.Round) {
	all := r.Losses
	if r.History != nil {
		all = slices.Concat(all, r.History.Losses)
	}
	for _, x := range all {
		i := slices.IndexFunc(c.Losses, func(o traffic.Truncation) bool {
			return o.Topic == x.Topic && o.Partition == x.Partition && o.From == x.From
		})
		if i < 0 {
			c.Losses = append(c.Losses, x)
			continue
		}
		old := &c.Losses[i]
		x.Missed = Earlier(x.Missed, old.Missed)
		x.Seen = Earlier(x.Seen, old.Seen)
		if x.To > old.To {
			*old = x
		}
	}
}

// retainLosses removes the losses that were found before a time.
func (c *Cluster) retainLosses(since time.Time) {
	c.Losses = slices.DeleteFunc(c.Losses, func(x traffic.Truncation) bool { return x.Missed.Before(since) })
}

// recallDowntime adds the outages in a history, which may be nil.
func (c *Cluster) recallDowntime(h *traffic.History) {
	if h == nil || h.Downtime == nil {
		return
	}
	c.Downtime = h.Downtime
	c.IsDowntimeAsked = !h.Background
	kinds := map[traffic.OutageKind]OutageKind{traffic.Offline: Offline, traffic.Unwritable: Unwritable}
	for _, o := range h.Downtime.Outages {
		from, to := o.Times()
		for _, index := range o.Partitions {
			c.recallOutage(c.Partition(places.Of(o.Topic, index)), kinds[o.Kind], Period{from, to})
		}
	}
	for _, a := range h.Downtime.Absences {
		if wait := unconfirmedTime(h.Downtime, a); !wait.To.IsZero() {
			for _, p := range lists.Where(c.partitions.List(), func(p *Partition) bool { return slices.Contains(p.Replicas.V, a.Node) }) {
				c.recallOutage(p, Inferred, wait)
			}
		}
	}
	c.recallWaits(h)
}

// BrokerWait is a past transaction whose producer has waited for a broker that had failed.
type BrokerWait struct {
	traffic.Abort
	Absence traffic.Absence
}

// recallWaits finds the long transactions that have begun when a broker failed on which they depend, and have ended in its absence or
// with it. Each counts as an outage of its topics.
func (c *Cluster) recallWaits(h *traffic.History) {
	c.BrokerWaits = nil
	for _, t := range slices.Concat(h.Holds, h.Aborts) {
		open := Period{time.UnixMilli(t.Began), time.UnixMilli(t.At)}
		if open.Length(open.To) <= Failover {
			continue
		}
		written := lists.Map(lists.Flat(t.Topics, c.PlacesOf), c.Partition)
		i := slices.IndexFunc(h.Downtime.Absences, func(a traffic.Absence) bool {
			fenced, back := a.Times()
			hasReplica := func(p *Partition) bool { return p != nil && slices.Contains(p.Replicas.V, a.Node) }
			isThen := fenced.Sub(open.From).Abs() <= Failover && open.To.Before(back.Add(longestReturn))
			isNeeded := slices.ContainsFunc(written, hasReplica) || hasReplica(c.Coordinator(TransactionsTopic, t.ID))
			return !a.Planned && !a.IsOlder && isThen && isNeeded
		})
		if i < 0 {
			continue
		}
		c.BrokerWaits = append(c.BrokerWaits, BrokerWait{t, h.Downtime.Absences[i]})
		for _, p := range written {
			c.recallOutage(p, Inferred, open)
		}
	}
}

// sessionTime is more than common values of broker.session.timeout.ms, whose default is 9 s.
const sessionTime = 20 * time.Second

// unconfirmedTime returns the time for which writes have waited for a broker that had failed, but was not fenced yet. It is zero after a
// controlled shutdown.
func unconfirmedTime(d *traffic.Downtime, a traffic.Absence) (p Period) {
	if a.Planned || a.IsOlder {
		return p
	}
	from, _ := a.Times()
	for _, v := range d.Leaderless { // it can have failed at any time without a quorum
		if lost, elected := v.Times(); !from.Before(lost) && from.Sub(elected) < sessionTime {
			return Period{lost, elected.Add(sessionTime)}
		}
	}
	return Period{from.Add(-sessionTime), from}
}

// recallOutage adds an outage of a partition, which may be nil. It also dates the outage that the first poll already had.
func (c *Cluster) recallOutage(p *Partition, kind OutageKind, period Period) {
	if p == nil {
		return
	}
	t := own(c, &p.Trouble)
	c.polls.hadOutage = true
	for i := range t.Outages {
		if o := &t.Outages[i]; o.IsOlder && kind != Inferred && (period.To.IsZero() || period.To.After(o.First)) {
			o.From, o.First, o.IsOlder = period.From, period.From, false
		}
	}
	if period.To.IsZero() {
		return
	}
	o := PartitionOutage{Period: period, Kind: kind, First: period.From, Last: period.To}
	if !slices.Contains(t.Outages, o) {
		t.Outages = slices.Insert(t.Outages, 0, o)
	}
}

// KnowsBrokersIn reports whether the history shows an outage of brokers in a period, or that there was none.
func (c *Cluster) KnowsBrokersIn(p Period) bool {
	d := c.Downtime
	if d == nil {
		return false
	}
	overlaps := func(o traffic.Outage) bool {
		return o.From < p.To.UnixMilli() && (o.To == 0 || p.From.UnixMilli() < o.To)
	}
	return d.Logged != 0 && d.Logged <= p.From.UnixMilli() || slices.ContainsFunc(d.Outages, overlaps)
}

// HadFailoverAt reports whether the history shows that a broker has failed, or that leaders have changed, at about a time.
func (c *Cluster) HadFailoverAt(at time.Time) bool {
	if c.Downtime == nil {
		return false
	}
	isNear := func(t time.Time) bool { return t.Sub(at).Abs() <= Failover }
	hasFailed := func(a traffic.Absence) bool { return !a.Planned && !a.IsOlder && isNear(time.UnixMilli(a.From)) }
	isThen := func(e traffic.Interval) bool {
		return isNear(time.UnixMilli(e.From)) && e.To-e.From <= LongestHang.Milliseconds()
	}
	return slices.ContainsFunc(c.Downtime.Absences, hasFailed) || slices.ContainsFunc(c.Downtime.Elections, isThen)
}

// MayHaveHadOutage reports whether a broker was already missing at the first poll, or a partition has not worked or was not seen.
func (c *Cluster) MayHaveHadOutage() bool { return len(c.polls.unnamed) > 0 || c.HadOutage() }

// HasSeveralBrokers includes the brokers that are down.
func (c *Cluster) HasSeveralBrokers() bool {
	isReplicated := func(p *Partition) bool { return len(p.Replicas.V) > 1 }
	return len(lists.Where(c.Nodes(), (*Node).Present)) > 1 || slices.ContainsFunc(c.Partitions(), isReplicated)
}

// BrokerFailures returns the periods in which brokers have failed, as the polls or the metadata log show them.
func (c *Cluster) BrokerFailures() (all []Period) {
	for _, n := range c.nodes.List() {
		for _, a := range n.Absences {
			all = append(all, Period{a.Listed, a.From})
		}
	}
	if c.Downtime == nil {
		return all
	}
	for _, a := range lists.Where(c.Downtime.Absences, func(a traffic.Absence) bool { return !a.Planned && !a.IsOlder }) {
		fenced, _ := a.Times()
		all = append(all, Period{fenced.Add(-sessionTime), fenced})
	}
	return all
}

// DownSince returns the time at which the controllers have fenced a broker that is still down, or zero if that is unknown.
func (c *Cluster) DownSince(id int32) (since time.Time) {
	if c.Downtime == nil {
		return since
	}
	for _, a := range c.Downtime.Absences {
		if from, to := a.Times(); a.Node == id && !a.IsOlder && from.Before(c.Start) && to.IsZero() {
			since = from
		}
	}
	return since
}

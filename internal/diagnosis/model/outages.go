package model

import (
	"math"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// This file has the outages of an Asked cluster, and computes who depends on them. File outagepolls.go finds them.

// The internal topics whose leaders are the coordinators.
const (
	OffsetsTopic      = "__consumer_offsets"
	TransactionsTopic = "__transaction_state"
)

// OutageKind is the way in which a partition does not work. Later kinds are more certain.
type OutageKind uint8

// The kinds.
const (
	// Unseen is a partition or a group whose offsets the polls lack.
	Unseen OutageKind = iota + 1
	// Inferred is a time before the first poll in which writes have probably failed, such as a SharedPause.
	Inferred
	// Unconfirmed is a partition with an in-sync replica that does not respond, so that writes with acks=all wait for it.
	Unconfirmed
	// LastReplica is a partition that has lost all but one of three or more in-sync replicas. Its min.insync.replicas is unknown.
	LastReplica
	// Unwritable is a partition with fewer in-sync replicas than a write with acks=all needs.
	Unwritable
	// Offline is a partition without a leader.
	Offline
)

// PartitionOutage is a time in which a partition does not work, or cannot be seen. From is the last time at which it is known to have worked,
// or zero, and To the first time at which it is known to work again.
type PartitionOutage struct {
	Period
	Kind OutageKind
	// First and Last are the first and the last evidence of the outage.
	First, Last time.Time
	// IsOlder reports that the first poll already had the outage, so that only stored writes date it.
	IsOlder bool
	// isConfirmed reports that an outage of the kind Inferred is beyond doubt.
	isConfirmed bool
	isGeneral   bool // it is a SharedPause of all groups
}

// longestReturn is the time that clients need after a long outage. Members that have given up their sessions join again, and the
// coordinator waits for the old sessions, which last 45 s by default.
const longestReturn = time.Minute

// Failover is the longest time from the failure of a broker until the clients use the new leaders of its partitions.
const Failover = 30 * time.Second

// LongestHang is the time within which a client gives up a broker that neither responds nor closes its connections. The requests of
// librdkafka time out after 60 s.
const LongestHang = 90 * time.Second

// appendExcuses appends the time of the outage, with the time that clients need to return. That is no longer than the outage itself.
func (o *PartitionOutage) appendExcuses(all episode.Excuses) episode.Excuses {
	x := episode.Excuse{To: math.MaxInt64 / 2, IsDoubtful: o.Kind <= Inferred && !o.isConfirmed}
	if !o.From.IsZero() {
		x.From = o.From.UnixNano()
	}
	if !o.To.IsZero() {
		x.To = o.To.UnixNano()
		x.Grace = max(min(o.Last.Sub(o.From), longestReturn)-o.To.Sub(o.Last), 0)
	}
	if o.IsOlder || o.isGeneral { // it can have begun at any time up to its first evidence, and with the failure of another broker just before
		all = append(all, episode.Excuse{From: x.From - int64(Failover), To: o.First.UnixNano(), IsDoubtful: true})
		x.From = o.First.UnixNano()
	}
	return append(all, x)
}

// Outages are the outages of some partitions. Each partition has at most one that goes on.
type Outages []PartitionOutage

// mostOutages is the number of outages that a partition or a group keeps.
const mostOutages = 32

// Present returns the most certain outage that goes on, or nil.
func (all Outages) Present() (worst *PartitionOutage) {
	for i := range all {
		if o := &all[i]; o.To.IsZero() && (worst == nil || o.Kind > worst.Kind) {
			worst = o
		}
	}
	return worst
}

// Of returns the outages of some kinds, in a slice that must not be changed.
func (all Outages) Of(kinds ...OutageKind) Outages {
	return slices.Clip(lists.Without(all, func(o PartitionOutage) bool { return !slices.Contains(kinds, o.Kind) }))
}

// Seen returns the outages without those of the kind Unseen, which can be the fault of kscope.
func (all Outages) Seen() Outages {
	return lists.Where(all, func(o PartitionOutage) bool { return o.Kind != Unseen })
}

// Excuses returns the times that count toward nothing that depends on the outages.
func (all Outages) Excuses() episode.Excuses {
	if len(all) == 0 {
		return nil
	}
	excuses := make(episode.Excuses, 0, len(all))
	for i := range all {
		excuses = all[i].appendExcuses(excuses)
	}
	return excuses.With()
}

// retain removes the outages that have ended so long before a time that no history has them.
func (all *Outages) retain(since time.Time) {
	*all = slices.DeleteFunc(*all, func(o PartitionOutage) bool { return !o.To.IsZero() && since.Sub(o.To) > consumerlag.Dormant })
}

// LongPause is longer than a move of the coordinators, or a common commit interval of 30 s.
const LongPause = 45 * time.Second

// SharedPause is a time in which groups with work have made no progress, for a reason that is probably not their own.
type SharedPause struct {
	Period
	Groups []string // those whose records have waited
	// Own has the groups for which it can have lasted longer.
	Own map[string]Period
	// IsGeneral reports that it is longer than a failover, and that no group is known to have gone on. It counts as an outage of all partitions.
	IsGeneral bool
	// Joined is when the last of the groups has joined a general pause, and Resumed the first progress of any group after it.
	Joined, Resumed time.Time
	// IsAtElection reports that leaders have changed at its beginning or its end.
	IsAtElection bool
	// HasStrangers reports that two of the groups have no common topic.
	HasStrangers bool
	// Bystanders is the number of groups outside the selection that have paused for the same time. Records need not have waited for them.
	Bystanders int
}

// IsTold reports whether a pause is longer than a failover.
func (p SharedPause) IsTold() bool { return p.Length(p.To) >= LongPause }

// ShowsBrokers reports whether hardly anything but an outage of brokers can explain a pause.
func (p SharedPause) ShowsBrokers() bool {
	return p.IsAtElection && (p.HasStrangers || p.Bystanders > 0)
}

// RecallSharedPauses replaces the pauses from a time on with those in the history of some groups. A history with fewer groups than an
// earlier one changes nothing, because it lacks the groups that have gone on.
func (c *Cluster) RecallSharedPauses(all []SharedPause, from time.Time, groups int) {
	if groups < c.polls.compared {
		return
	}
	older := lists.Where(c.SharedPauses, func(p SharedPause) bool { return p.From.Before(from) })
	isNew := func(p SharedPause) bool {
		return !slices.ContainsFunc(older, func(o SharedPause) bool { return p.From.Before(o.To) })
	}
	c.SharedPauses, c.polls.compared = append(older, lists.Where(all, isNew)...), groups
	c.dateByPauses()
}

// sharedOutages returns the shared pauses that apply to a group, or to all if the name is "".
func (c *Cluster) sharedOutages(group string) (all Outages) {
	for _, p := range c.SharedPauses {
		switch {
		case slices.Contains(p.Groups, group):
			if own := (Period{Earlier(p.From, p.Own[group].From), Later(p.To, p.Own[group].To)}); own != p.Period {
				all = append(all, PartitionOutage{Period: own, Kind: Inferred, First: own.From, Last: own.To})
			}
		case p.IsGeneral:
			p.To = Earlier(p.To, p.Resumed)
		default:
			continue
		}
		o := PartitionOutage{Period: p.Period, Kind: Inferred, First: Later(p.From, p.Joined), Last: p.To, isGeneral: p.IsGeneral}
		o.isConfirmed = p.IsGeneral && p.ShowsBrokers()
		all = append(all, o)
	}
	return all
}

// ReplayOf makes an empty model the replay of a history of another one, whose outages then apply to it.
func (c *Cluster) ReplayOf(present *Cluster) { c.present = present }

// withOutages returns the model that has the outages.
func (c *Cluster) withOutages() *Cluster {
	if c.present != nil {
		return c.present
	}
	return c
}

// Coordinator returns the partition of an internal topic that stores a group or a transactional id, or nil if that is unknown.
func (c *Cluster) Coordinator(topic, name string) *Partition {
	c = c.withOutages()
	t := c.Topic(topic)
	if t == nil || name == "" {
		return nil
	}
	index, ok := c.polls.traits.Groups.Of(name, t.Partitions.V)
	if !ok {
		return nil
	}
	return c.Partition(places.Of(topic, index))
}

// GroupOutages returns the times in which a group could not commit or rebalance, or could not be seen.
func (c *Cluster) GroupOutages(name string) Outages {
	c = c.withOutages()
	all := c.sharedOutages(name)
	log, g := c.Coordinator(OffsetsTopic, name), c.Group(name)
	if log != nil {
		all = append(all, log.Outages.Of(Inferred, Unwritable, Offline)...)
	}
	if g != nil && g.Protocol == ShareProtocol {
		all = append(all, c.unconfirmedCommits()...)
	}
	switch {
	case g != nil && g.isFollowed: // it has the uncertain ones, unless it has committed
		all = append(all, g.outages...)
	case log != nil:
		all = append(all, log.Outages.Of(Unconfirmed, LastReplica)...)
	}
	return all
}

// unconfirmedCommits returns the time before a general pause that lasts up to the first poll. The log of a coordinator has the commits that
// it could not confirm, so the pause can seem to begin late. A share group has no such commits, and stops at once.
func (c *Cluster) unconfirmedCommits() (all Outages) {
	for _, p := range c.SharedPauses {
		if from := p.From.Add(-LongestHang); p.IsGeneral && p.To.After(c.polls.first) {
			all = append(all, PartitionOutage{Period: Period{from, p.From}, Kind: Inferred, First: from, Last: p.From})
		}
	}
	return all
}

// IsCutOff reports whether a group is in an outage at a time, or has had too little time since to show that it has returned.
func (c *Cluster) IsCutOff(group string, at time.Time) bool {
	g := c.Group(group)
	return slices.ContainsFunc(c.GroupOutages(group), func(o PartitionOutage) bool {
		hasReturned := !o.To.IsZero() && g != nil && g.movedBy.After(o.Last)
		return !hasReturned && Outages{o}.Excuses().Has(at)
	})
}

// PartitionOutages returns the times in which a partition may have got no records, or could not be seen.
func (c *Cluster) PartitionOutages(at Place) Outages {
	c = c.withOutages()
	all := c.sharedOutages("")
	if p := c.Partition(at); p != nil {
		all = append(all, p.Outages...)
	}
	return all
}

// ReaderOutages returns the times in which a group could not make progress in a partition, or could not be seen.
func (c *Cluster) ReaderOutages(group string, at Place) Outages {
	all := c.GroupOutages(group)
	if p := c.withOutages().Partition(at); p != nil {
		all = append(all, p.Outages.Of(Unseen, Inferred, Unwritable, Offline)...)
	}
	return all
}

// TransactionOutages returns the times in which the coordinator of a transactional id could not end a transaction. If the id is ""
// or its partition is hidden, they are those of any coordinator.
func (c *Cluster) TransactionOutages(id string) Outages {
	c = c.withOutages()
	if p := c.Coordinator(TransactionsTopic, id); p != nil {
		return c.PartitionOutages(p.Place)
	}
	all := slices.Concat(c.sharedOutages(""), c.polls.hidden)
	for _, at := range c.PlacesOf(TransactionsTopic) {
		all = append(all, c.PartitionOutages(at)...)
	}
	return all
}

// HadOutage reports whether any outage is known.
func (c *Cluster) HadOutage() bool {
	c = c.withOutages()
	return c.polls.hadOutage || c.SharedPauses != nil
}

// PlacesOf returns the partitions of a topic.
func (c *Cluster) PlacesOf(topic string) (all []Place) {
	if t := c.withOutages().Topic(topic); t != nil {
		for i := range int32(t.Partitions.V) {
			all = append(all, places.Of(topic, i))
		}
	}
	return all
}

// dependencies implements consumerlag.Outages for a cursor.
type dependencies struct {
	cluster *Cluster
	cursor  *Cursor
}

// Excuses implements consumerlag.Outages.
func (d dependencies) Excuses() episode.Excuses {
	if !d.cluster.HadOutage() {
		return nil
	}
	return d.cluster.ReaderOutages(d.cursor.Group.Name, d.cursor.Partition.Place).Excuses()
}

// forgetFailedJoins removes the rebalances and the brief memberships from the outages of a group. Members join again and again
// while their coordinator cannot store the result.
func (c *Cluster) forgetFailedJoins(g *Group) {
	if !c.HadOutage() {
		return
	}
	excuses := c.GroupOutages(g.Name).Seen().Excuses()
	g.Former = slices.DeleteFunc(g.Former, func(m *Member) bool { return excuses.Contain(m.Joined.At, m.Left.At) })
	g.Rebalances = slices.DeleteFunc(g.Rebalances, func(r *Rebalance) bool { return excuses.Has(r.At) })
	g.retainTurnover(time.Time{})
}

// IsOld reports whether something is known, but only from the time before a round.
func (s Seen) IsOld(began time.Time) bool { return s.Known() && s.At.Before(began) }

// OldSince returns the time of the lag if it is from before a round, and otherwise the zero time.
func (u *Cursor) OldSince(round time.Time) (at time.Time) {
	for _, s := range []Seen{u.Group.Polled, u.Partition.End.Seen} {
		if s.IsOld(round) {
			at, round = s.At, s.At
		}
	}
	return at
}

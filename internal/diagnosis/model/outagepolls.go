package model

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/traffic"
)

// This file finds the outages in the polls of an Asked cluster.

// polls is what the next poll needs of the earlier ones to follow outages.
type polls struct {
	first, began  time.Time // the beginnings of the first and of the last poll
	before, ended time.Time // the ends of the last two polls
	firstEnded    time.Time
	traits        Traits
	hadOutage     bool
	compared      int // the number of groups in the history that has the SharedPauses
	// silent has the brokers that Metadata names, but that do not respond, with the end of the first such poll. The time is zero for
	// a broker that has confirmed writes since, because only kscope cannot reach it.
	silent map[int32]time.Time
	// unnamed has the replicas that are missing, and that no Metadata has named as brokers.
	unnamed map[int32]bool
	// hidden are the outages that a partition can have which the user may not see.
	hidden Outages
	// unlisted are the times in which a coordinator did not respond, so that the list of groups can have lacked some.
	unlisted Outages
}

// poll is a poll with the end of the one before it.
type poll struct {
	*traffic.Round
	before time.Time // zero for the first poll
}

// follow continues, begins or ends the last outage. The kind is 0 if there is none.
func (all *Outages) follow(kind OutageKind, p poll) {
	o := all.Present()
	if o != nil && o.Kind == kind {
		o.Last = p.Began
		return
	}
	next := PartitionOutage{Period: Period{From: p.before}, Kind: kind, First: p.Began, Last: p.Began, IsOlder: p.before.IsZero()}
	if o != nil {
		o.To = p.Ended
	}
	if kind != 0 {
		*all = append((*all)[max(len(*all)+1-mostOutages, 0):], next)
	}
}

// refute removes the outage that goes on if it is of a kind, because writes have succeeded in its time.
func (all *Outages) refute(kind OutageKind) {
	*all = slices.DeleteFunc(*all, func(o PartitionOutage) bool { return o.Kind == kind && o.To.IsZero() })
}

// followOutages notes what a poll shows not to work, and what it has missed.
func (c *Cluster) followOutages(r *traffic.Round) {
	if !r.Began.Equal(c.polls.began) { // a check passes its evidence in a second part of the same poll
		c.polls.before = c.polls.ended
	}
	c.polls.first, c.polls.began, c.polls.ended = Earlier(c.polls.first, r.Began), r.Began, r.Ended
	if c.polls.before.IsZero() {
		c.polls.firstEnded = r.Ended
	}
	c.polls.traits = c.Traits()
	p := poll{r, c.polls.before}
	c.findSilent(r)
	var unlisted OutageKind
	if r.Blind || len(c.polls.silent) > 0 {
		unlisted = Unseen
	}
	c.polls.unlisted.follow(unlisted, p)

	var hidden OutageKind
	missing := map[int32]bool{}
	for _, v := range c.partitions.List() {
		kind := c.outageOf(v, r)
		if kind == 0 && len(v.Outages) == 0 && !v.Shrunk.IsOngoing() {
			continue
		}
		t := own(c, &v.Trouble)
		if !c.awaitsSilent(v) && c.hasSilent(v) {
			t.Outages.refute(Unconfirmed)
		}
		t.Outages.follow(kind, p)
		c.polls.hadOutage = c.polls.hadOutage || kind != 0
		for _, id := range c.missingOf(v) {
			missing[id] = true
		}
		if kind == Unconfirmed {
			hidden = Unconfirmed
		}
	}
	c.noteReturns(missing)
	if len(missing) > 1 && c.countOutOfSync(missing) > 1 { // internal topics have three replicas, and need two
		hidden = LastReplica
	}
	c.polls.hidden.follow(hidden, p)
	for _, g := range c.groups.Values() {
		c.followGroup(g, p)
	}
	c.dateOutages(r)
	for _, g := range c.groups.Values() {
		c.forgetFailedJoins(g)
	}
}

// countOutOfSync returns how many of some brokers do not respond, or are in sync for no partition that has a leader.
func (c *Cluster) countOutOfSync(ids map[int32]bool) int {
	left := maps.Clone(ids)
	for _, p := range c.partitions.List() {
		for _, id := range p.InSync.V {
			if left[id] && !p.Leaderless.IsOngoing() && c.polls.silent[id].IsZero() {
				delete(left, id)
			}
		}
	}
	return len(left)
}

// noteReturns notes the return of the brokers that were already down at the first poll.
func (c *Cluster) noteReturns(missing map[int32]bool) {
	for id := range c.polls.unnamed {
		if n := c.Node(id); n != nil && n.Listed.Known() {
			n.Returned = n.Listed.At
		}
	}
	c.polls.unnamed = maps.Clone(missing)
	maps.DeleteFunc(c.polls.unnamed, func(id int32, _ bool) bool { return c.Node(id) != nil && c.Node(id).Listed.Known() })
}

// findSilent notes the brokers that do not respond, and whether writes wait for them.
func (c *Cluster) findSilent(r *traffic.Round) {
	silent := map[int32]time.Time{}
	for _, n := range c.nodes.List() {
		if !n.Present() || !n.Visit.Fails() {
			continue
		}
		since, wasSilent := c.polls.silent[n.ID]
		if !wasSilent {
			since = r.Ended
		}
		// The ends of this poll are newer than its Metadata, so the broker can have left the ISR in between.
		hasGrown := func(p *Partition) bool {
			return slices.Contains(p.InSync.V, n.ID) && p.EndAt(since) > 0 && p.EndAt(c.polls.before) > p.EndAt(since)
		}
		if !since.IsZero() && slices.ContainsFunc(c.partitions.List(), hasGrown) {
			since = time.Time{}
		}
		silent[n.ID] = since
	}
	c.polls.silent = silent
}

func (c *Cluster) hasSilent(p *Partition) bool {
	return slices.ContainsFunc(p.InSync.V, func(id int32) bool {
		_, isSilent := c.polls.silent[id]
		return isSilent
	})
}

// awaitsSilent reports whether the writes to a partition wait for a replica that does not respond.
func (c *Cluster) awaitsSilent(p *Partition) bool {
	return slices.ContainsFunc(p.InSync.V, func(id int32) bool { return !c.polls.silent[id].IsZero() })
}

// outageOf returns how a partition does not work in a poll, or 0.
func (c *Cluster) outageOf(p *Partition, r *traffic.Round) OutageKind {
	least := p.topic.MinInSync
	isShrunk := p.Shrunk.IsOngoing() && c.polls.traits.Of(p.topic).Has(MinInSync)
	switch {
	case p.Leaderless.IsOngoing():
		return Offline
	case isShrunk && len(p.InSync.V) < least.V:
		return Unwritable
	case isShrunk && !least.Known() && len(p.InSync.V) == 1 && len(p.Dropped) > 1:
		return LastReplica
	case c.awaitsSilent(p):
		return Unconfirmed
	case (len(p.cursors) > 0 || p.Held.Count > 0) && p.End.IsOld(r.Began): // polls need not ask for the other ends
		return Unseen
	}
	return 0
}

// missingOf returns the replicas of a partition that are not in sync or do not respond.
func (c *Cluster) missingOf(p *Partition) []int32 {
	return lists.Where(p.Replicas.V, func(id int32) bool {
		isDropped := p.Shrunk.IsOngoing() && slices.Contains(p.Dropped, id)
		isLast := p.Leaderless.IsOngoing() && (c.Node(id) == nil || !c.Node(id).Present())
		return isDropped || isLast || !c.polls.silent[id].IsZero()
	})
}

// followGroup notes whether a poll has missed a group, and whether its coordinator may be unable to write. A commit disproves that.
func (c *Cluster) followGroup(g *Group, p poll) {
	doubts := c.polls.hidden
	if log := c.Coordinator(OffsetsTopic, g.Name); log != nil {
		doubts = log.Outages.Of(Unconfirmed, LastReplica)
	}
	if !g.isFollowed { // its coordinator may only list it since the end of an outage
		g.outages, g.isFollowed = lists.Where(doubts, func(o PartitionOutage) bool { return !o.To.IsZero() }), true
	}
	doubt := doubts.Present()
	var kind OutageKind
	switch {
	case g.Status.IsOld(p.Began) || g.Polled.IsOld(p.Began):
		kind = Unseen
	case doubt == nil:
	case g.movedAfter.After(doubt.First):
		g.outages.refute(doubt.Kind)
	default:
		kind = doubt.Kind
	}
	if len(g.outages) == 0 && kind != Unseen && doubt != nil && doubt.IsOlder {
		p.before = time.Time{} // a poll has only found the group late
	}
	g.outages.follow(kind, p)
	c.polls.hadOutage = c.polls.hadOutage || kind != 0
}

// dateOutages dates the outages that the first poll already had. Partitions that lack the same replicas have stopped working together,
// and that was after the last write to any of them.
func (c *Cluster) dateOutages(r *traffic.Round) {
	isUndated := func(p *Partition) bool {
		o := p.Outages.Present()
		return o != nil && o.IsOlder
	}
	undated := lists.Where(c.partitions.List(), isUndated)
	if undated == nil {
		return
	}
	writes := c.lastWrites(r)
	var latest time.Time
	for _, same := range lists.GroupBy(undated, func(p *Partition) string { return fmt.Sprint(slices.Sorted(slices.Values(c.missingOf(p)))) }) {
		var last time.Time
		for _, p := range same {
			o, at := p.Outages.Present(), Earlier(writes[p], c.polls.first)
			mayGoOn := o.Kind == LastReplica && c.polls.first.Sub(at) < consumerlag.Strict
			if !writes[p].IsZero() && !mayGoOn {
				last = Later(last, at)
			}
		}
		for _, p := range same {
			p.Outages.date(last)
		}
		if len(c.missingOf(same[0])) > 1 || c.awaitsSilent(same[0]) {
			latest = Later(latest, last)
		}
	}
	c.polls.hidden.date(latest)
	for _, g := range c.groups.Values() {
		g.outages.date(latest)
	}
}

// dateByPauses dates the refusals of commits that the first poll already had. Some group has committed until the general pause began.
func (c *Cluster) dateByPauses() {
	pause := lists.Find(c.SharedPauses, func(p SharedPause) bool {
		return p.IsGeneral && p.From.Before(c.polls.first) && p.To.After(c.polls.first)
	})
	for _, at := range c.PlacesOf(OffsetsTopic) {
		p := c.Partition(at)
		if p != nil && len(p.Outages) > 0 && p.Outages[0].IsOlder && p.Outages[0].Kind == Unwritable {
			p.Outages[0].From = Later(p.Outages[0].From, pause.From)
		}
	}
}

// date moves the beginning of the outage that goes on to the time of a write, if no poll has seen it begin.
func (all Outages) date(written time.Time) {
	if o := all.Present(); o != nil && o.IsOlder {
		o.From = Later(o.From, written)
	}
}

// lastWrites returns the times of the newest records that a poll has read. Brokers only return records that all in-sync replicas have.
func (c *Cluster) lastWrites(r *traffic.Round) map[*Partition]time.Time {
	all := map[*Partition]time.Time{}
	add := func(p *Partition, at time.Time) { all[p] = Later(all[p], at) }
	for _, u := range c.cursors.List() {
		if b := u.Backlog(); b != nil {
			add(u.Partition, Later(b.Written, b.Newest))
		}
	}
	for _, sample := range r.Newest {
		// The sample does not say which partition has its newest record.
		same := lists.Map(c.PlacesOf(sample.Topic), c.Partition)
		if len(same) > 0 && !slices.ContainsFunc(same, func(p *Partition) bool { return p == nil || p.Outages.Present() == nil }) {
			add(same[0], sample.Pace.Last)
		}
	}
	if r.History != nil {
		for _, log := range r.History.Logs {
			for _, x := range lists.Where(log.Probes, func(x traffic.Probe) bool { return x.Offset < log.End }) {
				add(c.Partition(places.Of(log.Topic, log.Partition)), time.UnixMilli(x.Written))
			}
		}
		for _, g := range slices.Concat(r.History.Groups, r.History.Bystanders) {
			for _, u := range g.Cursors {
				add(c.Coordinator(OffsetsTopic, g.Name), time.UnixMilli(u.Last))
			}
		}
	}
	return all
}

// retainOutages removes the outages that no history has any more.
func (c *Cluster) retainOutages(since time.Time) {
	for _, p := range c.partitions.List() {
		if len(p.Outages) > 0 {
			p.Outages.retain(since)
		}
	}
	for _, g := range c.groups.Values() {
		g.outages.retain(since)
	}
	c.polls.hidden.retain(since)
}

// IsInFirstPoll reports whether a time is no later than the end of the first poll, so that what was seen then can be much older.
func (c *Cluster) IsInFirstPoll(at time.Time) bool {
	return c.polls.firstEnded.IsZero() || !at.After(c.polls.firstEnded)
}

// MayHaveMissed reports whether a group that a poll has first listed at a time can be much older.
func (c *Cluster) MayHaveMissed(at time.Time) bool { return c.polls.unlisted.Excuses().Has(at) }

// ReturnDue returns the time by which groups go on if the first poll has just missed an outage. It is zero unless a broker was already
// missing then, and none of several groups has committed since.
func (c *Cluster) ReturnDue() (none time.Time) {
	if len(c.polls.unnamed) == 0 {
		return none
	}
	groups := c.Groups()
	if len(groups) < 2 || slices.ContainsFunc(groups, func(g *Group) bool { return !g.movedBy.IsZero() }) {
		return none
	}
	return c.polls.first.Add(Failover)
}

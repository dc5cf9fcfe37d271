package model

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/traffic"
)

// In a large cluster, a flow that keeps up is at rest, which saves most of its memory: its cursors store their offsets, but have
// no history, and neither package consumerlag nor the rules examine them. The flow wakes in the first poll in which one of its
// records has waited, or in which its group or its topic shows anything else that is unusual.

// restlessWait is the age from which a record that waits wakes its flow.
const restlessWait = 10 * time.Second

// IsAtRest reports whether the flow of a cursor keeps up, and therefore has no Flow and no Track.
func (u *Cursor) IsAtRest() bool { return u.isAtRest }

// HasMoved reports whether the flow of a cursor has shown progress.
func (u *Cursor) HasMoved() bool {
	return u.Flow != nil && u.Flow.HasMoved() || u.isAtRest && u.Commits.Count > 0
}

// isQuiet reports whether a poll shows nothing about a cursor but that its member keeps up.
func (u *Cursor) isQuiet(began time.Time) bool {
	b := u.Backlog()
	isCurrent := b != nil && !u.Committed.IsOld(began) && !u.Partition.End.IsOld(began)
	isOrdinary := u.Owner != nil && u.share == nil && len(u.Leaps) == 0 && u.outside == nil
	if !isCurrent || !isOrdinary || b.Lost > 0 {
		return false
	}
	if b.Method != traffic.Estimated {
		return u.Committed.V == u.Partition.End.V
	}
	age, method := u.TimestampAge(u.Committed.At)
	return method != "" && age < restlessWait
}

// news contains the groups and topics in which a poll has found something unusual. Their flows must be awake.
type news struct {
	groups map[*Group]bool
	topics map[*Topic]bool
}

func (n news) add(u *Cursor) { n.groups[u.Group], n.topics[u.Partition.topic] = true, true }

func (n news) has(u *Cursor) bool { return n.groups[u.Group] || n.topics[u.Partition.topic] }

// findNews returns the news of a poll. The flows of a topic wake together, because one can be the successor of another.
func (c *Cluster) findNews(r *traffic.Round) news {
	n := news{map[*Group]bool{}, map[*Topic]bool{}}
	if r.History != nil { // it needs the tracks
		for _, g := range r.History.Groups {
			n.groups[c.Group(g.Name)] = true
		}
	}
	for key := range c.uncommitted {
		n.groups[key.group] = true
	}
	for _, same := range CursorsByReading.In(c) {
		u := same[0]
		isQuiet := !slices.ContainsFunc(same, func(u *Cursor) bool { return !u.isQuiet(r.Began) })
		lacksCommits := len(same) < u.Partition.topic.Partitions.V
		if !isQuiet || lacksCommits || u.Group == nil || c.IsWatched != nil && c.IsWatched(u.Group.Name) {
			n.add(u)
		}
	}
	return n
}

// mayRest reports whether a flow that is awake has nothing left that its judge or the rules need.
func (f *Consumption) mayRest(now time.Time) bool {
	return now.Sub(f.newsAt) >= traffic.Recent && len(f.Episodes()) == 0 && f.Habits().IsPrompt()
}

// rest puts the flows without news at rest, and wakes the others.
func (c *Cluster) rest(r *traffic.Round, cursors []*Cursor) {
	isLarge := c.partitions.Len() > manyPartitions
	var n news
	if isLarge {
		n = c.findNews(r)
	}
	for _, u := range cursors {
		hasNews := !isLarge || n.has(u)
		if hasNews && u.isAtRest {
			c.wake(u)
		}
		switch {
		case hasNews && u.Flow != nil:
			u.Flow.newsAt = r.Ended
		case !hasNews && (u.Flow == nil || u.Flow.mayRest(r.Ended)):
			u.leaveFlow()
			u.isAtRest = true
		}
	}
}

// wake gives a cursor a track, which begins with the poll that first had its offset. Its commits so far are the rhythm of its flow.
func (c *Cluster) wake(u *Cursor) {
	u.isAtRest = false
	c.follow(u, u.Moved, false)
	if u.Flow != nil {
		u.Flow.AddPromptPast(u.Commits.First, u.Commits.Last, u.Commits.Count, restlessWait)
	}
}

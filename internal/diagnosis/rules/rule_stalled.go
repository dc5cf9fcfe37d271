package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var stalled = &rule{
	name:     "stalled",
	severity: warning,
	kind:     finding.Harm,
	cause:    "consumer-stalled",
	needs:    traffic.Messages,
	asked:    aboutClients,
	follows:  []*rule{slowPoll, sessionExpired, duplicateInstanceID, stuck, mixedFormats, mixedSubscriptions, openTransaction, rebalanceLoop, notAuthorized, noLeader, noCoordinator, nodeDown},
	doc: doc("A group with members does not move its offset for 15 s, and for four of its usual intervals, although records wait, " +
		"or although it got records up to its last Fetch."),
	find: findStalled,
}

func findStalled(q *inquiry) {
	stoppedFetching(q)
	for _, all := range q.byReader(func(u *model.Cursor) bool { return q.stalledFor(u) > 0 && !q.isStuck(u) }) {
		u, sum := all[0], int64(0)
		for _, o := range all {
			lag, _ := o.Lag()
			if o.Committed.V < 0 {
				lag = backlog(o)
			}
			sum += lag
		}
		from, _ := progress(u)
		length := q.stalledFor(u)
		v := seenAt(u.Committed.Seen, u.Partition.End.Seen)
		v.First, v.Last = active(u).Add(-length), active(u)
		f := q.reads(v, all, "%s makes no progress: it is stuck at offset %d of %s for %s, with a lag of %s",
			reader(u), from, u.Partition.Place, duration(length), count(sum, "record"))
		if len(all) > 1 {
			f.say("That is the lag of %s together", places(each(all, cursorPlace)))
		}
		if u.Owner != nil {
			f.say("The partition is assigned to %s, which stayed in the group", u.Owner.Name())
		}
		f.deleted(all)
		if usual, who := commitInterval(u.Group); mayStillCommit(u, length) {
			f.Severity, f.Remedy = notice, "Watch it for longer."
			f.Text = fmt.Sprintf("Group %s has stayed at offset %d of %s for %s, with a lag of %s", u.Group.Name, u.Committed.V, u.Partition.Place, duration(length), count(sum, "record"))
			f.say("It may be stuck, or only between two commits. %s commit every %.0f s by default", who, usual.Seconds())
		}
	}
}

// notFetching returns the member that has a cursor, and for how long it has stayed in its group
// without a Fetch. Consumers keep fetching while they wait for records, so that needs no lag,
// which traffic without the producers cannot show. The time is 0 if that is normal for the group.
func (q *inquiry) notFetching(u *model.Cursor) (*model.Member, time.Duration) {
	if u.Group == nil || u.Client == nil || u.Commits.Count < 2 || !u.Client.LastFetch.Known() {
		return nil, 0
	}
	last, usual := u.Client.LastFetch.At, u.Commits.Span()/time.Duration(u.Commits.Count-1)
	since, least := last, max(15*time.Second, 4*usual)
	if u.Moved.After(since) {
		since = u.Moved
	}
	// It may have lost its partitions, or read them from a broker that the traffic lacks.
	changed := u.Partition.Leader.At.After(last) && slices.ContainsFunc(q.LeaderChanges, func(c model.LeaderChange) bool { return c.Place == u.Partition.Place })
	if u.Group.Heard.At.Sub(since) < least || last.Sub(u.Delivered.At) > least || changed {
		return nil, 0
	}
	for _, m := range u.Group.Members() {
		if m.Client == u.Client && m.Heard.At.Sub(since) >= least && m.Rejoined.Before(u.Delivered.At) && m.Assigned.At.Before(u.Delivered.At) {
			return m, m.Heard.At.Sub(last)
		}
	}
	return nil, 0
}

// stoppedFetching adds the stalled groups of which the traffic shows no lag.
func stoppedFetching(q *inquiry) {
	lagging := map[*model.Group]bool{}
	all := q.cursors(func(u *model.Cursor) bool {
		lagging[u.Group] = lagging[u.Group] || q.stalledFor(u) > 0
		m, _ := q.notFetching(u)
		return m != nil
	})
	type key struct {
		group  *model.Group
		client *model.Client
	}
	for _, same := range groupBy(where(all, func(u *model.Cursor) bool { return !lagging[u.Group] }), func(u *model.Cursor) key { return key{u.Group, u.Client} }) {
		u := same[0]
		m, length := q.notFetching(u)
		f := q.reads(seenAt(u.Client.LastFetch, m.Heard), same, "%s makes no progress on %s: %s has not fetched for %s",
			reader(u), places(each(same, cursorPlace)), m.Name(), duration(length))
		f.say("It got records until then, and still sends heartbeats, so it is blocked or paused. It is stuck at offset %d of %s", u.Committed.V, u.Partition.Place)
	}
}

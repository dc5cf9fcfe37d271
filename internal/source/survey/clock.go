package survey

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/tape"
)

// This file compares the local clock with the clocks of the brokers. A wrong clock would make each record seem older or younger.

const (
	// leastSkew is the error from which the local clock is replaced. It is below the lowest tolerance for a lag.
	leastSkew = 10 * time.Second
	// commitWait is how long brokers are asked to wait for a commit, at most commitWaits times.
	commitWait  = time.Second
	commitWaits = 3
)

// now returns the time of the cluster.
func (s *survey) now() time.Time { return s.out.at(time.Now()) }

// clockCheck has the ends of the coordinators' logs, and what their timestamps show.
type clockCheck struct {
	ends map[partition]int64
	// isRight reports that a coordinator has just written a record by the local clock, and none in its future.
	isRight bool
}

func (s *survey) checkClock() (c clockCheck) {
	if !s.TimeLag {
		return clockCheck{isRight: true}
	}
	now := time.Now()
	times := map[partition][]int64{}
	for _, p := range s.topics[journal.Offsets] {
		times[partition{journal.Offsets, p.index}] = []int64{latest, now.Add(-leastSkew).UnixMilli(), now.Add(leastSkew).UnixMilli()}
	}
	c.ends = map[partition]int64{}
	hasRecent, hasFuture := false, false
	for p, found := range s.lookUp(times) {
		c.ends[p] = found[0].Offset
		hasRecent = hasRecent || found[1].Offset >= 0
		hasFuture = hasFuture || found[2].Offset >= 0
	}
	c.isRight = hasRecent && !hasFuture
	return c
}

// setClock opens the outlet. It only asks for the time if that can change a verdict.
func (s *survey) setClock(ctx context.Context, c clockCheck) {
	var skew time.Duration
	if !c.isRight && (len(s.backlogs) > 0 || !s.Since.IsZero()) {
		var isKnown bool
		if skew, isKnown = s.skewOfQuorum(ctx); !isKnown && s.hasBusyMembers() {
			skew = s.skewOfCommits(c.ends)
		}
	}
	if skew.Abs() < leastSkew {
		skew = 0
	}
	s.out.open(skew)
	if skew != 0 && s.Skewed != nil {
		s.progress.enter("")
		s.Skewed(skew)
	}
}

// skewIn returns by how much the local clock is at least behind a timestamp that a broker has taken in some local time.
func skewIn(timestamp int64, from, to time.Time) time.Duration {
	at := time.UnixMilli(timestamp)
	return max(at.Sub(to), 0) + min(at.Sub(from), 0)
}

// skewOfQuorum asks the leader of the controllers, which reports its present time. Without a leader, brokers hold the request.
func (s *survey) skewOfQuorum(ctx context.Context) (skew time.Duration, isKnown bool) {
	const withTimes = 1
	n := s.any()
	if !n.isReady() || s.version(n.link, "DescribeQuorum") < withTimes || s.isHosted() {
		return 0, false
	}
	log := object{"topicName": "__cluster_metadata", "partitions": []any{object{"partitionIndex": 0}}}
	r := &request{api: "DescribeQuorum", fields: object{"topics": []any{log}}}
	limited, cancel := context.WithTimeout(ctx, max(s.config().ConnectTimeout, controllerTimeout))
	defer cancel()
	if _, err := s.exchange(limited, n.link, []*request{r}); err != nil {
		s.reconnect(ctx, n)
		return 0, false
	}
	q := r.body.Get("Topics").Index(0).Get("Partitions").Index(0)
	for v := range q.Get("CurrentVoters").Elements() {
		if at := v.Get("LastFetchTimestamp").Int(); at > 0 && v.Get("ReplicaId").Int() == q.Get("LeaderId").Int() {
			return skewIn(at, r.exchange.Request.First, r.exchange.Response.Last), true
		}
	}
	return 0, false
}

// hasBusyMembers reports whether records wait for a group that can be about to commit.
func (s *survey) hasBusyMembers() bool {
	for at, b := range s.backlogs {
		if b.active && at.offset < s.extents.at(at.partition).end {
			return true
		}
	}
	return false
}

// skewOfCommits waits for a record after the ends of the coordinators' logs. It returns 0 if none comes.
func (s *survey) skewOfCommits(ends map[partition]int64) (skew time.Duration) {
	if s.FetchLimit == 0 {
		return 0
	}
	byLeader := lists.GroupBy(slices.SortedFunc(maps.Keys(ends), partition.compare), s.leaderOf)
	for range commitWaits {
		requests := lists.Map(byLeader, func(all []partition) *request {
			topics := topicsOf(all, fetchKeys, func(p partition, values []int64) (string, []int64) {
				return p.topic, append(values, int64(p.index), ends[p], 1)
			})
			fields := object{"replicaId": -1, "maxWaitMs": commitWait.Milliseconds(), "minBytes": 1, "maxBytes": 1, "topics": topics}
			return &request{node: s.leaderOf(all[0]), api: "Fetch", fields: fields, isDispensable: true}
		})
		s.waves.Wait(requests...)
		for _, r := range requests {
			if at := newestIn(r.body); at > 0 {
				return skewIn(at, s.began, r.exchange.Response.Last)
			}
		}
	}
	return 0
}

// newestIn returns the highest timestamp in a response to Fetch, or 0.
func newestIn(response tape.Value) (newest int64) {
	for _, entry := range entriesOf(response.Get("Responses"), "Topic") {
		for b := range batches(entry) {
			newest = max(newest, b.MaxTimestamp)
		}
	}
	return newest
}

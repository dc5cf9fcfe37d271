package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/tape"
)

type partition struct {
	topic string
	index int32
}

func (p partition) compare(other partition) int {
	return cmp.Or(strings.Compare(p.topic, other.topic), cmp.Compare(p.index, other.index))
}

// byTopic are partitions.
type byTopic map[string][]int32

func (b byTopic) names() []string { return slices.Collect(maps.Keys(b)) }

func (s *survey) isSelected(topic string) bool {
	isNamed := s.selected == nil || s.selected[topic]
	return isNamed && (s.WantsTopic == nil || s.WantsTopic(topic))
}

// eachLeader runs a task for each leader of examined partitions. The partitions are sorted.
func (s *survey) eachLeader(do func(*node, []partition)) {
	led := map[int32][]partition{}
	for _, topic := range slices.Sorted(maps.Keys(s.topics)) {
		if !s.isExamined(topic) && !s.statuses.isStatus[topic] { // the end of a status topic shows whether it needs a Fetch
			continue
		}
		for _, p := range s.topics[topic] {
			led[p.node] = append(led[p.node], partition{topic, p.index})
		}
	}
	s.each(func(n *node) {
		if list := led[n.id]; len(list) > 0 {
			slices.SortFunc(list, partition.compare) // Metadata has the partitions of a topic in any order
			do(n, list)
		}
	})
}

// logStarts asks for the first offsets of the selected partitions.
func (s *survey) logStarts(ctx context.Context) {
	s.starts = roomFor[int64](s)
	s.logCount = 0
	s.eachLeader(func(n *node, list []partition) {
		s.logCount += len(list)
		for i, start := range s.listOffsets(ctx, n, list, earliest, readUncommitted) {
			if start >= 0 {
				s.starts.set(list[i], start)
			}
		}
	})
}

// logEnds asks for the ends of the selected partitions. It returns the partitions whose last stable offset has stayed below
// their end since the last round.
func (s *survey) logEnds(ctx context.Context) (held map[*node]byTopic) {
	before := s.stable
	held = map[*node]byTopic{}
	s.stable = map[partition]int64{}
	s.extents = roomFor[extent](s)
	s.eachLeader(func(n *node, list []partition) {
		// In this order, a record that arrives between both requests does not look like a transaction.
		var end, stable []int64
		s.waves.Together(func() { end = s.listOffsets(ctx, n, list, latest, readUncommitted) }, func() {
			if s.version(n.link, "ListOffsets") >= 2 { // else the broker has no transactions
				stable = s.listOffsets(ctx, n, list, latest, readCommitted)
			}
		})
		if stable == nil {
			stable = end
		}
		held[n] = byTopic{}
		for i, p := range list {
			if stable[i] < 0 || end[i] < 0 {
				continue
			}
			if start, ok := s.starts.get(p); ok {
				s.extents.set(p, extent{n, start, stable[i], max(end[i], stable[i])})
			}
			if stable[i] >= end[i] {
				continue
			}
			s.stable[p] = stable[i]
			if last, ok := before[p]; ok && last == stable[i] {
				held[n][p.topic] = append(held[n][p.topic], p.index)
			}
		}
	})
	maps.DeleteFunc(held, func(_ *node, list byTopic) bool { return len(list) == 0 })
	return held
}

// listOffsets returns the offset of each of some sorted partitions at a timestamp, or -1 where the broker has returned none.
func (s *survey) listOffsets(ctx context.Context, n *node, list []partition, timestamp int64, isolation int) []int64 {
	topics := body.NewPartitions(lookupKeys, len(list))
	for _, p := range list {
		topics.Add(p.topic, "", int64(p.index), timestamp)
	}
	var entries []offsetEntry
	r := &request{node: n, api: "ListOffsets", fields: object{"replicaId": -1, "isolationLevel": isolation, "topics": topics, "timeoutMs": 5000}}
	r.digest = func(response tape.Value) { entries = offsetsIn(response, list) }
	s.waves.Wait(r)
	found := slices.Repeat([]int64{-1}, len(list))
	if r.why != nil {
		s.skip(ctx, ends, *r.why, slices.Compact(lists.Map(list, func(p partition) string { return p.topic }))...)
		return found
	}
	s.out.exchange(r.exchange)
	for i, e := range entries {
		if e.exists && !s.failedWith(ctx, n, ends, e.code, list[i].topic) {
			found[i] = e.offset
		}
	}
	return found
}

// transactions requests the producers and open transactions that hold back the last stable offsets of some partitions.
func (s *survey) transactions(ctx context.Context, held map[*node]byTopic) {
	if len(held) == 0 {
		return
	}
	s.each(func(n *node) {
		s.describeProducers(ctx, n, held[n])
		var ids []any
		states := object{"stateFilters": []any{"Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"}}
		for t := range s.ask(ctx, n, txnIDs, "ListTransactions", states).Get("TransactionStates").Elements() {
			ids = append(ids, t.Get("TransactionalId").Text())
		}
		inBatches(s, ids, func(some []any) {
			for t := range s.ask(ctx, n, txnIDs, "DescribeTransactions", object{"transactionalIds": some}).Get("TransactionStates").Elements() {
				s.failed(ctx, n, txnIDs, t, t.Get("TransactionalId").Text())
			}
		})
	})
}

// hasAllTransactions reports whether no transaction can be missing in this round.
func (s *survey) hasAllTransactions() bool {
	for x := range s.gaps.all {
		if x.check == hiddenTxnIDs {
			return false
		}
	}
	return !s.gaps.has(txnIDs, "") && !s.hasOffline("__transaction_state")
}

// hasOffline reports whether a partition of a topic has no leader.
func (s *survey) hasOffline(topic string) bool {
	return slices.ContainsFunc(s.topics[topic], func(p leader) bool { return s.nodes[p.node] == nil })
}

func (s *survey) describeProducers(ctx context.Context, n *node, list byTopic) {
	var topics []any
	for name, indexes := range list {
		topics = append(topics, object{"name": name, "partitionIndexes": elements(indexes)})
	}
	if topics == nil {
		return
	}
	for t := range s.ask(ctx, n, producers, "DescribeProducers", object{"topics": topics}, list.names()...).Get("Topics").Elements() {
		for p := range t.Get("Partitions").Elements() {
			s.failed(ctx, n, producers, p, t.Get("Name").Text())
		}
	}
}

// retention has the limits of the partitions of a topic. They are 0 if there are none.
type retention struct {
	age      time.Duration
	bytes    int64
	compacts bool

	tiering      tiering
	onlyCompacts bool
	isCurrent    bool // otherwise the old configs only stand in until a broker responds again
}

func retentionIn(configs tape.Value) retention {
	r := retention{isCurrent: true}
	values := valuesIn(configs)
	policy := values["cleanup.policy"]
	r.compacts = strings.Contains(policy, "compact")
	if !strings.Contains(policy, "delete") {
		r.onlyCompacts = r.compacts
		return r
	}
	// Users write the largest number for "never", which no Duration can hold.
	if age, err := time.ParseDuration(values["retention.ms"] + "ms"); err == nil && age >= 0 {
		r.age = max(age, 1)
	}
	if bytes, err := strconv.ParseInt(values["retention.bytes"], 10, 64); err == nil && bytes >= 0 {
		r.bytes = max(bytes, 1)
	}
	r.tiering = tieringIn(values, r)
	return r
}

// settings asks for the settings of the selected topics, unless it has done so.
func (s *survey) settings(ctx context.Context) {
	const topicResource = 2
	var list []string
	maps.DeleteFunc(s.retention, func(name string, _ retention) bool { return s.topics[name] == nil })
	for name := range s.topics {
		if !s.retention[name].isCurrent && s.isSelected(name) {
			list = append(list, name)
		}
	}
	slices.Sort(list)
	inBatches(s, list, func(some []string) {
		n := s.any()
		all, x, why := s.describeConfigs(n, topicResource, some...)
		if why != nil {
			s.skip(ctx, minInSync, *why)
			return
		}
		s.out.exchange(x)
		for r := range all.Get("Results").Elements() {
			name := r.Get("ResourceName").Text()
			if failed := s.failed(ctx, n, minInSync, r, name); !failed || isDenied(s.errorIn(r)) {
				s.retention[name] = retentionIn(r.Get("Configs"))
			}
		}
	})
}

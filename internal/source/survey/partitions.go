package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/tape"
)

type partition struct {
	topic string
	index int32
}

func (p partition) compare(other partition) int {
	return cmp.Or(cmp.Compare(p.topic, other.topic), cmp.Compare(p.index, other.index))
}

// byTopic are partitions.
type byTopic map[string][]int32

func (b byTopic) names() []string { return slices.Collect(maps.Keys(b)) }

func (s *survey) isSelected(topic string) bool {
	isNamed := s.selected == nil || s.selected[topic]
	return isNamed && (s.WantsTopic == nil || s.WantsTopic(topic))
}

// eachLeader runs a task for each leader of examined partitions.
func (s *survey) eachLeader(do func(*node, byTopic)) {
	led := map[int32]byTopic{}
	for topic, list := range s.topics {
		if !s.isExamined(topic) && !s.statuses.isStatus[topic] { // the end of that shows whether it needs a Fetch
			continue
		}
		for _, p := range list {
			if led[p.node] == nil {
				led[p.node] = byTopic{}
			}
			led[p.node][topic] = append(led[p.node][topic], p.index)
		}
	}
	s.each(func(n *node) {
		if list := led[n.id]; len(list) > 0 {
			do(n, list)
		}
	})
}

// logStarts asks for the first offsets of the selected partitions.
func (s *survey) logStarts(ctx context.Context) {
	s.starts = make(map[partition]int64, len(s.starts))
	s.eachLeader(func(n *node, list byTopic) {
		found := s.listOffsets(ctx, n, list, earliest, readUncommitted)
		maps.Copy(s.starts, found)
	})
}

// logEnds asks for the ends of the selected partitions. It returns those whose last stable offset has stayed below
// their end since the last round.
func (s *survey) logEnds(ctx context.Context) (held map[*node]byTopic) {
	before := s.stable
	held, s.stable, s.extents = map[*node]byTopic{}, map[partition]int64{}, make(map[partition]extent, len(s.extents))
	s.eachLeader(func(n *node, list byTopic) {
		// In this order, a record that arrives between both requests does not look like a transaction.
		var end, stable map[partition]int64
		s.waves.Together(func() { end = s.listOffsets(ctx, n, list, latest, readUncommitted) }, func() {
			if s.version(n.link, "ListOffsets") >= 2 { // else the broker has no transactions
				stable = s.listOffsets(ctx, n, list, latest, readCommitted)
			}
		})
		if stable == nil {
			stable = end
		}
		held[n] = byTopic{}
		for p, offset := range stable {
			first, hasStart := s.starts[p]
			if last, ok := end[p]; ok && hasStart {
				s.extents[p] = extent{n, first, offset, max(last, offset)}
			}
			if offset >= end[p] {
				continue
			}
			s.stable[p] = offset
			if last, ok := before[p]; ok && last == offset {
				held[n][p.topic] = append(held[n][p.topic], p.index)
			}
		}
	})
	maps.DeleteFunc(held, func(_ *node, list byTopic) bool { return len(list) == 0 })
	return held
}

func (s *survey) listOffsets(ctx context.Context, n *node, list byTopic, timestamp int64, isolation int) map[partition]int64 {
	var topics []any
	count := 0
	for name, indexes := range list {
		count += len(indexes)
		partitions := body.Table{Keys: lookupKeys, Values: make([]int64, 0, len(lookupKeys)*len(indexes))}
		for _, index := range indexes {
			partitions.Values = append(partitions.Values, int64(index), timestamp)
		}
		topics = append(topics, object{"name": name, "partitions": partitions})
	}
	request := object{"replicaId": -1, "isolationLevel": isolation, "topics": topics, "timeoutMs": 5000}
	found := make(map[partition]int64, count)
	for t := range s.ask(ctx, n, ends, "ListOffsets", request, list.names()...).Get("Topics").Elements() {
		name := t.Get("Name").Text()
		for p := range t.Get("Partitions").Elements() {
			if offset := p.Get("Offset").Int(); !s.failed(ctx, n, ends, p, name) && offset >= 0 {
				found[partition{name, int32(p.Get("PartitionIndex").Int())}] = offset
			}
		}
	}
	return found
}

// transactions asks who holds some partitions.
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
	isCurrent    bool // otherwise it only stands in until a broker responds again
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

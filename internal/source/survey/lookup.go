package survey

import (
	"iter"
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// The timestamps for the ends of a log.
const earliest, latest = -2, -1

// ListOffsets returns the record with the highest timestamp for this time, from this version on.
const maxTimestamp, maxTimestampVersion = -3, 7

// The fields of a partition in ListOffsets and in Fetch.
var (
	lookupKeys = []string{"partitionIndex", "timestamp"}
	fetchKeys  = []string{"partition", "fetchOffset", "partitionMaxBytes"}
)

// leaderOf returns the leader of a partition, or nil.
func (s *survey) leaderOf(p partition) *node {
	list := s.topics[p.topic]
	if i := int(p.index); 0 <= i && i < len(list) && list[i].index == p.index {
		return s.nodes[list[i].node]
	}
	if i := slices.IndexFunc(list, func(l leader) bool { return l.index == p.index }); i >= 0 {
		return s.nodes[list[i].node]
	}
	return nil
}

// knowsPeaks reports whether a broker, which may be nil, can be asked for maxTimestamp.
func (s *survey) knowsPeaks(n *node) bool {
	return n != nil && s.version(n.link, "ListOffsets") >= maxTimestampVersion
}

// lookUp asks the leaders of some partitions for the offsets at some times, in their order and in one wave. The result lacks
// the partitions with any error.
func (s *survey) lookUp(times map[partition][]int64) map[partition][]traffic.Probe {
	return s.lookUpOr(times, func(partition, obstacle) {})
}

// lookUpOr is lookUp with a function for the errors.
func (s *survey) lookUpOr(times map[partition][]int64, failed func(partition, obstacle)) map[partition][]traffic.Probe {
	// A request can only name a partition once. Brokers read from their disks for each, and must not seem to be silent.
	const mostPartitions = 500
	type turn struct {
		node  *node
		index int // of the time
		named []partition
	}
	var turns []turn
	for _, led := range lists.GroupBy(slices.SortedFunc(maps.Keys(times), partition.compare), s.leaderOf) {
		for i, n := 0, s.leaderOf(led[0]); n != nil && len(led) > 0; i++ {
			led = lists.Where(led, func(p partition) bool { return i < len(times[p]) })
			for some := range slices.Chunk(led, mostPartitions) {
				turns = append(turns, turn{n, i, some})
			}
		}
	}
	requests := make([]*request, len(turns))
	for i, t := range turns {
		topics := topicsOf(t.named, lookupKeys, func(p partition, values []int64) (string, []int64) {
			return p.topic, append(values, int64(p.index), times[p][t.index])
		})
		fields := object{"replicaId": -1, "topics": topics, "timeoutMs": 5000}
		requests[i] = &request{node: t.node, api: "ListOffsets", fields: fields, readsDisk: true}
	}
	s.waves.Wait(requests...)
	found := make(map[partition][]traffic.Probe, len(times))
	for i, t := range turns {
		for j, v := range entriesFor(t.named, requests[i].body) {
			p := t.named[j]
			switch why := requests[i].why; {
			case why != nil:
				failed(p, *why)
			case s.errorIn(v) != "":
				failed(p, refusal(timeLag, t.node, s.errorIn(v)))
			case v.Exists():
				found[p] = append(found[p], traffic.Probe{Asked: times[p][t.index], Offset: v.Get("Offset").Int(), Written: v.Get("Timestamp").Int()})
			}
		}
	}
	maps.DeleteFunc(found, func(p partition, all []traffic.Probe) bool { return len(all) < len(times[p]) })
	return found
}

// lookUpAll is lookUp with the same times for all partitions.
func (s *survey) lookUpAll(all []partition, times ...int64) map[partition][]traffic.Probe {
	each := make(map[partition][]int64, len(all))
	for _, p := range all {
		each[p] = times
	}
	return s.lookUp(each)
}

// topicsOf returns the topics of a request with an entry for each item. A function returns the topic of an item, and appends its
// values for some keys. The first item stays first.
func topicsOf[T any](items []T, keys []string, entry func(T, []int64) (string, []int64)) *body.Partitions {
	var row []int64
	topicOf := func(item T) (name string) {
		name, row = entry(item, row[:0])
		return name
	}
	topics := body.NewPartitions(keys, len(items))
	for _, item := range slices.Concat(lists.GroupBy(items, topicOf)...) {
		name := topicOf(item)
		topics.Add(name, "", row...)
	}
	return topics
}

// entriesFor returns the entry of each requested partition in a response to ListOffsets, with the index of the partition. A
// missing entry does not exist.
func entriesFor(asked []partition, response tape.Value) iter.Seq2[int, tape.Value] {
	return func(yield func(int, tape.Value) bool) {
		// Most responses have the order of their request, and need no map.
		i := 0
	inOrder:
		for t := range response.Get("Topics").Elements() {
			name := t.Get("Name").Bytes()
			for v := range t.Get("Partitions").Elements() {
				isNext := i < len(asked) && asked[i].topic == string(name) && int64(asked[i].index) == v.Get("PartitionIndex").Int()
				if !isNext {
					break inOrder
				}
				if !yield(i, v) {
					return
				}
				i++
			}
		}
		if i == len(asked) {
			return
		}
		entries := entriesOf(response.Get("Topics"), "Name")
		for i < len(asked) && yield(i, entries[asked[i]]) {
			i++
		}
	}
}

// entriesOf returns the partitions in the topics of a response.
func entriesOf(topics tape.Value, nameField string) map[partition]tape.Value {
	entries := make(map[partition]tape.Value, topics.Len())
	for t := range topics.Elements() {
		name := t.Get(nameField).Text()
		for p := range t.Get("Partitions").Elements() {
			entries[partition{name, int32(p.Get("PartitionIndex").Int())}] = p
		}
	}
	return entries
}

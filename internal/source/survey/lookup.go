package survey

import (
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
		index int // the index into each partition's times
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
	entries := make([][]offsetEntry, len(turns))
	for i, t := range turns {
		topics := topicsOf(t.named, lookupKeys, func(p partition, values []int64) (string, []int64) {
			return p.topic, append(values, int64(p.index), times[p][t.index])
		})
		fields := object{"replicaId": -1, "topics": topics, "timeoutMs": 5000}
		requests[i] = &request{node: t.node, api: "ListOffsets", fields: fields, readsDisk: true}
		requests[i].digest = func(response tape.Value) { entries[i] = offsetsIn(response, t.named) }
	}
	s.waves.Wait(requests...)
	found := make(map[partition][]traffic.Probe, len(times))
	for i, t := range turns {
		for j, p := range t.named {
			if why := requests[i].why; why != nil {
				failed(p, *why)
			} else if e := entries[i][j]; e.code != 0 {
				failed(p, refusal(timeLag, t.node, s.errorName(e.code)))
			} else if e.exists {
				found[p] = append(found[p], traffic.Probe{Asked: times[p][t.index], Offset: e.offset, Written: e.timestamp})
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

// offsetEntry is a partition in a response to ListOffsets.
type offsetEntry struct {
	offset, timestamp int64
	code              int16
	exists            bool
}

// offsetsIn returns the entry of each requested partition in a response to ListOffsets. The partitions must be sorted.
func offsetsIn(response tape.Value, asked []partition) []offsetEntry {
	entries := make([]offsetEntry, len(asked))
	next := 0
	for t := range response.Get("Topics").Elements() {
		name := t.Get("Name").Text()
		for v := range t.Get("Partitions").Elements() {
			p := partition{name, int32(v.Get("PartitionIndex").Int())}
			isAsked := next < len(asked) && asked[next] == p
			if !isAsked { // a broker can list the partitions in any order
				next, isAsked = slices.BinarySearchFunc(asked, p, partition.compare)
			}
			if isAsked {
				entries[next] = offsetEntry{v.Get("Offset").Int(), v.Get("Timestamp").Int(), int16(v.Get("ErrorCode").Int()), true}
				next++
			}
		}
	}
	return entries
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

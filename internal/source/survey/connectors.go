package survey

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lockstep"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/fetched"
	"github.com/kscope/kscope/record"
)

// Limits on reading the status topics of Connect.
const (
	statusCandidates = 50       // topics
	statusProbe      = 4 << 10  // bytes of a partition whose contents are unknown; a larger batch is sent whole
	statusFetch      = 1 << 20  // bytes of a response
	statusRound      = 64 << 20 // bytes of a partition in a round
)

// statuses is how far the status topics have been read.
type statuses struct {
	next     map[partition]int64
	isStatus map[string]bool // for the topics whose first record was seen
	unseen   []string        // for Survey.Unseen
	left     int64           // bytes of this round
}

// hasWorkers reports whether the cluster has a group of workers.
func (s *survey) hasWorkers() bool {
	for _, list := range s.listed {
		if slices.ContainsFunc(list, func(g knownGroup) bool { return g.isConnect }) {
			return true
		}
	}
	return false
}

// selectsTasks reports whether the selection has everything, a group of workers, or the group of a sink.
func (s *survey) selectsTasks() bool {
	for _, list := range s.listed {
		for _, g := range list {
			isOfConnect := g.isConnect || strings.HasPrefix(g.name, "connect-") // workers, or the consumers of a sink
			if isOfConnect && slices.Contains(s.Groups, g.name) {
				return true
			}
		}
	}
	return len(s.Groups)+len(s.Topics) == 0
}

// wantsTasks reports whether the states of tasks are read. A connector can also write or read a selected topic.
func (s *survey) wantsTasks() bool {
	return s.hasWorkers() && (s.selectsTasks() || s.looksFurther() && s.FetchLimit > 0)
}

// missTasks notes that states could not be read. That is only a gap if the selection has the tasks.
func (s *survey) missTasks(ctx context.Context, why obstacle) {
	if s.selectsTasks() {
		s.skip(ctx, connectTasks, why)
	} else {
		s.statuses.unseen = []string{"the connectors of the selected topics (" + why.reason + ")"}
	}
}

// tasks reads the new records in the status topics of Connect. No request returns the names of the status topics, so tasks
// tries the topics that are named with "status".
func (s *survey) tasks(ctx context.Context) {
	if !s.wantsTasks() {
		return
	}
	if s.statuses.next == nil {
		s.statuses = statuses{next: map[partition]int64{}, isStatus: map[string]bool{}}
	}
	s.statuses.unseen = nil
	s.statuses.left = math.MaxInt64
	if !s.selectsTasks() {
		s.statuses.left = s.FetchLimit
	}
	maps.DeleteFunc(s.statuses.next, func(p partition, _ int64) bool { return s.topics[p.topic] == nil })
	maps.DeleteFunc(s.statuses.isStatus, func(name string, _ bool) bool { return s.topics[name] == nil })
	var names []string
	for name := range s.topics {
		isStatus, isKnown := s.statuses.isStatus[name]
		mayBeStatus := isStatus || !isKnown
		if mayBeStatus && strings.Contains(strings.ToLower(name), "status") {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	why := &obstacle{kind: traffic.NotSent, node: -1, reason: `no topic with "status" in its name has their states`}
	lockstep.Each(&s.waves, names[:min(len(names), statusCandidates)], func(name string) {
		failure := s.readStatuses(ctx, name)
		if failure != nil && s.statuses.isStatus[name] {
			s.missTasks(ctx, *failure)
		} else if failure != nil {
			why = failure
		}
	})
	if !slices.ContainsFunc(names, func(name string) bool { return s.statuses.isStatus[name] }) {
		s.missTasks(ctx, *why)
	}
}

// readStatuses reads a topic to its end, unless it turns out to have other records.
func (s *survey) readStatuses(ctx context.Context, topic string) (why *obstacle) {
	lockstep.Each(&s.waves, s.topics[topic], func(p leader) {
		failure := &obstacle{kind: traffic.NotSent, node: -1, reason: "a partition of " + topic + " has no leader"}
		if n := s.nodes[p.node]; n != nil {
			failure = s.readPartition(ctx, n, partition{topic, p.index})
		}
		why = cmp.Or(why, failure)
	})
	if is, known := s.statuses.isStatus[topic]; known && !is {
		return nil
	}
	return why
}

func (s *survey) readPartition(ctx context.Context, n *node, p partition) *obstacle {
	if log, ok := s.extents.get(p); ok && s.statuses.next[p] == log.end && s.statuses.isStatus[p.topic] {
		return nil // the partition has nothing new
	}
	for read := 0; read < statusRound; {
		size := statusProbe
		if s.statuses.isStatus[p.topic] {
			size = statusFetch
		}
		if s.statuses.left <= 0 {
			return &obstacle{kind: traffic.NotSent, node: -1, reason: "the states of Connect exceed --max-fetch"}
		}
		from := s.statuses.next[p]
		part := object{"partition": p.index, "fetchOffset": from, "partitionMaxBytes": size}
		r, x, why := s.call(n, "Fetch", object{"maxBytes": size, "topics": []any{object{"topic": p.topic, "partitions": []any{part}}}})
		if why != nil {
			return why
		}
		v := r.Get("Responses").Index(0).Get("Partitions").Index(0)
		switch fetched.Of(r, false).ResultOf(v, from) {
		case fetched.Throttled:
			return &obstacle{kind: traffic.NotSent, node: n.id, reason: "a quota delays the reading of " + p.topic}
		case fetched.Empty, fetched.Omitted, fetched.Redirected:
			return &obstacle{kind: traffic.NotSent, node: n.id, reason: n.name() + " responds without the records of " + p.topic}
		}
		data := v.Get("Records").Bytes()
		if code := s.errorIn(v); code == "OFFSET_OUT_OF_RANGE" {
			s.statuses.next[p] = max(s.listOffsets(ctx, n, []partition{p}, earliest, 0)[0], 0)
		} else if code != "" {
			return new(refusal(connectTasks, n, code))
		}
		s.advance(p, data)
		s.statuses.left -= int64(len(data))
		if s.statuses.isStatus[p.topic] && len(data) > 0 {
			s.out.exchange(x)
		}
		is, known := s.statuses.isStatus[p.topic]
		if s.statuses.next[p] == from || known && !is {
			return nil
		}
		read += max(len(data), statusProbe)
	}
	return &obstacle{kind: traffic.NotSent, node: -1, reason: fmt.Sprintf("a partition of %s has more than %d MiB", p.topic, statusRound>>20)}
}

// advance moves the position in a partition past some batches. The first record shows whether they are statuses.
func (s *survey) advance(p partition, data []byte) {
	w := record.NewWalker(&s.codec.Records.Codecs)
	for b, ok := record.ReadBatch(data); ok; b, ok = record.ReadBatch(data) {
		data = data[b.Size:]
		s.statuses.next[p] = max(s.statuses.next[p], b.LastOffset+1)
		if _, known := s.statuses.isStatus[p.topic]; known || b.Control {
			continue
		}
		w.Start(&b)
		if w.Next() {
			s.statuses.isStatus[p.topic] = bytes.HasPrefix(w.Record.Key, []byte("status-"))
		}
	}
}

package survey

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic"
)

// This file follows the log of the share coordinator. Only that log shows the oldest record of a share group, and the
// records that the group loses.

// queues is the survey's state for share groups.
type queues struct {
	polled    []*queue           // the queues that this round has polled
	reading   *inquiry           // has the options of the readers; nil before the first reading
	logs      map[int32]*stretch // the logs of the share coordinators; each round reads their new records
	denied    *obstacle          // until the next renewal
	failures  map[journal.QueueKey]*failures
	absent    *obstacle // why Metadata lacks the log, or nil
	configs   map[string]shareConfig
	estimates map[journal.QueueKey]group.Estimate
}

// queue is a share group in a partition.
type queue struct {
	journal.QueueKey
	offset   group.Offset
	state    *traffic.Queue // nil if the log could not be read
	why      obstacle       // why the log could not be read
	past     []traffic.QueueState
	complete int64 // the time from which past has all states
}

// noteQueue notes the start offset of a share group.
func (s *survey) noteQueue(name string, o group.Offset) {
	if o.Value >= 0 {
		key := journal.QueueKey{Group: name, TopicID: s.topicIDs[o.Topic], Partition: o.Index}
		s.queues.polled = append(s.queues.polled, &queue{QueueKey: key, offset: o})
	}
}

// logOf returns the partition of the log that has a queue.
func (s *survey) logOf(q *queue) int32 { return q.Log(len(s.topics[journal.Shares])) }

// readQueues gives the queues of this round their states. It sends nothing in a cluster without share groups.
func (s *survey) readQueues(ctx context.Context) {
	all := lists.Where(s.queues.polled, func(q *queue) bool { return s.isSelected(q.offset.Topic) })
	if len(all) == 0 || !s.TimeLag {
		return
	}
	if s.findStates(ctx, all) {
		s.checkFailures(ctx)
		s.readShareConfigs(all)
	}
}

// findStates gives some queues their states, and reports whether their log can be read at all.
func (s *survey) findStates(ctx context.Context, all []*queue) bool {
	if !s.lacksTopic(journal.Shares) {
		s.queues.absent = nil
	} else if s.queues.absent == nil {
		s.queues.absent = new(s.whyAbsent(journal.Shares, deliveries))
	}
	why := cmp.Or(s.queues.absent, s.queues.denied)
	if s.FetchLimit == 0 {
		why = &obstacle{kind: traffic.NotSent, node: -1, reason: "--max-fetch is 0"}
	}
	if why != nil {
		s.skip(ctx, deliveries, *why)
		for _, q := range all {
			q.why = *why
		}
		return false
	}
	byLog := lists.IndexBy(all, s.logOf)
	s.followLogs(ctx, byLog)
	for index, same := range byLog {
		for _, q := range same {
			s.findState(ctx, q, s.queues.logs[index])
		}
	}
	return true
}

// whyAbsent returns why Metadata lacks the log of a coordinator, which a check needs. Brokers leave out a topic that the user
// may not see.
func (s *survey) whyAbsent(topic string, c *check) obstacle {
	code := s.topicErrors(topic)[topic]
	if !isDenied(code) {
		return obstacle{kind: traffic.NotSent, node: -1, reason: "the cluster does not offer " + topic}
	}
	why := refusal(c, nil, code)
	why.reason += " " + topic
	return why
}

// followLogs reads the records that the logs of some queues have got since the last round.
func (s *survey) followLogs(ctx context.Context, byLog map[int32][]*queue) {
	if s.queues.reading == nil {
		s.queues.reading = s.newInquiry(true, nil)
		s.queues.logs = map[int32]*stretch{}
	}
	maps.DeleteFunc(s.queues.logs, func(index int32, _ *stretch) bool { return byLog[index] == nil })
	indexes := slices.Sorted(maps.Keys(byLog))
	found := s.lookUpAll(lists.Map(indexes, func(index int32) partition { return partition{journal.Shares, index} }), earliest, latest)
	whole := &budget{bytes: s.FetchLimit}
	first := s.partOf(whole, suspectBytes)
	second := s.partOf(whole, bytesForOthers(len(s.queues.polled)))
	var all []*stretch
	for _, index := range indexes {
		p := partition{journal.Shares, index}
		x := s.queues.logs[index]
		ends := found[p]
		if x == nil || ends != nil && ends[1].Offset < x.from { // the log can have been truncated
			x = &stretch{partition: p, reader: s.queues.reading.options.Reader(p.topic)}
			s.queues.logs[index] = x
		}
		if ends == nil {
			x.why = &obstacle{kind: traffic.Unreachable, node: -1, reason: "some partitions of " + p.topic + " have no leader that responds"}
			continue
		}
		x.from, x.end = max(x.from, ends[0].Offset), ends[1].Offset
		x.why = nil
		x.bytes = 0
		x.budget = second
		if slices.ContainsFunc(byLog[index], s.isSuspectQueue) {
			x.budget = first
		}
		all = append(all, x)
	}
	s.queues.reading.readStretches(ctx, all)
}

// isSuspectQueue reports whether a queue gets the bytes of a suspect. The age of its records is not known yet.
func (s *survey) isSuspectQueue(q *queue) bool {
	return !s.Brief && (q.offset.Lag > 0 || slices.Contains(s.namedGroups(), q.Group))
}

// findState gives a queue the state in its log, or notes why the log has no state.
func (s *survey) findState(ctx context.Context, q *queue, x *stretch) {
	why := obstacle{kind: traffic.NotSent, node: -1, reason: "the cluster does not keep their state in " + x.topic}
	state, past, complete := x.reader.Queue(q.QueueKey)
	switch {
	case x.why != nil && x.why.kind == traffic.Denied:
		why = *x.why
		why.reason += " " + x.topic
		s.queues.denied = &why
	case x.why != nil:
		why = *x.why
	case x.reader.Err != nil:
		why.reason = fmt.Sprintf("a record of %s/%d cannot be read: %v", x.topic, x.index, x.reader.Err)
	case state != nil:
		q.state = state
		q.past = past
		q.complete = complete
		s.gaps.succeeded[deliveries] = true
		return
	case x.isCut:
		why.reason = "the records of " + x.topic + " exceed --max-fetch"
	}
	q.why = why
	s.skip(ctx, deliveries, why)
}

// placeQueues notes the positions of the share groups, which needs the ends of the logs.
func (s *survey) placeQueues() {
	before := s.queues.estimates
	s.queues.estimates = map[journal.QueueKey]group.Estimate{}
	for _, q := range s.queues.polled {
		at := position{partition{q.offset.Topic, q.Partition}, q.offset.Value}
		if log, ok := s.extents.get(at.partition); ok {
			s.queues.estimates[q.QueueKey] = before[q.QueueKey].After(q.offset, log.end)
			at.offset = s.queues.estimates[q.QueueKey].Next
		}
		if q.state != nil {
			at.offset = q.state.Offset()
		}
		s.noteCommit(q.Group, at)
	}
}

// valueOf returns a copy of the state of a queue.
func (s *survey) valueOf(q *queue) *traffic.Queue {
	v := *q.state
	config := s.queues.configs[q.Group]
	v.Topic = q.offset.Topic
	v.Complete = q.complete
	v.Limit, v.Lock = config.limit, config.lock
	v.Losses, v.Delays = slices.Clone(v.Losses), slices.Clone(v.Delays)
	return &v
}

// knownQueues returns the queues of this round that have a state.
func (s *survey) knownQueues() []*queue {
	return lists.Where(s.queues.polled, func(q *queue) bool { return q.state != nil })
}

// shareConfig has the configs of a share group that explain its failures. Each is 0 if it is unknown.
type shareConfig struct {
	limit int
	lock  time.Duration
}

// readShareConfigs asks once for the configs of the groups that have failed on a record.
func (s *survey) readShareConfigs(all []*queue) {
	var names []string
	for _, q := range all {
		_, isKnown := s.queues.configs[q.Group]
		if q.state != nil && !isKnown && len(q.state.Losses)+len(q.state.Delays)+q.state.Deliveries > 0 {
			names = lists.AppendNew(names, q.Group)
		}
	}
	if s.queues.configs == nil {
		s.queues.configs = map[string]shareConfig{}
	}
	inBatches(s, names, s.describeShareConfigs)
}

// describeShareConfigs asks for the configs of some groups. Before Kafka 4.3, only brokers have a delivery limit.
func (s *survey) describeShareConfigs(names []string) {
	const brokerResource, groupResource = 4, 32
	const limit, lock = "share.delivery.count.limit", "share.record.lock.duration.ms"
	n := s.any()
	resources := lists.Map(names, func(name string) any {
		return object{"resourceType": groupResource, "resourceName": name, "configurationKeys": []any{limit, lock}}
	})
	broker := object{"resourceType": brokerResource, "resourceName": strconv.Itoa(int(n.id)), "configurationKeys": []any{"group." + limit}}
	r, _, _ := s.try(n, "DescribeConfigs", object{"resources": append(resources, broker)}) // findings do without the values
	values := map[string]map[string]int{}
	usualLimit := 0
	for result := range r.Get("Results").Elements() {
		found := map[string]int{}
		for v := range result.Get("Configs").Elements() {
			found[v.Get("Name").Text()], _ = strconv.Atoi(v.Get("Value").Text())
		}
		if result.Get("ResourceType").Int() == brokerResource {
			usualLimit = found["group."+limit]
		} else if s.errorIn(result) == "" {
			values[result.Get("ResourceName").Text()] = found
		}
	}
	for _, name := range names {
		var config shareConfig
		if found := values[name]; found != nil { // otherwise the group can have a limit of its own
			config = shareConfig{cmp.Or(found[limit], usualLimit), time.Duration(found[lock]) * time.Millisecond}
		}
		s.queues.configs[name] = config
	}
}

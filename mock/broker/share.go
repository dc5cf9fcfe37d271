package broker

import (
	"context"
	"maps"
	"math"
	"time"

	"github.com/kscope/kscope/tape"
)

// shareSession is the partitions from which a member of a share group fetches.
type shareSession struct {
	epoch      int64 // of the next request
	partitions partitionSet
}

// queue returns the progress of a share group in a partition. That begins where
// share.auto.offset.reset says.
func (b *Broker) queue(g *group, key topicPartition, p *partition) *queue {
	if g.queues[key] == nil {
		g.queues[key] = b.newQueue(b.firstShareOffset(g, p))
	}
	return g.queues[key]
}

// continueSession returns the session of a request, or the name of an error code.
func (g *group) continueSession(r *request) (s *shareSession, code string) {
	member, epoch := r.Body.Get("memberId").Text(), r.Body.Get("shareSessionEpoch").Int()
	if epoch == joinEpoch {
		g.sessions[member] = &shareSession{partitions: partitionSet{}}
	}
	switch s = g.sessions[member]; {
	case s == nil:
		return nil, "SHARE_SESSION_NOT_FOUND"
	case epoch == leaveEpoch:
		delete(g.sessions, member)
	case epoch != s.epoch:
		return nil, "INVALID_SHARE_SESSION_EPOCH"
	}
	s.epoch = s.epoch%math.MaxInt32 + 1
	return s, ""
}

func (b *Broker) claimOf(g *group, r *request) *claim {
	of := resource{groupKind, g.id}
	return &claim{
		member:        r.Body.Get("memberId").Text(),
		lock:          time.Duration(b.number(of, "share.record.lock.duration.ms")) * time.Millisecond,
		attempts:      b.number(of, "share.delivery.count.limit"),
		locks:         b.number(of, "share.partition.max.record.locks"),
		readCommitted: b.setting(of, "share.isolation.level") == "read_committed",
		records:       r.Body.Get("maxRecords").Int(),
		bytes:         int(r.Body.Get("maxBytes").Int()),
		exact:         r.Body.Get("shareAcquireMode").Int() == 1,
	}
}

// share responds to ShareFetch, and to ShareAcknowledge, which is the same without records.
func (b *Broker) share(ctx context.Context, r *request) (object, error) {
	g := b.group(r.Body.Get("groupId").Text())
	s, code := g.continueSession(r)
	if code != "" {
		return object{"errorCode": code}, nil
	}
	c, fetches := b.claimOf(g, r), r.API == "ShareFetch"
	results := map[topicPartition]object{}
	fields := shape{"partitions", "partitions", "partitionIndex", "partitionIndex", object{"records": []byte{}}}
	topics, failed := b.each(r, r.Body.Get("topics").Elements(), fields, func(t *topic, p *partition, asked tape.Value, result object) {
		key := topicPartition{t.name, asked.Get("partitionIndex").Int()}
		results[key] = result
		code := r.failureOf(asked).code
		if q := b.queue(g, key, p); code == "" {
			code = q.acknowledge(p, asked.Get("acknowledgementBatches"), c)
		}
		if !fetches {
			fail(result, code)
			return
		}
		s.partitions[key] = true
		if code != "" {
			result["acknowledgeErrorCode"] = code
		}
	})
	for topic := range r.Body.Get("forgottenTopicsData").Elements() {
		t, _ := b.find(topic)
		for index := range topic.Get("partitions").Elements() {
			if t != nil {
				delete(s.partitions, topicPartition{t.name, index.Int()})
			}
		}
	}
	var err error
	b.notify()
	switch {
	case r.Body.Get("shareSessionEpoch").Int() == leaveEpoch:
		for _, q := range g.queues {
			q.release(c.member)
		}
	case fetches && c.records > 0:
		until := time.Now().Add(min(milliseconds(r.Body.Get("maxWaitMs")), maxWait))
		var unnamed partitionSet
		for err == nil && g.sessions[c.member] == s {
			unnamed = b.acquire(g, s, c, results)
			if c.gotAny || failed != "" || !time.Now().Before(until) {
				break
			}
			err = b.wait(ctx, time.Now().Add(min(checkInterval, time.Until(until)))) // locks end without a notification
		}
		topics = append(topics, b.byTopic(unnamed, func(key topicPartition, _ *partition) any { return results[key] })...)
	}
	return object{"acquisitionLockTimeoutMs": c.lock.Milliseconds(), "responses": mergeTopics(topics)}, err
}

// acquire adds records of a session's partitions to their results. It returns the partitions
// whose results are new, because the request does not name them.
func (b *Broker) acquire(g *group, s *shareSession, c *claim, results map[topicPartition]object) (unnamed partitionSet) {
	unnamed = partitionSet{}
	for key := range s.partitions { // in random order, so that none starves
		p := b.topics[key.topic].partition(key.partition)
		if p == nil {
			delete(s.partitions, key)
			continue
		}
		batches, ranges := b.queue(g, key, p).acquire(p, c)
		if len(ranges) == 0 {
			continue
		}
		if results[key] == nil {
			results[key], unnamed[key] = object{"partitionIndex": key.partition}, true
		}
		results[key]["records"], results[key]["acquiredRecords"] = batches, ranges
	}
	return unnamed
}

// mergeTopics joins the partitions of topics with the same id.
func mergeTopics(topics []any) []any {
	all, byID := []any{}, map[any]object{}
	for _, topic := range topics {
		t := topic.(object)
		if first := byID[t["topicId"]]; first != nil {
			first["partitions"] = append(first["partitions"].([]any), t["partitions"].([]any)...)
			continue
		}
		byID[t["topicId"]], all = t, append(all, t)
	}
	return all
}

// idleShareGroup returns the name of an error code unless g is a share group without members.
func idleShareGroup(g *group) (code string) {
	if g == nil || g.kind != shareGroup {
		return "GROUP_ID_NOT_FOUND"
	}
	g.expire()
	if len(g.members) > 0 {
		return "NON_EMPTY_GROUP"
	}
	return ""
}

func (b *Broker) deleteShareGroupOffsets(r *request) object {
	g := b.group(r.Body.Get("groupId").Text())
	if code := idleShareGroup(g); code != "" {
		return object{"errorCode": code}
	}
	results := []any{}
	for asked := range r.Body.Get("topics").Elements() {
		t, code := b.find(asked)
		if t == nil {
			results = append(results, unknownTopic(asked, code))
			continue
		}
		g.forgetQueues(t)
		results = append(results, object{"topicName": t.name, "topicId": t.id})
	}
	return object{"responses": results}
}

func (g *group) forgetQueues(t *topic) {
	maps.DeleteFunc(g.queues, func(p topicPartition, _ *queue) bool { return p.topic == t.name })
}

func (b *Broker) describeShareGroupOffsets(r *request) object {
	groups := []any{}
	for asked := range r.Body.Get("groups").Elements() {
		g, wanted := b.group(asked.Get("groupId").Text()), partitionSet{}
		if refused := r.failureOf(asked); refused.code != "" {
			groups = append(groups, refused.in(object{"groupId": g.id}))
			continue
		}
		for topic := range asked.Get("topics").Elements() {
			for index := range topic.Get("partitions").Elements() {
				wanted[topicPartition{topic.Get("topicName").Text(), index.Int()}] = true
			}
		}
		if asked.Get("topics").IsNull() {
			for key := range g.queues {
				wanted[key] = true
			}
		}
		topics := b.byTopic(wanted, func(key topicPartition, p *partition) any {
			result := object{"partitionIndex": key.partition, "startOffset": -1, "lag": -1}
			if q := g.queues[key]; q != nil {
				q.advance(p)
				result["startOffset"], result["lag"] = q.stored, q.lag(p)
			}
			return result
		})
		groups = append(groups, object{"groupId": g.id, "topics": topics})
	}
	return object{"groups": groups}
}

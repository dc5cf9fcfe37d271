package conform

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/schema"
)

// topic is one partition of a topic.
type topic struct {
	name      string
	id        string // 22 characters; noID if the node has no topic ids
	partition int
}

// noID is the zero uuid.
const noID = "AAAAAAAAAAAAAAAAAAAAAA"

// missingTopic returns a topic that does not exist.
func (t *try) missingTopic() topic {
	return topic{name: t.key, id: "a3Njb3BlLWNvbmZvcm0tMA"}
}

// poll is the delay between repeated requests.
const poll = 20 * time.Millisecond

// pause waits for that delay and reports whether the deadline has not passed.
func (t *try) pause() bool {
	select {
	case <-t.ctx.Done():
		t.fail("timeout after %v", t.timeout)
	case <-time.After(poll):
	}
	return t.running()
}

// find chooses the first topic with a partition that the node leads.
func (n *node) find(ctx context.Context) {
	n.noTopic = "there is no topic; --write creates one"
	if n.span("Metadata").Empty() {
		return
	}
	t := n.try(ctx, "topics")
	defer t.close()
	r := t.call("Metadata", object{"topics": nil})
	for found := range r.elements("Topics") {
		if found.int("ErrorCode") != 0 || found.has("IsInternal") && found.int("IsInternal") != 0 {
			continue
		}
		for p := range found.elements("Partitions") {
			if p.int("LeaderId") == n.id && p.int("ErrorCode") == 0 {
				n.topic, n.noTopic = topic{found.text("Name"), found.topicID(), int(p.int("PartitionIndex"))}, ""
				return
			}
		}
	}
}

// topicID returns the id of a topic, noID in versions without topic ids.
func (r *response) topicID() string {
	id, _ := r.find("TopicId")
	return cmp.Or(id.Text(), noID)
}

// create creates the scratch topic. The node leads all its partitions, one for each
// check, so that checks do not interfere.
func (n *node) create(ctx context.Context, partitions int) {
	ctx, cancel := context.WithTimeout(ctx, 3*n.timeout)
	defer cancel()
	t := n.try(ctx, "scratch")
	defer t.close()
	if n.noTopic = t.missing([]string{"CreateTopics", "DeleteTopics", "Metadata"}); n.noTopic != "" {
		return
	}
	if n.id < 0 {
		n.noTopic = "no broker advertises the address of the node, so its id is unknown"
		return
	}
	name := "kscope-conform-" + n.seed
	var assigned list
	for i := range partitions {
		assigned = append(assigned, object{"partitionIndex": i, "brokerIds": list{n.id}})
	}
	n.topic, n.scratch = topic{name: name, id: noID}, true
	// An interrupt does not end the wait for the response. Otherwise the topic could
	// be created after its deletion.
	sure, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*n.timeout)
	defer cancel()
	t.ctx = sure
	r := t.administer("CreateTopics", "Topics[0].ErrorCode", object{"timeoutMs": 10_000, "topics": list{
		object{"name": name, "numPartitions": -1, "replicationFactor": -1, "assignments": assigned}}})
	n.created = r.has("Topics[0].ErrorCode")
	// After a refusal there is nothing to delete, and a topic with this name would be another run's.
	if n.created && !slices.Contains([]string{"", "REQUEST_TIMED_OUT"}, r.errorName("Topics[0].ErrorCode")) {
		n.scratch = false
	}
	r.noError("Topics[0].ErrorCode")
	t.ctx = ctx
	t.awaitTopic(name, partitions)
	if !t.running() {
		n.noTopic = "the scratch topic could not be created: " + t.words
	}
}

// errorName returns the name of the error code at a path, or "" if there is no error.
func (r *response) errorName(path string) string {
	if !r.has(path) {
		return ""
	}
	return r.t.codec.Catalog.ErrorName(int16(r.int(path)))
}

// administer is like call, but repeats the request at the controller if the error code at a path
// requires that. Brokers with ZooKeeper do not forward it.
func (t *try) administer(api, path string, body object) *response {
	r := t.call(api, body)
	if r.errorName(path) != "NOT_CONTROLLER" || t.controller == "" {
		return r
	}
	if err := t.mayConnect(t.controller); err != nil {
		t.fail("%s needs the controller: %v", api, err)
	}
	t.addr = t.controller
	l := t.dial()
	t.addr = t.node.addr
	if l == nil && api == "CreateTopics" {
		t.scratch = false // no node has accepted the request
	}
	return l.call(api, t.newest(api), body)
}

// awaitTopic waits until the node leads all partitions of the scratch topic, which is
// later than Metadata returns them.
func (t *try) awaitTopic(name string, partitions int) {
	for created := false; !created && t.running(); {
		for found := range t.call("Metadata", named(name)).elements("Topics") {
			if found.int("ErrorCode") == 0 && found.count("Partitions") == partitions {
				t.node.topic.id, created = found.topicID(), true
			}
		}
		if !created {
			t.pause()
		}
	}
	last := ""
	defer func() {
		if t.verdict == Failed && last != "" { // the deadline hides the reason
			t.words = "the node does not lead its partitions: ListOffsets kept returning " + last
		}
	}()
	for t.running() && !t.span("ListOffsets").Empty() {
		var all list
		for i := range partitions {
			all = append(all, object{"partitionIndex": i, "currentLeaderEpoch": -1, "timestamp": latest})
		}
		r := t.call("ListOffsets", object{"replicaId": -1, "topics": list{object{"name": name, "partitions": all}}})
		waits := false
		for partition := range r.elements("Topics[0].Partitions") {
			if partition.int("ErrorCode") != 0 {
				waits, last = true, partition.errorName("ErrorCode")
			}
		}
		if !waits {
			return
		}
		t.pause()
	}
}

// remove deletes the scratch topic. It returns the name and the reason if that fails.
func (n *node) remove(ctx context.Context) string {
	if !n.scratch {
		return ""
	}
	// The topic is deleted even if the run was interrupted.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*n.timeout)
	defer cancel()
	t := n.try(ctx, "remove")
	defer t.close()
	r := t.administer("DeleteTopics", "Responses[0].ErrorCode", object{"timeoutMs": 10_000, "topicNames": list{n.topic.name},
		"topics": list{object{"name": n.topic.name, "topicId": noID}}})
	gone := r.code("Responses[0].ErrorCode", "NONE", "UNKNOWN_TOPIC_OR_PARTITION") != "NONE"
	switch {
	case t.running() && gone && !n.created:
		return fmt.Sprintf("topic %s may still be created: the node did not respond to CreateTopics", n.topic.name)
	case t.running():
		t.awaitDeletion()
		return ""
	}
	return fmt.Sprintf("topic %s: %s", n.topic.name, t.words)
}

// awaitDeletion waits until Metadata no longer returns the scratch topic, so that it is
// gone when the run ends.
func (t *try) awaitDeletion() {
	for t.running() {
		r := t.call("Metadata", named(t.topic.name))
		if r.has("Topics[0].ErrorCode") && r.int("Topics[0].ErrorCode") == 0 {
			t.pause()
			continue
		}
		return
	}
}

// newestUpTo returns the newest common version of an API up to most. It skips the check
// if there is none.
func (t *try) newestUpTo(api string, most int16) int16 {
	span := t.span(api).Intersect(schema.Versions{Lo: 0, Hi: most})
	if span.Empty() {
		t.skip("the node does not support %s up to version %d", api, most)
	}
	return span.Hi
}

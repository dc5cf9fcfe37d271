package conform

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

const controlManager = "org.apache.kafka.controller.ReplicationControlManager"

// withOwnTopic adds the APIs of ownTopic to those of a check.
func withOwnTopic(apis ...string) []string {
	return append(apis, "CreateTopics@1", "DeleteTopics", "Metadata@4")
}

// These checks change only topics that they have created.
func adminChecks() []Check {
	return []Check{
		{ID: "admin.create-twice", Title: "the creation of an existing topic gets TOPIC_ALREADY_EXISTS", Level: Must,
			Reason: "applications create their topics at each start and ignore this error", Source: controlManager,
			Needs: Write, APIs: withOwnTopic(), run: createTwice},
		{ID: "admin.create-invalid", Title: "a topic with invalid partitions, replicas or configs is refused", Level: Should,
			Reason: "otherwise users rely on a topic that does not work as requested", Source: controlManager,
			Needs: Write, APIs: withOwnTopic(), run: createInvalid},
		{ID: "admin.configs", Title: "a changed config of a topic is returned", Level: Should,
			Reason: "tools compare configs with the wanted ones, and would change them forever", Source: "KIP-339",
			Needs: Write, APIs: withOwnTopic("IncrementalAlterConfigs", "DescribeConfigs"), run: alterConfig},
		{ID: "admin.delete-records", Title: "DeleteRecords moves the start of the log", Level: Should,
			Reason: "Kafka Streams limits the size of its internal topics this way", Source: "KIP-107",
			Needs: Write, APIs: withOwnTopic("DeleteRecords", produces, fetches, "ListOffsets@1"), run: deleteRecords},
		{ID: "admin.add-partitions", Title: "partitions can be added, but not removed", Level: Should,
			Reason: "removed partitions would lose their records", Source: "KIP-195",
			Needs: Write, APIs: withOwnTopic("CreatePartitions"), run: addPartitions},
		{ID: "admin.delete-topic", Title: "a deleted topic is unknown", Level: Should,
			Reason: "otherwise clients keep using it", Source: controlManager, Needs: Write, APIs: withOwnTopic(), run: deletedTopic},
		{ID: "admin.acls", Title: "a created ACL is returned until it is deleted", Level: Should,
			Reason: "otherwise administrators rely on permissions that do not exist", Source: "KIP-140",
			Needs: Write, APIs: []string{"CreateAcls@1", "DescribeAcls@1", "DeleteAcls@1"}, run: acls},
	}
}

// dropTopic deletes a topic at the end of the check, if it exists.
func (t *try) dropTopic(name string) {
	t.undo(func(t *try) {
		if t.deleteTopic(name).code(deletedCode, "NONE", "UNKNOWN_TOPIC_OR_PARTITION") == "NONE" {
			t.awaitDeletion(name)
		}
		if !t.running() {
			t.left.Store(name, t.words)
		}
	})
}

// needPermission skips the check if the user or the cluster does not allow a request.
func (t *try) needPermission(r *response, path string) {
	code := r.errorName(path)
	if strings.HasSuffix(code, "_AUTHORIZATION_FAILED") || code == "POLICY_VIOLATION" {
		t.skip("%s has the error %s", r.spec, code)
	}
}

// requestTopic sends a CreateTopics. If the topic may exist after it, it is deleted at the end.
func (t *try) requestTopic(name string, fields object) *response {
	if !t.running() {
		return &response{}
	}
	ctx := t.ctx
	sure, cancel := context.WithTimeout(context.WithoutCancel(ctx), t.timeout) // as for the scratch topic
	defer cancel()
	t.dropTopic(name)
	t.ctx = sure
	r := t.administer("CreateTopics", createdCode, creation(name, 1, fields))
	t.ctx = ctx
	if t.unsent || !slices.Contains([]string{"", "REQUEST_TIMED_OUT"}, r.errorName(createdCode)) {
		t.undoing = t.undoing[:len(t.undoing)-1]
	}
	t.needPermission(r, createdCode)
	return r
}

// createOwn creates a topic that a check needs. A refusal says nothing about the subject of the check.
func (t *try) createOwn(name string, fields object) {
	if code := t.requestTopic(name, fields).errorName(createdCode); code != "" {
		t.skip("the topic of the check could not be created: %s", code)
	}
}

// ownTopic creates a topic for the check alone, and directs the check to its first partition.
func (t *try) ownTopic(partitions int, settings ...topicSetting) {
	t.createOwn(t.key, t.pinned(partitions, settings...))
	if all := t.awaitTopic(t.key, partitions, false); t.running() {
		t.topic = all[0]
		t.moveTo(t.topic.leader)
	}
}

func createTwice(t *try) {
	t.ownTopic(1)
	t.requestTopic(t.key, nil).code(createdCode, "TOPIC_ALREADY_EXISTS")
}

func createInvalid(t *try) {
	t.requestTopic(t.key, object{"numPartitions": 0}).code(createdCode, "INVALID_PARTITIONS")
	t.requestTopic(t.key, object{"replicationFactor": 0}).code(createdCode, "INVALID_REPLICATION_FACTOR")
	t.requestTopic(t.key, object{"configs": list{object{"name": "retention.ms", "value": "long"}}}).code(createdCode, "INVALID_CONFIG")
	t.saw("3 requests")
}

// change sends a request that changes the check's topic, and checks that it succeeds.
func (t *try) change(api, code string, body object) *response {
	r := t.administer(api, code, body)
	t.needPermission(r, code)
	r.noError(code)
	return r
}

func alterConfig(t *try) {
	const key, value = "retention.ms", "7654321"
	t.ownTopic(1)
	t.change("IncrementalAlterConfigs", "Responses[0].ErrorCode", object{"resources": list{object{"resourceType": topicResource,
		"resourceName": t.key, "configs": list{object{"name": key, "configOperation": 0, "value": value}}}}})
	t.until(func() string {
		if got := t.setting(topicResource, t.key, key); got != value {
			return fmt.Sprintf("DescribeConfigs: expected %s=%s, found %q", key, value, got)
		}
		return ""
	})
	t.saw("%s", key)
}

func deleteRecords(t *try) {
	const partition = "Topics[0].Partitions[0]."
	t.ownTopic(1)
	t.store(t.batch())
	t.store(t.batch())
	r := t.change("DeleteRecords", partition+"ErrorCode", object{"timeoutMs": 3000, "topics": list{
		object{"name": t.key, "partitions": list{object{"partitionIndex": 0, "offset": sampleRecords}}}}})
	r.equals(partition+"LowWatermark", sampleRecords)
	t.call("ListOffsets", t.topic.offsets(earliest)).equals(listedOffset, sampleRecords)
	t.call("Fetch", t.topic.fetch(0, nil)).code(fetchedCode, "OFFSET_OUT_OF_RANGE")
	t.saw("to offset %d", sampleRecords)
}

func addPartitions(t *try) {
	const code = "Results[0].ErrorCode"
	resize := func(count int) object {
		return object{"timeoutMs": 10_000, "topics": list{object{"name": t.key, "count": count, "assignments": nil}}}
	}
	t.ownTopic(1)
	t.change("CreatePartitions", code, resize(3))
	t.awaitMetadata(t.key, 3, false)
	t.administer("CreatePartitions", code, resize(2)).code(code, "INVALID_PARTITIONS")
	t.saw("from 1 to 3")
}

func deletedTopic(t *try) {
	t.ownTopic(1)
	t.deleteTopic(t.key).noError(deletedCode)
	t.awaitDeletion(t.key)
	t.call("Metadata", named(t.key)).code("Topics[0].ErrorCode", "UNKNOWN_TOPIC_OR_PARTITION")
}

// acls allows a user that does not exist to read a topic that does not exist.
func acls(t *try) {
	const literal, read, allow = 3, 3, 3 // from org.apache.kafka.common.resource.PatternType, acl.AclOperation and acl.AclPermissionType
	if t.setting(brokerResource, fmt.Sprint(t.id), "authorizer.class.name") == "" {
		t.skip("the node reports no authorizer")
	}
	user := "User:" + t.key
	acl := object{"resourceType": topicResource, "resourceName": t.key, "resourcePatternType": literal, "principal": user, "host": "*",
		"resourceTypeFilter": topicResource, "resourceNameFilter": t.key, "patternTypeFilter": literal, "principalFilter": user, "hostFilter": "*",
		"operation": read, "permissionType": allow}
	await := func(want int) {
		t.until(func() string {
			r := t.call("DescribeAcls", acl)
			r.noError("ErrorCode")
			if got := r.count("Resources"); got != want {
				return fmt.Sprintf("DescribeAcls: expected %d resources, found %d", want, got)
			}
			return ""
		})
	}
	t.undo(func(t *try) { t.call("DeleteAcls", object{"filters": list{acl}}) })
	t.change("CreateAcls", "Results[0].ErrorCode", object{"creations": list{acl}})
	await(1)
	t.change("DeleteAcls", "FilterResults[0].ErrorCode", object{"filters": list{acl}}).hasElements("FilterResults[0].MatchingAcls", 1)
	await(0)
}

// leftTopics adds the topics of checks that could not be deleted to the text for the scratch topic.
func (n *node) leftTopics(scratch string) string {
	var all []string
	for name, why := range n.left.Range {
		all = append(all, fmt.Sprintf("topic %s: %s", name, why))
	}
	if scratch != "" {
		all = append(all, scratch)
	}
	slices.Sort(all)
	return strings.Join(all, "; ")
}

package broker_test

import (
	"fmt"
	"testing"
)

// joining has the fields that the first heartbeat of a consumer needs.
const joining = `,"rebalanceTimeoutMs":60000,"topicPartitions":[]`

// TestConsumerProtocol moves a partition from one member to another.
func TestConsumerProtocol(t *testing.T) {
	n := withTopic(t)
	id := topicID(n.call("Metadata@13", `{"topics":null}`))
	beat := func(member string, epoch int, more string) string {
		if epoch == 0 {
			more += joining
		}
		return n.call("ConsumerGroupHeartbeat@1", fmt.Sprintf(`{"groupId":"g","memberId":%q,"memberEpoch":%d%s}`, member, epoch, more))
	}
	owns := func(partitions string) string {
		return `,"topicPartitions":[{"topicId":"` + id + `","partitions":[` + partitions + `]}]`
	}
	commit := func(epoch int) string {
		return n.call("OffsetCommit@9", fmt.Sprintf(
			`{"groupId":"g","memberId":"a","generationIdOrMemberEpoch":%d,"topics":[{"name":"t","partitions":[{"partitionIndex":1}]}]}`, epoch))
	}
	expect(t, beat("a", 0, `,"subscribedTopicNames":["t"]`), `"memberEpoch":1`, `"partitions":[0,1]`)
	expect(t, beat("b", 0, `,"subscribedTopicRegex":"[s-u]"`), `"memberEpoch":2`, `"topicPartitions":[]`)
	expect(t, beat("a", 1, ""), `"memberEpoch":1`, `"partitions":[0]`)
	expect(t, beat("a", 1, owns("0,1")), `"memberEpoch":1`, `"assignment":null`)
	expect(t, beat("b", 2, ""), `"assignment":null`)
	expect(t, commit(1), `"errorCode":0`)
	expect(t, beat("a", 1, owns("0")), `"memberEpoch":2`, `"assignment":null`)
	expect(t, commit(1), `"errorCode":113`)
	expect(t, beat("b", 2, ""), `"memberEpoch":2`, `"partitions":[1]`)

	expect(t, beat("b", 9, ""), `"errorCode":110`)
	expect(t, beat("c", 1, ""), `"errorCode":25`)
	expect(t, beat("c", 0, `,"subscribedTopicRegex":"("`), `"errorCode":128`)
	expect(t, n.call("ShareGroupHeartbeat@1", `{"groupId":"g","memberId":"c","subscribedTopicNames":["t"]}`), `"errorCode":69`)
	expect(t, n.call("ListGroups@5", `{"typesFilter":["Consumer"]}`), `"groupState":"Stable","groupType":"consumer"`)
	expect(t, n.call("ListGroups@5", `{"typesFilter":["classic"]}`), `"groups":[]`)
	beat("a", -1, "")
	expect(t, beat("b", 2, ""), `"partitions":[0,1]`)
	expect(t, n.call("ConsumerGroupDescribe@1", `{"groupIds":["g"]}`), `"memberId":"b"`, `"topicName":"t","partitions":[0,1]`)
}

// TestOlderEpoch has the errors of Kafka 4.4 for a member that has given up partition 1 between the epochs 1 and 2.
func TestOlderEpoch(t *testing.T) {
	const commit = `{"groupId":"g","memberId":"a","generationIdOrMemberEpoch":%d,"topics":[{"name":"t","partitions":[%s]}]}`
	const fetch = `{"groups":[{"groupId":"g","memberId":%s,"memberEpoch":%d,"topics":null}]}`
	const kept, lost = `{"partitionIndex":0}`, `{"partitionIndex":1}`
	n := withTopic(t)
	id := topicID(n.call("Metadata@13", `{"topics":null}`))
	owning := func(partitions string) string {
		return `{"groupId":"g","memberId":"a","memberEpoch":1,"topicPartitions":[{"topicId":"` + id + `","partitions":[` + partitions + `]}]}`
	}
	for _, member := range []string{"a", "b"} {
		n.call("ConsumerGroupHeartbeat@1", `{"groupId":"g","memberId":"`+member+`","subscribedTopicNames":["t"]`+joining+`}`)
	}
	n.call("ConsumerGroupHeartbeat@1", owning("0,1"))
	expect(t, n.call("ConsumerGroupHeartbeat@1", owning("0")), `"memberEpoch":2`)
	for _, c := range []struct {
		api, body string
		code      int
	}{
		{"OffsetCommit@9", fmt.Sprintf(commit, 1, kept), 0},
		{"OffsetCommit@9", fmt.Sprintf(commit, 1, lost), 113},
		{"OffsetCommit@9", fmt.Sprintf(commit, 1, kept+","+lost), 113},
		{"OffsetCommit@9", fmt.Sprintf(commit, 0, kept), 113},
		{"OffsetCommit@9", fmt.Sprintf(commit, 2, lost), 0},
		{"OffsetCommit@9", fmt.Sprintf(commit, 3, kept), 113},
		{"OffsetCommit@8", fmt.Sprintf(commit, 2, kept), 35},
		{"OffsetFetch@9", fmt.Sprintf(fetch, `"a"`, 1), 113},
		{"OffsetFetch@9", fmt.Sprintf(fetch, `"a"`, -1), 113},
		{"OffsetFetch@9", fmt.Sprintf(fetch, `"a"`, 2), 0},
		{"OffsetFetch@9", fmt.Sprintf(fetch, `"c"`, 2), 25},
		{"OffsetFetch@9", fmt.Sprintf(fetch, "null", -1), 0},
		{"ConsumerGroupHeartbeat@1", owning("0,1"), 110},
		{"ConsumerGroupHeartbeat@1", `{"groupId":"g","memberId":"a","memberEpoch":1}`, 110},
		{"ConsumerGroupHeartbeat@1", owning("0"), 0},
	} {
		expect(t, n.call(c.api, c.body), fmt.Sprintf(`"errorCode":%d`, c.code))
	}
}

// TestShareGroup delivers four records to two members.
func TestShareGroup(t *testing.T) {
	n := withTopic(t)
	id := topicID(n.call("Metadata@13", `{"topics":null}`))
	n.produce("t", plain())
	n.produce("t", plain())
	n.alter(32, "g", 0, "share.auto.offset.reset", "earliest")
	n.alter(32, "g", 0, "share.delivery.count.limit", "2")
	expect(t, n.call("ShareGroupHeartbeat@1", `{"groupId":"g","memberId":"a","subscribedTopicNames":["t"]}`), `"partitions":[0,1]`)
	fetch := func(member string, epoch int, acks string) string {
		return n.call("ShareFetch@1", fmt.Sprintf(`{"groupId":"g","memberId":%q,"shareSessionEpoch":%d,"maxRecords":2,`+
			`"topics":[{"topicId":%q,"partitions":[{"partitionIndex":0,"acknowledgementBatches":[%s]}]}]}`, member, epoch, id, acks))
	}
	offsets := func() string {
		return n.call("DescribeShareGroupOffsets@1", `{"groups":[{"groupId":"g","topics":null}]}`)
	}
	const acceptAndRelease = `{"firstOffset":0,"lastOffset":1,"acknowledgeTypes":[1,2]}`
	expect(t, fetch("a", 1, ""), `"errorCode":122`)
	expect(t, fetch("a", 0, ""), `[{"firstOffset":0,"lastOffset":1,"deliveryCount":1}]`)
	expect(t, fetch("a", 5, ""), `"errorCode":123`)
	expect(t, fetch("b", 0, ""), `[{"firstOffset":2,"lastOffset":3,"deliveryCount":1}]`)
	expect(t, fetch("b", 1, acceptAndRelease), `"acknowledgeErrorCode":121`, `"acquiredRecords":[]`)
	expect(t, fetch("a", 1, acceptAndRelease), `[{"firstOffset":1,"lastOffset":1,"deliveryCount":2}]`)
	expect(t, offsets(), `"startOffset":0`, `"lag":3`) // the start is one acknowledgement late
	expect(t, n.call("Metadata@12", `{"topics":null}`), `"__share_group_state"`)
	// Record 1 reaches the limit, and the records of b return when it closes its session.
	fetch("b", -1, "")
	expect(t, fetch("a", 2, `{"firstOffset":1,"lastOffset":1,"acknowledgeTypes":[2]}`), `[{"firstOffset":2,"lastOffset":3,"deliveryCount":2}]`)

	const alter = `{"groupId":"g","topics":[{"topicName":"t","partitions":[{"partitionIndex":0,"startOffset":3}]}]}`
	expect(t, n.call("AlterShareGroupOffsets@0", alter), `"errorCode":68`)
	n.call("ShareGroupHeartbeat@1", `{"groupId":"g","memberId":"a","memberEpoch":-1}`)
	n.call("AlterShareGroupOffsets@0", alter)
	expect(t, offsets(), `"startOffset":3`)
	n.call("DeleteShareGroupOffsets@0", `{"groupId":"g","topics":[{"topicName":"t"}]}`)
	expect(t, offsets(), `"topics":[]`)
}

func TestRecreatedTopicIsAssignedAgain(t *testing.T) {
	n := withTopic(t)
	n.call("ConsumerGroupHeartbeat@1", `{"groupId":"g","memberId":"a","rebalanceTimeoutMs":1000,"subscribedTopicNames":["t"],"topicPartitions":[]}`)
	n.call("DeleteTopics@1", `{"topicNames":["t"]}`)
	created := n.call("CreateTopics@7", `{"topics":[{"name":"t","numPartitions":2,"replicationFactor":1}]}`)
	expect(t, n.call("ConsumerGroupHeartbeat@1", `{"groupId":"g","memberId":"a","memberEpoch":1}`), topicID(created), `"memberEpoch":2`)
}

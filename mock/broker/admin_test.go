package broker_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/mock/broker"
)

// produce appends a batch to partition 0 of a topic.
func (n node) produce(topic string, records []byte) string {
	n.Helper()
	return n.call("Produce@11", fmt.Sprintf(`{"acks":1,"topicData":[{"name":%q,"partitionData":[{"index":0,"records":%q}]}]}`, topic, encode(records)))
}

// alter changes one setting of a resource.
func (n node) alter(kind int, resource string, op int, name, value string) string {
	n.Helper()
	return n.call("IncrementalAlterConfigs@1", fmt.Sprintf(
		`{"resources":[{"resourceType":%d,"resourceName":%q,"configs":[{"name":%q,"configOperation":%d,"value":%q}]}]}`, kind, resource, name, op, value))
}

// setting describes one setting of the topic t.
func (n node) setting(name string) string {
	n.Helper()
	return n.call("DescribeConfigs@4", fmt.Sprintf(`{"resources":[{"resourceType":2,"resourceName":"t","configurationKeys":[%q]}]}`, name))
}

func TestFetchWithoutSession(t *testing.T) {
	n := withTopic(t)
	const fetch = `{"sessionId":%d,"sessionEpoch":%d,"topics":[{"topic":"t","partitions":[{"partition":0}]}]}`
	for _, c := range [][2]int{{-1, -1}, {0, -1}, {0, 0}, {5, 0}} {
		expect(t, n.call("Fetch@11", fmt.Sprintf(fetch, c[0], c[1])), `"errorCode":0,"sessionId":0,"responses":[{"topic":"t"`)
	}
	expect(t, n.call("Fetch@11", fmt.Sprintf(fetch, 5, 1)), `"errorCode":70`)
}

func TestSettings(t *testing.T) {
	n := withTopic(t)
	expect(t, n.setting("max.message.bytes"), `"value":"1048588","readOnly":false,"configSource":5`)
	for _, c := range []struct {
		op                int
		name, value, want string
	}{
		{0, "retention.ms", "5", `"errorCode":0`},
		{0, "retention.ms", "-2", "at least -1"},
		{0, "retention.ms", "soon", "a number of type long"},
		{0, "min.cleanable.dirty.ratio", "1.5", "at most 1"},
		{0, "preallocate", "yes", "one of true, false"},
		{0, "retension.ms", "5", `"errorCode":40`},
		{2, "retention.ms", "5", "not a list"},
		{2, "cleanup.policy", "shred", "one of compact, delete"},
		{2, "cleanup.policy", "compact", `"errorCode":0`},
	} {
		expect(t, n.alter(2, "t", c.op, c.name, c.value), c.want)
	}
	expect(t, n.setting("retention.ms"), `"value":"5","readOnly":false,"configSource":1`)
	expect(t, n.setting("cleanup.policy"), `"value":"delete,compact"`)
	n.alter(2, "t", 3, "cleanup.policy", "delete")
	expect(t, n.setting("cleanup.policy"), `"value":"compact"`)
	n.alter(2, "t", 1, "cleanup.policy", "")
	expect(t, n.setting("cleanup.policy"), `"value":"delete"`)

	const replace = `{"validateOnly":%t,"resources":[{"resourceType":2,"resourceName":"t","configs":[{"name":"segment.ms","value":"9"}]}]}`
	n.call("AlterConfigs@2", fmt.Sprintf(replace, true))
	expect(t, n.setting("retention.ms"), `"value":"5"`)
	n.call("AlterConfigs@2", fmt.Sprintf(replace, false))
	expect(t, n.setting("retention.ms"), `"value":"604800000"`)
	expect(t, n.alter(2, "u", 0, "retention.ms", "5"), `"errorCode":3`)
	expect(t, n.alter(4, "8", 0, "log.retention.ms", "5"), `"errorCode":42`)
}

// TestMaxMessage sets the limit at each level, from the weakest to the strongest.
func TestMaxMessage(t *testing.T) {
	size := len(plain())
	fits, small := fmt.Sprint(size), fmt.Sprint(size-1)
	n := start(t, broker.Options{Topics: map[string]int{"t": 1}, MaxMessage: size - 1})
	expect(t, n.produce("t", plain()), `"errorCode":10,"baseOffset":-1`)
	n.alter(4, "", 0, "message.max.bytes", fits)
	expect(t, n.produce("t", plain()), `"errorCode":0`)
	n.alter(4, "7", 0, "message.max.bytes", small)
	expect(t, n.produce("t", plain()), `"errorCode":10`)
	n.alter(2, "t", 0, "max.message.bytes", fits)
	expect(t, n.produce("t", plain()), `"errorCode":0`)
}

func TestLogAppendTime(t *testing.T) {
	n := withTopic(t)
	expect(t, n.produce("t", plain()), `"logAppendTimeMs":-1`)
	n.alter(2, "t", 0, "message.timestamp.type", "LogAppendTime")
	_, rest, _ := strings.Cut(n.produce("t", plain()), `"logAppendTimeMs":`)
	at, _, _ := strings.Cut(rest, ",")
	expect(t, n.call("Fetch@12", `{"topics":[{"topic":"t","partitions":[{"partition":0,"fetchOffset":2,"partitionMaxBytes":999}]}]}`),
		`"attributes":8`, `"maxTimestamp":`+at)
}

func TestCreation(t *testing.T) {
	n := withTopic(t)
	create := func(topics string) string { return n.call("CreateTopics@7", `{"topics":[`+topics+`]}`) }
	expect(t, create(`{"name":"a","numPartitions":1,"replicationFactor":1},{"name":"a","numPartitions":1,"replicationFactor":1}`), `"errorCode":42`)
	expect(t, create(`{"name":"a","numPartitions":1,"replicationFactor":-2}`), `"errorCode":38`)
	expect(t, create(`{"name":"a","numPartitions":1,"replicationFactor":1,"configs":[{"name":"x","value":"1"}]}`), `"errorCode":40`)
	expect(t, create(`{"name":"a","numPartitions":1,"replicationFactor":1,"configs":[{"name":"max.message.bytes","value":"9"}]}`), `"name":"max.message.bytes","value":"9"`)
	expect(t, n.produce("a", plain()), `"errorCode":10`)

	expect(t, n.call("CreatePartitions@3", `{"validateOnly":true,"topics":[{"name":"t","count":9,"assignments":null}]}`), `"errorCode":0`)
	expect(t, n.call("CreatePartitions@3", `{"topics":[{"name":"t","count":3,"assignments":null},{"name":"a","count":1,"assignments":null},{"name":"u","count":2,"assignments":null}]}`),
		`"name":"t","errorCode":0`, `"name":"a","errorCode":37`, `"name":"u","errorCode":3`)
	expect(t, n.call("CreatePartitions@3", `{"topics":[{"name":"t","count":30000,"assignments":null}]}`), `"errorCode":44`)
	expect(t, n.call("Metadata@13", `{"topics":[{"name":"t"}]}`), `"partitionIndex":2`)

	n.call("FindCoordinator@3", `{"key":"g"}`)
	expect(t, n.call("Metadata@9", `{"topics":null}`), `"name":"__consumer_offsets","isInternal":true`)
	expect(t, n.produce("__consumer_offsets", plain()), `"errorCode":17`)
	expect(t, n.call("DescribeConfigs@4", `{"resources":[{"resourceType":2,"resourceName":"__consumer_offsets",
		"configurationKeys":["cleanup.policy"]}]}`), `"value":"compact"`)
}

func TestDeleteRecords(t *testing.T) {
	n := withTopic(t)
	n.produce("t", plain())
	n.produce("t", plain())
	remove := func(offset int) string {
		return n.call("DeleteRecords@2", fmt.Sprintf(`{"topics":[{"name":"t","partitions":[{"partitionIndex":0,"offset":%d}]}]}`, offset))
	}
	expect(t, remove(5), `"lowWatermark":-1,"errorCode":1`)
	expect(t, remove(3), `"lowWatermark":3,"errorCode":0`)
	expect(t, remove(1), `"lowWatermark":3,"errorCode":0`)
	expect(t, n.call("Fetch@12", `{"topics":[{"topic":"t","partitions":[{"partition":0,"fetchOffset":2}]}]}`), `"errorCode":1`)
	expect(t, n.call("ListOffsets@6", `{"topics":[{"name":"t","partitions":[{"partitionIndex":0,"timestamp":0}]}]}`), `"offset":3`)
	expect(t, remove(-1), `"lowWatermark":4`)
	n.alter(2, "t", 0, "cleanup.policy", "compact")
	expect(t, remove(-1), `"errorCode":44`)
}

func TestDeleteOffsets(t *testing.T) {
	n := withTopic(t)
	const (
		commit = `{"groupId":"g","topics":[{"name":"t","partitions":[{"partitionIndex":0,"committedOffset":7}]}]}`
		remove = `{"groupId":"g","topics":[{"name":"t","partitions":[{"partitionIndex":0}]}]}`
		fetch  = `{"groupId":"g","topics":[{"name":"t","partitionIndexes":[0]}]}`
	)
	expect(t, n.call("OffsetDelete@0", remove), `{"errorCode":69`)
	n.call("OffsetCommit@8", commit)
	expect(t, n.call("OffsetFetch@7", fetch), `"committedOffset":7`)
	n.call("OffsetDelete@0", remove)
	expect(t, n.call("OffsetFetch@7", fetch), `"committedOffset":-1`)

	n.call("OffsetCommit@8", commit)
	subscription := encode([]byte{0, 0, 0, 0, 0, 1, 0, 1, 't', 0, 0, 0, 0})
	n.call("JoinGroup@3", `{"groupId":"g","sessionTimeoutMs":60000,"protocolType":"consumer","protocols":[{"name":"range","metadata":"`+subscription+`"}]}`)
	expect(t, n.call("OffsetDelete@0", remove), `"errorCode":86`)

	// A new topic with the name of a deleted one has neither its offsets nor its settings.
	n.alter(2, "t", 0, "retention.ms", "5")
	n.call("DeleteTopics@1", `{"topicNames":["t"]}`)
	expect(t, n.call("Metadata@1", `{"topics":[{"name":"t"}]}`), `"errorCode":3,"name":"t"`)
	expect(t, n.call("Metadata@1", `{"topics":[{"name":"t"}]}`), `"errorCode":0,"name":"t"`)
	expect(t, n.call("OffsetFetch@7", fetch), `"committedOffset":-1`)
	expect(t, n.setting("retention.ms"), `"value":"604800000"`)
}

func TestConflictingSettings(t *testing.T) {
	n := withTopic(t)
	expect(t, n.alter(2, "t", 0, "max.compaction.lag.ms", "5"), `"errorCode":0`)
	expect(t, n.alter(2, "t", 0, "min.compaction.lag.ms", "5"), `"errorCode":0`)
	expect(t, n.alter(2, "t", 0, "min.compaction.lag.ms", "6"), `"errorCode":40`)
	expect(t, n.setting("min.compaction.lag.ms"), `"value":"5"`)
	expect(t, n.alter(2, "t", 0, "remote.storage.enable", "true"), `"errorCode":40`)
	expect(t, n.alter(2, "t", 0, "remote.storage.enable", "false"), `"errorCode":0`)
}

func TestMessagesOfRefusedTopics(t *testing.T) {
	n := withTopic(t)
	const create = `{"timeoutMs":1000,"topics":[{"name":%q,"numPartitions":2,"replicationFactor":1}]}`
	expect(t, n.call("CreateTopics@7", fmt.Sprintf(create, "ad.x")), `"errorCode":0`)
	expect(t, n.call("CreateTopics@7", fmt.Sprintf(create, "ad.x")), "already exists")
	expect(t, n.call("CreateTopics@7", fmt.Sprintf(create, "ad_x")), "collides")
	const grow = `{"timeoutMs":1000,"topics":[{"name":"ad.x","count":%d,"assignments":null}]}`
	expect(t, n.call("CreatePartitions@3", fmt.Sprintf(grow, 1)), "above the number of partitions")
	expect(t, n.call("CreatePartitions@3", fmt.Sprintf(grow, 2)), "at least 3")
}

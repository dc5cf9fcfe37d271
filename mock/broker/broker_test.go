package broker_test

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/mock/broker"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// node calls a broker as a mock.Server does.
type node struct {
	*testing.T
	codec  *message.Codec
	broker *broker.Broker
}

func start(t *testing.T, o broker.Options) node {
	return node{t, message.New(catalog.Builtin(), ""), broker.New(o)}
}

// withTopic starts a broker that has a topic t with two partitions.
func withTopic(t *testing.T) node { return start(t, broker.Options{Topics: map[string]int{"t": 2}}) }

// call returns the response to a request such as Metadata@13.
func (n node) call(request, text string) string {
	n.Helper()
	api, version, err := message.SplitVersion(request)
	if err != nil {
		n.Fatal(err)
	}
	spec, err := n.codec.Spec(api+"Request", int16(version))
	if err != nil {
		n.Fatal(err)
	}
	data, err := spec.Encode(nil, []byte(text), message.Body, message.Header{})
	if err != nil {
		n.Fatal(err)
	}
	t := &tape.Tape{}
	spec.Read(t, data, message.Body, nil)
	client := "tester"
	fields, err := n.broker.Respond(n.Context(), &mock.Request{
		RequestHead: message.RequestHead{APIKey: int16(spec.APIKey), Version: int16(version)},
		API:         api, ClientID: &client, Body: t.Body(), NoResponse: n.codec.Silent(t, spec),
		Node: mock.Node{ID: 7, Host: "localhost", Port: 9092, ClusterID: "cluster"}, Release: n.codec.Release,
	})
	if err != nil || fields == nil {
		n.Fatalf("%s: %v, %v", request, fields, err)
	}
	if spec, err = n.codec.APISpec(spec.APIKey, spec.Version, schema.Response); err != nil {
		n.Fatal(err)
	}
	if data, err = body.Append(nil, n.codec.Catalog, spec, fields, message.Body, message.Header{}); err != nil {
		n.Fatal(err)
	}
	t = &tape.Tape{}
	if spec.Read(t, data, message.Body, nil); t.Err != nil {
		n.Fatal(t.Err)
	}
	return string(spec.AppendJSON(nil, t, message.Body, jsonform.Options{}))
}

// expect checks that text contains all parts.
func expect(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s\ndoes not contain %s", text, part)
		}
	}
}

func encode(records []byte) string { return base64.StdEncoding.EncodeToString(records) }

// batch returns a batch with two records of a producer.
func batch(producer int64, epoch int16, sequence int32) []byte {
	return produced(record.AppendSample(nil, 0), producer, epoch, sequence)
}

func produced(batch []byte, producer int64, epoch int16, sequence int32) []byte {
	binary.BigEndian.PutUint64(batch[43:], uint64(producer))
	binary.BigEndian.PutUint16(batch[51:], uint16(epoch))
	binary.BigEndian.PutUint32(batch[53:], uint32(sequence))
	binary.BigEndian.PutUint32(batch[record.CRCAt:], record.Checksum(batch))
	return batch
}

// plain returns a batch without a producer id.
func plain() []byte { return batch(-1, -1, -1) }

func TestTopics(t *testing.T) {
	n := withTopic(t)
	all := n.call("Metadata@13", `{"topics":null}`)
	expect(t, all, `"brokers":[{"nodeId":7,"host":"localhost","port":9092,"rack":null}],"clusterId":"cluster","controllerId":7`,
		`"errorCode":0,"name":"t"`, `{"errorCode":0,"partitionIndex":1,"leaderId":7,"leaderEpoch":0,"replicaNodes":[7],"isrNodes":[7],"offlineReplicas":[]}`)
	expect(t, n.call("Metadata@13", `{"topics":[]}`), `"topics":[]`)
	expect(t, n.call("Metadata@13", `{"topics":[{"name":"new"}],"allowAutoTopicCreation":false}`), `{"errorCode":3,"name":"new"`)
	expect(t, n.call("Metadata@13", `{"topics":[{"name":"new"}]}`), `{"errorCode":0,"name":"new"`)
	expect(t, n.call("Metadata@13", `{"topics":[{"name":"in/valid"}]}`), `{"errorCode":17,"name":"in/valid"`)
	expect(t, n.call("Metadata@13", `{"topics":[{"topicId":"AAAAAAAAAAAAAAAAAAAABA","name":null}]}`), `{"errorCode":100,"name":null`)
	id := topicID(all)
	expect(t, n.call("Metadata@13", `{"topics":[{"topicId":"`+id+`","name":null}]}`), `{"errorCode":0,"name":"t"`)
	expect(t, n.call("Metadata@13", `{"topics":[{"name":"new"},{"topicId":"`+id+`","name":""}]}`), `"topics":[{"errorCode":0,"name":"t"`)
	expect(t, n.call("Metadata@13", `{"topics":[{"topicId":"AAAAAAAAAAAAAAAAAAAABA","name":""}]}`), `{"errorCode":100,"name":null`)
	expect(t, n.call("DescribeCluster@1", `{}`), `"clusterId":"cluster","controllerId":7,"brokers":[{"brokerId":7,`)
	expect(t, n.call("DescribeTopicPartitions@0", `{"topics":[{"name":"t"},{"name":"u"}]}`), `"errorCode":0,"name":"t"`, `"errorCode":3,"name":"u"`)

	expect(t, n.call("CreateTopics@7", `{"topics":[{"name":"t","numPartitions":1,"replicationFactor":1},{"name":"c","numPartitions":3,"replicationFactor":1},{"name":"d","numPartitions":0,"replicationFactor":1}]}`),
		`{"name":"t","topicId":"AAAAAAAAAAAAAAAAAAAAAA","errorCode":36,`, `"errorCode":0,"errorMessage":null,"numPartitions":3`, `"name":"d","topicId":"AAAAAAAAAAAAAAAAAAAAAA","errorCode":37,`)
	expect(t, n.call("CreateTopics@7", `{"validateOnly":true,"topics":[{"name":"v","numPartitions":1,"replicationFactor":1}]}`), `"errorCode":0`)
	expect(t, n.call("DeleteTopics@1", `{"topicNames":["c","v"]}`), `{"name":"c","errorCode":0},{"name":"v","errorCode":3}`)
	expect(t, n.call("DeleteTopics@6", `{"topics":[{"topicId":"`+id+`"}]}`), `{"name":"t","topicId":"`+id+`","errorCode":0,`)
}

// topicID returns the id of the first topic in a Metadata response.
func topicID(metadata string) string {
	_, rest, _ := strings.Cut(metadata, `"topicId":"`)
	return rest[:22]
}

// TestLog produces and fetches in old and new versions.
func TestLog(t *testing.T) {
	for _, c := range []struct{ produce, fetch, list int }{{3, 4, 1}, {9, 12, 6}, {11, 12, 9}, {12, 12, 10}} {
		t.Run(fmt.Sprintf("%d %d", c.produce, c.fetch), func(t *testing.T) {
			n := withTopic(t)
			produce := func(partition int, records []byte) string {
				return n.call(fmt.Sprintf("Produce@%d", c.produce), fmt.Sprintf(
					`{"acks":-1,"topicData":[{"name":"t","partitionData":[{"index":%d,"records":"%s"}]}]}`, partition, encode(records)))
			}
			expect(t, produce(0, plain()), `"index":0,"errorCode":0,"baseOffset":0`)
			expect(t, produce(0, plain()), `"index":0,"errorCode":0,"baseOffset":2`)
			expect(t, produce(0, plain()), `"index":0,"errorCode":0,"baseOffset":4`)
			expect(t, produce(0, bytes.Repeat(plain(), 2)), `"index":0,"errorCode":87,"baseOffset":-1`)
			expect(t, produce(5, plain()), `"index":5,"errorCode":3,"baseOffset":-1`)
			corrupt := plain()
			corrupt[70]++
			expect(t, produce(0, corrupt), `"index":0,"errorCode":2,"baseOffset":-1`)
			expect(t, produce(0, plain()[:70]), `"errorCode":87`)
			expect(t, produce(0, nil), `"errorCode":87`)

			fetch := func(offset, most int) string {
				return n.call(fmt.Sprintf("Fetch@%d", c.fetch), fmt.Sprintf(
					`{"maxBytes":%d,"topics":[{"topic":"t","partitions":[{"partition":0,"fetchOffset":%d,"partitionMaxBytes":100000}]}]}`, most, offset))
			}
			expect(t, fetch(0, 10000), `"errorCode":0,"highWatermark":6,"lastStableOffset":6`, `"baseOffset":0,`, `"baseOffset":2,`, `"baseOffset":4,`)
			if got := fetch(3, 1); !strings.Contains(got, `"baseOffset":2,`) || strings.Contains(got, `"baseOffset":4,`) || strings.Contains(got, `"baseOffset":0,`) {
				t.Error(got)
			}
			expect(t, fetch(6, 1000), `"highWatermark":6`, `":""}]}`)
			expect(t, fetch(7, 1000), `"errorCode":1`)

			list := func(timestamp int64) string {
				return n.call(fmt.Sprintf("ListOffsets@%d", c.list), fmt.Sprintf(
					`{"topics":[{"name":"t","partitions":[{"partitionIndex":0,"timestamp":%d},{"partitionIndex":9,"timestamp":-1}]}]}`, timestamp))
			}
			expect(t, list(-1), `"offset":6`, `"partitionIndex":9,"errorCode":3`)
			expect(t, list(-2), `"offset":0`)
			expect(t, list(1), `"offset":0`)
			expect(t, list(1<<60), `"offset":-1`)
			if c.list >= 7 {
				expect(t, list(-3), `"offset":1`)
			}
			expect(t, n.call("OffsetForLeaderEpoch@3", `{"topics":[{"topic":"t","partitions":[{"partition":0}]}]}`), `"leaderEpoch":0,"endOffset":6`)
		})
	}
}

// TestTopicIDs uses versions of Produce and Fetch without names of topics.
func TestTopicIDs(t *testing.T) {
	n := withTopic(t)
	id := topicID(n.call("Metadata@13", `{"topics":null}`))
	expect(t, n.call("Produce@13", `{"acks":1,"topicData":[{"topicId":"`+id+`","partitionData":[{"index":0,"records":"`+encode(plain())+`"}]}]}`),
		`"topicId":"`+id+`"`, `"baseOffset":0`)
	expect(t, n.call("Fetch@17", `{"maxBytes":1000,"topics":[{"topicId":"`+id+`","partitions":[{"partition":0,"partitionMaxBytes":1000}]}]}`),
		`"topicId":"`+id+`"`, `"highWatermark":2`)
	expect(t, n.call("Fetch@17", `{"topics":[{"topicId":"AAAAAAAAAAAAAAAAAAAABA","partitions":[{"partition":0}]}]}`), `"errorCode":100`)
}

func TestFetchWaits(t *testing.T) {
	n := withTopic(t)
	const fetch = `{"maxWaitMs":%d,"minBytes":1,"maxBytes":1000,"topics":[{"topic":"t","partitions":[{"partition":0,"partitionMaxBytes":1000}]}]}`
	before := time.Now()
	expect(t, n.call("Fetch@12", fmt.Sprintf(fetch, 50)), `"records":""`)
	if time.Since(before) < 50*time.Millisecond {
		t.Error("the fetch does not wait")
	}
	done := make(chan string)
	go func() {
		defer close(done)
		done <- n.call("Fetch@12", fmt.Sprintf(fetch, 60_000))
	}()
	n.call("Produce@11", `{"acks":1,"topicData":[{"name":"t","partitionData":[{"index":0,"records":"`+encode(plain())+`"}]}]}`)
	expect(t, <-done, `"highWatermark":2`)
}

// TestIdempotence repeats a batch, skips one, and starts a new epoch.
func TestIdempotence(t *testing.T) {
	n := withTopic(t)
	expect(t, n.call("InitProducerId@4", `{"transactionalId":null}`), `"producerId":1,"producerEpoch":0`)
	for _, c := range []struct {
		epoch    int16
		sequence int32
		want     string
	}{
		{0, 0, `"errorCode":0,"baseOffset":0`},
		{0, 2, `"errorCode":0,"baseOffset":2`},
		{0, 0, `"errorCode":0,"baseOffset":0`}, // repeated
		{0, 5, `"errorCode":45,"baseOffset":-1`},
		{1, 0, `"errorCode":0,"baseOffset":4`},
		{0, 4, `"errorCode":47,"baseOffset":-1`},
	} {
		got := n.call("Produce@11", `{"acks":-1,"topicData":[{"name":"t","partitionData":[{"index":0,"records":"`+encode(batch(1, c.epoch, c.sequence))+`"}]}]}`)
		expect(t, got, c.want)
	}
}

func TestMaxLog(t *testing.T) {
	n := start(t, broker.Options{Topics: map[string]int{"t": 1}, MaxLog: 2 * len(plain())})
	for range 4 {
		n.call("Produce@11", `{"acks":1,"topicData":[{"name":"t","partitionData":[{"index":0,"records":"`+encode(plain())+`"}]}]}`)
	}
	expect(t, n.call("ListOffsets@10", `{"topics":[{"name":"t","partitions":[{"partitionIndex":0,"timestamp":-2}]}]}`), `"offset":4`)
	expect(t, n.call("Fetch@12", `{"maxBytes":9999,"topics":[{"topic":"t","partitions":[{"partition":0,"fetchOffset":3,"partitionMaxBytes":9999}]}]}`), `"errorCode":1`)
}

func TestSASL(t *testing.T) {
	n := withTopic(t)
	expect(t, n.call("SaslHandshake@1", `{"mechanism":"GSSAPI"}`), `{"errorCode":33,"mechanisms":["PLAIN","OAUTHBEARER"]}`)
	expect(t, n.call("SaslHandshake@1", `{"mechanism":"PLAIN"}`), `"errorCode":0`)
	expect(t, n.call("SaslAuthenticate@2", `{"authBytes":"AGEAYg=="}`), `"errorCode":0,"errorMessage":null,"authBytes":""`)
}

// TestNewerGroups covers groups with a protocol that the broker lacks.
func TestNewerGroups(t *testing.T) {
	n := withTopic(t)
	expect(t, n.call("StreamsGroupHeartbeat@0", `{"groupId":"g","memberId":"m","memberEpoch":1}`), `"errorCode":35`)
	expect(t, n.call("ConsumerGroupDescribe@1", `{"groupIds":["g"]}`), `"errorCode":69,"errorMessage":null,"groupId":"g"`)
}

// TestManyPartitions creates topics until there are too many partitions.
func TestManyPartitions(t *testing.T) {
	n := start(t, broker.Options{Topics: map[string]int{"large": 15_000}})
	create := func(name string) string {
		return n.call("CreateTopics@7", fmt.Sprintf(`{"topics":[{"name":%q,"numPartitions":10000,"replicationFactor":1,"assignments":[],"configs":[]}],"timeoutMs":1}`, name))
	}
	expect(t, create("a"), `"errorCode":0`)
	expect(t, create("b"), `"errorCode":0`)
	expect(t, create("c"), `"errorCode":44`)
	expect(t, n.call("Metadata@12", `{"topics":[{"name":"d"}],"allowAutoTopicCreation":true}`), `"errorCode":44`)
	n.call("DeleteTopics@6", `{"topics":[{"name":"a"}],"timeoutMs":1}`)
	expect(t, create("c"), `"errorCode":0`)
}

package broker_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/mock/broker"
)

func TestConfigsOfTheBroker(t *testing.T) {
	n := start(t, broker.Options{Partitions: 3, NoCreation: true})
	for _, c := range []struct {
		release    catalog.Release
		name, want string
	}{
		{"", "num.partitions", `"value":"3","readOnly":true,"configSource":4`},
		{"", "auto.create.topics.enable", `"value":"false"`},
		{"", "default.replication.factor", `"value":"1","readOnly":true,"configSource":5`},
		{"", "node.id", `"value":"7"`},
		{"", "advertised.listeners", `"value":"PLAINTEXT://localhost:9092"`},
		{"", "group.initial.rebalance.delay.ms", `"value":"0"`},
		{"", "broker.rack", `"value":null`},
		{"", "inter.broker.protocol.version", `"configs":[]`},
		{"3.6", "inter.broker.protocol.version", `"value":"3.6-IV2"`},
		{"3.6", "group.share.heartbeat.interval.ms", `"configs":[]`},
		{"3.9", "log.message.timestamp.after.max.ms", `"value":"3600000","readOnly":false,"configSource":4`},
		{"2.4", "num.partitions", `"value":"3"`},
	} {
		n.codec = message.New(n.codec.Catalog, c.release)
		expect(t, n.call("DescribeConfigs@2", `{"resources":[{"resourceType":4,"resourceName":"7","configurationKeys":["`+c.name+`"]}]}`), c.want)
	}
}

func TestPasswordsAreNotDescribed(t *testing.T) {
	n := start(t, broker.Options{})
	n.call("IncrementalAlterConfigs@1", `{"resources":[{"resourceType":4,"resourceName":"7","configs":[{"name":"ssl.key.password","value":"hunter2"}]}]}`)
	described := n.call("DescribeConfigs@4", `{"includeSynonyms":true,"resources":[{"resourceType":4,"resourceName":"7","configurationKeys":["ssl.key.password"]}]}`)
	expect(t, described, `"value":null,"readOnly":false,"configSource":2,"isSensitive":true`, `"value":null,"source":2`)
}

func TestFeatures(t *testing.T) {
	b := broker.New(broker.Options{})
	for _, c := range []struct {
		release       catalog.Release
		apis, feature string
		want          int16
	}{
		{"", "", "transaction.version", 2},
		{"", "Produce@3-11", "transaction.version", 1},
		{"", "EndTxn@0-4", "transaction.version", 1},
		{"3.9", "", "transaction.version", 0},
		{"3.9", "", "metadata.version", 21},
		{"2.8", "", "metadata.version", 0},
		{"", "", "group.version", 1},
		{"", "-ConsumerGroupHeartbeat", "group.version", 0},
		{"4.1", "", "share.version", 1},
		{"", "-ShareGroupHeartbeat", "share.version", 0},
		{"", "", "streams.version", 0},
	} {
		codec := message.New(catalog.Builtin(), c.release)
		offer, err := mock.NewOffer(codec, "").Restrict(codec.Catalog, strings.Fields(c.apis)...)
		if err != nil {
			t.Fatal(err)
		}
		finalized, _ := b.Features(&mock.Request{Release: c.release}, offer)["finalizedFeatures"].([]any)
		var got int16
		for _, each := range finalized {
			if feature := each.(map[string]any); feature["name"] == c.feature {
				got = feature["maxVersionLevel"].(int16)
			}
		}
		if got != c.want {
			t.Errorf("%+v: the level is %d", c, got)
		}
	}
}

func TestQuorumOfOneNode(t *testing.T) {
	n := start(t, broker.Options{})
	const request = `{"topics":[{"topicName":%q,"partitions":[{"partitionIndex":0}]}]}`
	expect(t, n.call("DescribeQuorum@2", fmt.Sprintf(request, "__cluster_metadata")), `"leaderId":7,"leaderEpoch":1`, `"currentVoters":[{"replicaId":7`)
	expect(t, n.call("DescribeQuorum@2", fmt.Sprintf(request, "other")), `"errorCode":3`)
}

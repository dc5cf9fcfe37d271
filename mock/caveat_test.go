package mock_test

import (
	"testing"

	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/mock/broker"
)

func TestCaveats(t *testing.T) {
	caveats := make(chan string, 1)
	c := start(t, newCodec("4.4"), mock.Options{
		Handler:    broker.New(broker.Options{}),
		OnExchange: func(x *mock.Exchange) { caveats <- x.Caveat },
	}).dial()
	const topic = `"topics":[{"name":"t","numPartitions":1,"replicationFactor":3,"configs":[` +
		`{"name":"max.message.bytes","value":"9"},{"name":"retention.ms","value":"9"}]}]`
	for _, x := range []struct{ request, body, want string }{
		{"AlterReplicaLogDirs@2", `{}`, "not kept: it would have moved replicas to other log directories"},
		{"CreateAcls@3", `{}`, "not enforced: access rules"},
		{"DescribeLogDirs@4", `{}`, ""},
		{"AlterClientQuotas@1", `{"validateOnly":true}`, ""},
		{"CreateTopics@7", `{"validateOnly":true,` + topic + `}`, ""},
		{"CreateTopics@7", `{` + topic + `}`, "not enforced: retention.ms; not kept: more than one replica"},
		{"AlterConfigs@2", `{"resources":[{"resourceType":4,"configs":[{"name":"num.io.threads","value":"9"}]}]}`,
			"not enforced: num.io.threads"},
		{"DeleteTopics@5", `{"topicNames":["t"]}`, ""},
	} {
		c.call(x.request, x.body)
		if got := <-caveats; got != x.want {
			t.Errorf("%s %s: %q, want %q", x.request, x.body, got, x.want)
		}
	}
}

package rules_test

import (
	"fmt"
	"time"
)

// monitor asks for 20 s about the group billing, as tools that export lag do.
func (s *scene) monitor(state string, hasMember bool, committed int) {
	members := ""
	if hasMember {
		members = `{"memberId":"a","clientId":"billing-1","assignment":{"topicPartitions":[{"topicName":"orders","partitions":[0]}]}}`
	}
	s.repeat(5, 5*time.Second, func(int) {
		s.Call("ListOffsets", 7, `{"replicaId":-1,"topics":[{"name":"orders","partitions":[{"timestamp":-1}]}]}`, `{"topics":[{"name":"orders","partitions":[{"offset":50}]}]}`)
		s.Call("ConsumerGroupDescribe", 0, `{"groupIds":["billing"]}`, fmt.Sprintf(`{"groups":[{"groupId":"billing","groupState":%q,"members":[%s]}]}`, state, members))
		s.resume(committed)
	})
}

func describedSamples() []sample {
	return []sample{
		pair("long-rebalance", `Group "billing" has been rebalancing for 20 s`, func(s *scene, bad bool) { s.monitor(either(bad, "Reconciling", "Stable"), true, 50) }),
		pair("no-members", `Group "billing" has no members, but a lag of 43 records on orders/0`, func(s *scene, bad bool) { s.monitor("Empty", false, either(bad, 7, 50)) }),
		pair("no-commits", `Group "billing" has not committed an offset for orders/0, so its lag is unknown`, func(s *scene, bad bool) {
			s.monitor("Stable", true, either(bad, -1, 50))
		}),
	}
}

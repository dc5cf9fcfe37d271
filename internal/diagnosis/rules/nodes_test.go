package rules_test

import (
	"fmt"
	"testing"
	"time"
)

// followerStops is the traffic of broker 1 while broker 2 is away for half a minute. After a crash,
// the leader waits for it until the controller notices.
func followerStops(crash bool) func(*scene) {
	return func(s *scene) {
		s.cluster([]int{1, 2}, led(1, 0, "1,2", "1,2"))
		s.other("fetcher", brokerAddr).fetch(`"replicaId":2,`, 0, "")
		s.wait(second / 2)
		s.send(`"acks":-1,`, 0, batchOf("", "k=v"))
		s.wait(either(crash, 9*second, 0))
		s.stored(0, 0, 0)
		s.wait(4 * second)
		s.cluster([]int{1}, led(1, 1, "1,2", "1"))
		s.wait(30 * second)
		s.other("fetcher", brokerAddr).fetch(`"replicaId":2,`, 0, "")
		s.cluster([]int{1, 2}, led(1, 2, "1,2", "1,2"))
	}
}

// TestNodes has the traffic of clusters with several nodes, some of it from a single one.
func TestNodes(t *testing.T) {
	tell(t, []story{
		{"another broker restarts", "notice node-down > under-replicated", "restarted in order", followerStops(false)},
		{"another broker crashes", "error node-down > slow-follower > under-replicated", "was down for 44 s from 12:00:00", followerStops(true)},
		{"another broker restarts between two responses", "notice node-down > under-replicated > leaders-moved", "Broker 2 at 10.0.0.10:9092 was restarted in order", func(s *scene) {
			s.cluster([]int{1, 2}, led(2, 0, "2,1", "2,1"))
			s.wait(second)
			s.cluster([]int{1, 2}, led(1, 1, "2,1", "1"))
			s.wait(40 * second)
			s.cluster([]int{1, 2}, led(1, 1, "2,1", "2,1"))
		}},
		{"a client waits for a broker that is down", "error node-down > no-leader", "", func(s *scene) {
			s.cluster([]int{1, 2, 3}, led(2, 0, "2", "2"))
			s.repeat(8, second, func(int) { s.cluster([]int{1, 3}, led(-1, 1, "2", "2")) })
		}},
	})
}

// TestConnections has problems that several clients or brokers share.
func TestConnections(t *testing.T) {
	tell(t, []story{
		{"an earlier client has learned a wrong address too", "error unreachable-address", "Client late at 10.0.0.5 cannot connect", func(s *scene) {
			s.metadata("10.0.0.20", 9092)
			s.wait(time.Minute)
			s.other("late", brokerAddr).metadata("10.0.0.20", 9092)
			s.repeat(3, second, func(i int) { s.r.Refuse(fmt.Sprint("10.0.0.5:", 51000+i), "10.0.0.20:9092") })
		}},
		{"two clients can have tried a wrong address", "error unreachable-address", "which one: app and twin learned", func(s *scene) {
			s.metadata("10.0.0.20", 9092)
			s.other("twin", brokerAddr).metadata("10.0.0.20", 9092)
			s.repeat(3, second, func(i int) { s.r.Refuse(fmt.Sprint("10.0.0.5:", 51000+i), "10.0.0.20:9092") })
		}},
		{"idle connections to all brokers are dropped", "warning idle-drop", "had been idle, twice", func(s *scene) {
			s.repeat(2, 0, func(i int) {
				c := s.other("app", brokerAt(i+1))
				c.beat(0)
				s.wait(time.Minute)
				c.Request("Metadata", 9, `{}`)
				s.wait(3 * second)
				c.Close()
				s.other("app", brokerAt(i+1)).beat(0)
			})
		}},
		{"a session without a known lifetime ends", "warning authentication-expired > unanswered", "", func(s *scene) {
			s.Call("SaslHandshake", 1, `{"mechanism":"PLAIN"}`, `{"mechanisms":["PLAIN"]}`)
			s.Call("SaslAuthenticate", 0, `{"authBytes":"AGFsaWNlAHNlY3JldA=="}`, `{}`)
			s.stay(4)
			s.Request("Metadata", 9, `{}`)
			s.hangUp()
		}},
	})
}

func TestPausesAndListeners(t *testing.T) {
	tell(t, []story{
		{"a broker pauses", "warning node-down", "Broker 1 at 10.0.0.9:9092 stalled for 9.0 s", func(s *scene) {
			s.single(1)
			other := s.other("other", brokerAddr)
			s.Request("Metadata", 9, `{}`)
			other.Request("Metadata", 9, `{}`)
			s.wait(9 * second)
			s.Respond(`{}`)
			other.Respond(`{}`)
		}},
		{"a controller returns from a pause", "", "", func(s *scene) {
			s.quorum("BeginQuorumEpoch", 1, 3, `"leaderId":1,"leaderEpoch":4`, "")
			s.quorum("Vote", 2, 2, `"replicaId":3,"replicaEpoch":4,"preVote":true`, `"voteGranted":false`)
			s.wait(second + second/2)
			s.quorum("BeginQuorumEpoch", 1, 3, `"leaderId":1,"leaderEpoch":4`, "")
		}},
		{"a vote is refused in passing", "notice election; notice failing-requests", "INVALID_REQUEST", func(s *scene) {
			s.quorum("Vote", 2, 2, `"replicaId":3,"replicaEpoch":4,"preVote":true`, `"errorCode":42`)
			s.repeat(4, second, func(int) { s.quorum("BeginQuorumEpoch", 1, 3, `"leaderId":1,"leaderEpoch":4`, "") })
		}},
		{"a node has two listeners and many clients", "error node-down > unanswered", "stopped with 3 requests of 3 clients open", func(s *scene) {
			s.cluster([]int{1, 2}, led(1, 0, "1", "1"))
			s.other("voter", "10.0.0.10:9093").Call("ApiVersions", 0, `{}`, `{}`)
			s.wait(6 * second)
			s.repeat(3, 0, func(i int) {
				c := s.other(fmt.Sprint("app-", i), brokerAt(2))
				c.beat(0)
				c.Request("Metadata", 9, `{}`)
				c.hangUp()
			})
			s.r.Refuse("10.0.0.5:51000", "10.0.0.10:9093")
			s.r.Refuse("10.0.0.5:51001", brokerAt(2))
		}},
		{"a wrong address affects only its clients", "error unreachable-address; warning failing-requests", "", func(s *scene) {
			s.other("outside", brokerAddr).metadata("10.0.0.20", 9092)
			s.repeat(3, second, func(i int) { s.r.Refuse(fmt.Sprint("10.0.0.5:", 51000+i), "10.0.0.20:9092") })
			s.heartbeats(10, 16, second)
		}},
	})
}

package rules_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/testkit/synth"
)

// story is traffic with the outline of its incidents, and with a part of one of their texts.
type story struct {
	name, outline, text string
	play                func(*scene)
}

// tell checks stories. The outline leaves out the notices about settings of producers.
func tell(t *testing.T, stories []story) {
	for _, c := range stories {
		s := newScene(t)
		c.play(s)
		found := slices.DeleteFunc(report(t, s.r), func(f finding.Finding) bool { return f.Rule == "not-idempotent" })
		if got := outline(found); got != c.outline || !strings.Contains(fmt.Sprintf("%+v", found), c.text) {
			t.Errorf("%s: %q, want %q with %q in %+v", c.name, got, c.outline, c.text, found)
		}
	}
}

// list asks for the start (-2) or the end (-1) of orders/0.
func (s *scene) list(timestamp, offset int) {
	s.t.Helper()
	s.Call("ListOffsets", 6, fmt.Sprintf(`{"replicaId":-1,"topics":[{"name":"orders","partitions":[{"timestamp":%d}]}]}`, timestamp),
		fmt.Sprintf(`{"topics":[{"name":"orders","partitions":[{"offset":%d}]}]}`, offset))
}

// TestConsumerLibraries has consumers that behave unlike those of Java and librdkafka.
func TestConsumerLibraries(t *testing.T) {
	resumeAt := func(committed, position int) func(*scene) {
		return func(s *scene) {
			s.resume(committed)
			s.list(-1, 100)
			s.list(-2, 40)
			s.read(position, 0, 100)
		}
	}
	static := func(s *scene, generation int) {
		s.Call("JoinGroup", 5, `{"groupId":"billing","groupInstanceId":"indexer"}`, fmt.Sprintf(`{"generationId":%d,"memberId":%q}`, generation, s.memberID()))
	}
	tell(t, []story{
		{"sarama checks its offset", "error offset-reset", "skipped 90 records", resumeAt(10, 100)},
		{"sarama has a valid offset", "", "", resumeAt(40, 40)},
		{"sarama learns late of a rebalance", "warning slow-poll", "so the coordinator removed it", func(s *scene) {
			s.enter(1, true, "0")
			s.beat(27)
			s.wait(second)
			s.beat(25)
		}},
		{"aiokafka is not fenced", "error duplicate-instance-id", `The clients are "app" and "twin"`, func(s *scene) {
			static(s, 1)
			static(s.other("twin", brokerAddr), 1)
			s.wait(second)
			s.beat(25)
			static(s, 1)
		}},
		{"a static member restarts", "", "", func(s *scene) {
			static(s, 1)
			static(s.other("app", brokerAddr), 1)
		}},
		{"kafkajs commits after its batch", "warning lag-growing", "from 100 to 950 records", func(s *scene) {
			s.resume(-1)
			s.read(0, 100, 100)
			s.wait(20 * second)
			s.read(100, 0, 1000)
			s.commit(50, 0)
		}},
		{"kafkajs has not ended its first batch", "warning stalled", "(lag 100)", func(s *scene) {
			s.enter(1, true, "0")
			s.resume(-1)
			s.read(0, 100, 100)
			s.stay(20)
		}},
	})
}

func TestProducerLibraries(t *testing.T) {
	tell(t, []story{
		{"kafkajs retries on the same connection", "warning resent-batches > unanswered", "sent 1 batch again", func(s *scene) {
			s.cluster([]int{1, 2}, led(1, 0, "1,2", "1,2"))
			s.repeat(2, 4*second, func(i int) { s.send(`"acks":-1,`, 0, batchOf(fmt.Sprintf(`"baseTimestamp":%d,`, i+1), "k=v")) })
			s.CloseFrom(synth.Client)
		}},
		{"kafkajs keeps a dropped connection", "warning idle-drop", "after 8.0 s or more", func(s *scene) {
			s.single(1)
			s.wait(8 * second)
			s.send(`"acks":1,`, 0, batchOf("", "k=v"))
			s.wait(4 * second)
			s.other("healthy", brokerAddr).single(1)
		}},
		{"sarama tries each broker once", "error authentication-missing", "That includes the broker at 10.0.0.10:9092", func(s *scene) {
			for id := 1; id <= 2; id++ {
				c := s.other("sarama", brokerAt(id))
				c.Request("Metadata", 9, `{}`)
				c.hangUp()
			}
		}},
		{"a topic is created slowly", "notice unknown-topic", "did not exist until later", func(s *scene) {
			s.repeat(10, second, func(int) {
				s.Call("Metadata", 9, `{"topics":[{"name":"orders"}]}`, `{"topics":[{"name":"orders","errorCode":3}]}`)
			})
			s.single(1)
		}},
		{"another program fails with TLS", "error tls-failed; warning failing-requests", "at 10.0.0.9:9092 and 10.0.0.10:9092 expects TLS", func(s *scene) {
			for id := 1; id <= 2; id++ {
				c := s.other("plain", brokerAt(id))
				c.Request("ApiVersions", 0, `{}`)
				c.Send(synth.Broker, []byte("\x15\x03\x03\x00\x02\x02\x0a"))
				c.Close()
			}
			s.heartbeats(20, 16, second)
		}},
	})
}

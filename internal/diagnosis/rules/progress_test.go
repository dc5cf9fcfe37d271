package rules_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// subscribe joins the group billing with a topic, and gets orders/0.
func (s *scene) subscribe(topic string) {
	s.t.Helper()
	s.Call("JoinGroup", 5, fmt.Sprintf(`{"groupId":"billing","protocolType":"consumer","protocols":[{"name":"RoundRobinAssigner","metadata":%q}]}`,
		s.inside("ConsumerProtocolSubscription", `{"topics":["`+topic+`"]}`)), fmt.Sprintf(`{"generationId":1,"memberId":%q,"protocolName":"RoundRobinAssigner"}`, s.memberID()))
	s.Call("SyncGroup", 3, fmt.Sprintf(`{"groupId":"billing","generationId":1,"memberId":%q}`, s.memberID()),
		fmt.Sprintf(`{"assignment":%q}`, s.inside("ConsumerProtocolAssignment", `{"assignedPartitions":[{"topic":"orders","partitions":[0]}]}`)))
}

// lead joins the group billing as its only member.
func (s *scene) lead(generation int) {
	s.t.Helper()
	s.Call("JoinGroup", 9, s.joining("", "range"), fmt.Sprintf(`{"generationId":%d,"memberId":%q,"protocolName":"range","members":[{"memberId":%[2]q}]}`, generation, s.memberID()))
}

const ordersID = "AAAAAAAAAAAAAAAAAAAABQ"

// readByID is read without records, in a version with topic ids.
func (s *scene) readByID(offset, end int) {
	s.t.Helper()
	s.Call("Fetch", 16, fmt.Sprintf(`{"topics":[{"topicId":%q,"partitions":[{"fetchOffset":%d}]}]}`, ordersID, offset),
		fmt.Sprintf(`{"responses":[{"topicId":%q,"partitions":[{"highWatermark":%d,"lastStableOffset":%[2]d}]}]}`, ordersID, end))
}

func TestLongRuns(t *testing.T) {
	// For six hours, the group is behind by 11 records, after 5 at first.
	run := func(read int) func(*scene) {
		return func(s *scene) {
			committed, end := 0, 5
			step := func(reads, writes int) {
				committed, end = committed+reads, end+writes
				s.read(committed, 0, end)
				s.commit(committed, 0)
			}
			s.repeat(360, time.Minute, func(i int) { step(6000, 6000+either(i == 1, 6, 0)) })
			s.repeat(10, second, func(int) { step(100, 100) })
			s.repeat(30, second, func(int) { step(read, 100) })
		}
	}
	tell(t, []story{
		{"the last half minute is slow", "warning lag-growing", "to 2,411 records in 39 s", run(20)},
		{"it commits from its buffer", "warning lag-growing", "from 18 to 180 records", func(s *scene) {
			s.repeat(20, second, func(i int) {
				if i < 10 {
					s.read(i*20, 20, (i+1)*20)
				}
				s.commit((i+1)*2, 0)
			})
		}},
		{"it stays fast", "", "", run(100)},
	})
}

func TestStoppedConsumers(t *testing.T) {
	hang := func(then func(*scene)) func(*scene) {
		return func(s *scene) {
			s.repeat(4, second, func(i int) {
				s.read(2*i, 2, 2*i+2)
				s.commit(2*i+2, 0)
			})
			s.repeat(20, second, func(int) { then(s); s.beat(0) })
		}
	}
	crash := func(offset int) func(*scene) {
		return func(s *scene) {
			s.lead(1)
			s.resume(0)
			s.repeat(7, 0, func(i int) { s.write(0, i, 0, batchOf("", either(i == 5, "k=", "k={}"))) })
			s.read(5, 2, 7)
			s.commit(offset, 0)
			s.leave()
			s.repeat(20, second, func(i int) { s.write(0, 7+i, 0, batchOf("", "k={}")) })
		}
	}
	restart := func(reading time.Duration) func(*scene) {
		return func(s *scene) {
			s.repeat(4, 2*second, func(i int) {
				s.reconnect(51000 + i)
				s.resume(-1)
				s.read(0, 2, 4)
				s.wait(reading)
				s.read(2, 2, 4)
			})
		}
	}
	tell(t, []story{
		{"it stops fetching", "warning stalled", "no Fetch for 20 s", hang(func(*scene) {})},
		{"the topic is idle", "", "", hang(func(s *scene) { s.read(8, 0, 8) })},
		{"its leader has moved out of sight", "", "", func(s *scene) {
			once := true
			hang(func(s *scene) {
				if once {
					s.fetch("", 8, `"errorCode":6`)
				}
				once = false
			})(s)
		}},
		{"it ends at a tombstone", "error mixed-formats > no-members", "orders/0, offset 5 is empty or null", crash(5)},
		{"it ends after a tombstone", "notice no-members", `The last member, "app", left`, crash(7)},
		{"it never commits", "error stuck", "because it does not commit", restart(5 * second)},
		{"it fails on the first record", "error stuck", "is stuck at orders/0, offset 0", restart(0)},
		{"kafkajs is known by its assignor", "warning session-expired", "call heartbeat()", func(s *scene) {
			s.subscribe("orders")
			s.wait(9 * second)
			s.beat(25)
		}},
	})
}

// TestTopicIDs has traffic that begins after the consumer has asked for metadata.
func TestTopicIDs(t *testing.T) {
	behind := func(from int) func(*scene) {
		return func(s *scene) {
			s.repeat(11, second, func(i int) {
				s.readByID(i*2, (i+1)*20)
				s.commit(from+(i+1)*2, 0)
			})
		}
	}
	tell(t, []story{
		{"it commits by name", "warning lag-growing", "falls behind on orders/0", behind(0)},
		{"the name is marked", "warning lag-growing", "the name is that in the commits", behind(0)},
		{"it commits another topic", "", "", behind(5000)},
		{"the name comes later", "", "", func(s *scene) {
			s.repeat(40, second, func(i int) {
				if i == 5 {
					s.Call("Metadata", 12, `{}`, fmt.Sprintf(`{"topics":[{"name":"orders","topicId":%q,"partitions":[{%s}]}]}`, ordersID, led(1, 0, "1", "1")))
				}
				s.readByID(i*10, i*10+5)
				s.Call("OffsetCommit", 10, fmt.Sprintf(`{"groupId":"billing","memberId":"m","topics":[{"topicId":%q,"partitions":[{"committedOffset":%d}]}]}`, ordersID, i*10),
					fmt.Sprintf(`{"topics":[{"topicId":%q,"partitions":[{}]}]}`, ordersID))
			})
		}},
	})
}

func TestValuesCountOnce(t *testing.T) {
	tell(t, []story{{"the consumer is faster than the acknowledgement", "warning mixed-formats", "6 of 7 sampled values are in Confluent's wire format (schema id 41). Client", func(s *scene) {
		reader := s.other("reader", brokerAddr)
		s.repeat(7, second, func(i int) {
			value := either(i < 6, "k=\x00\x00\x00\x00\x29\x02a", "k={}")
			s.send(`"acks":-1,`, 0, batchOf("", value))
			reader.fetch("", i, fmt.Sprintf(`"highWatermark":%d,"records":[%s]`, i+1, batchOf(fmt.Sprintf(`"baseOffset":%d,`, i), value)))
			s.stored(0, i, 0)
		})
	}}})
}

// TestPartitionsInTurn has a consumer that catches up with one of six partitions at each commit.
func TestPartitionsInTurn(t *testing.T) {
	play := func(read int) func(*scene) {
		return func(s *scene) {
			committed := make([]int, 6)
			s.repeat(5, 3*second, func(round int) {
				committed[round] += min(round, 1) * read
				var fetched, ends, commits, results []string
				for i, offset := range committed {
					fetched = append(fetched, fmt.Sprintf(`{"partition":%d,"fetchOffset":%d}`, i, 300+50*round))
					ends = append(ends, fmt.Sprintf(`{"partitionIndex":%d,"highWatermark":%d,"lastStableOffset":-1}`, i, 300+50*round))
					commits = append(commits, fmt.Sprintf(`{"partitionIndex":%d,"committedOffset":%d}`, i, offset))
					results = append(results, fmt.Sprintf(`{"partitionIndex":%d}`, i))
				}
				topic := func(list, name string, parts []string) string {
					return fmt.Sprintf(`%q:[{%q:"orders","partitions":[%s]}]`, list, name, strings.Join(parts, ","))
				}
				s.Call("Fetch", 12, "{"+topic("topics", "topic", fetched)+"}", "{"+topic("responses", "topic", ends)+"}")
				s.Call("OffsetCommit", 8, `{"groupId":"billing","memberId":"m",`+topic("topics", "name", commits)+"}", "{"+topic("topics", "name", results)+"}")
			})
		}
	}
	tell(t, []story{
		{"it is too slow for all", "warning lag-growing", "from 1,800 to 2,120 records", play(220)},
		{"it keeps up", "", "", play(300)},
	})
}

package rules_test

import (
	"fmt"
	"testing"
)

const ordersID = "AAAAAAAAAAAAAAAAAAAABQ"

// readByID is read without records, in a version with topic ids.
func (s *scene) readByID(offset, end int) {
	s.t.Helper()
	s.Call("Fetch", 16, fmt.Sprintf(`{"topics":[{"topicId":%q,"partitions":[{"fetchOffset":%d}]}]}`, ordersID, offset),
		fmt.Sprintf(`{"responses":[{"topicId":%q,"partitions":[{"highWatermark":%d,"lastStableOffset":%[2]d}]}]}`, ordersID, end))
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
		{"the name is marked", "warning lag-growing", "its name follows from the commits", behind(0)},
		{"it commits another topic", "warning lag-growing", "falls behind on " + ordersID, behind(5000)},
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

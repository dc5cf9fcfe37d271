package signs

import (
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// AwaitRecords keeps a check going until a topic has got some records, if the longest check is likely to see as many.
func AwaitRecords(q *check.Pass, topic string, least int64) {
	if q.Left == 0 {
		return
	}
	got, expected := InflowOf(q, topic).Records, TailOf(q, topic).Lately
	if expected < got { // the timestamps are not the times of writing
		expected = int64(float64(got) * q.Longest.Seconds() / q.Watched().Seconds())
	}
	if got < least && least <= expected {
		AwaitTopic(q, topic)
	}
}

// AwaitTopic keeps a check going for more records of a topic.
func AwaitTopic(q *check.Pass, topic string) { q.Await("topic "+words.Quoted(topic), q.Left) }

// GetsRecords reports whether the rounds have seen a topic grow. If that is only due, it keeps the check going.
func GetsRecords(q *check.Pass, topic string) bool {
	AwaitRecords(q, topic, 1)
	return InflowOf(q, topic).Records > 0
}

package profile

import (
	"testing"
	"time"

	"github.com/kscope/kscope/record"
)

func TestCopiesAreNoEventTimes(t *testing.T) {
	var data []byte
	for i, s := range []int64{20, 40, 20, 40, 20, 40, 20, 40} {
		data = (&record.Single{Offset: int64(i), Timestamp: 1000 * s, Value: []byte{byte(s)}}).Append(data)
	}
	sample := &Spread{Partitions: 1, Now: time.Unix(100, 0)}
	sample.SetNewest(record.NewWalker(&record.Codecs{}), 0, 0, data)
	if sample.Newest().HasEventTimes {
		t.Error("records that were sent again count as event times")
	}
}

func TestEventTimes(t *testing.T) {
	for name, c := range map[string]struct {
		seconds   []int64
		producers int
		want      bool
	}{
		"events":     {[]int64{90, 20, 91, 21, 92, 22}, 1, true},
		"two clocks": {[]int64{90, 20, 91, 21, 92, 22}, 2, false},
		"two steps":  {[]int64{90, 20, 91, 21, 22, 23}, 1, false},
		"retries":    {[]int64{25, 20, 35, 30, 45, 40}, 1, false},
	} {
		var data []byte
		for i, s := range c.seconds {
			data = (&record.Single{Offset: int64(i), Timestamp: 1000 * s, ProducerID: int64(i % c.producers)}).Append(data)
		}
		sample := &Spread{Partitions: 1, Now: time.Unix(100, 0)}
		sample.SetNewest(record.NewWalker(&record.Codecs{}), 0, 0, data)
		if got := sample.Newest().HasEventTimes; got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

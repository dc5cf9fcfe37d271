package main

import (
	"fmt"
	"time"

	"github.com/kscope/kscope/internal/sink/table"
)

func brokerIP(number int) string { return fmt.Sprintf("10.0.%d.%d", number/250, number%250) }

// replicate writes the Fetch with a correlation id that a broker sends to the next one, and the
// one that it receives from the one before. Both ends of each have the same row, at their own time.
func (b *broker) replicate(w *table.Writer, brokers int, id int32) error {
	for _, follower := range []int{b.number, (b.number + brokers - 1) % brokers} {
		o := table.Origin{
			Time: b.now.UnixMicro(), Cluster: "simulated", BrokerIP: brokerIP((follower + 1) % brokers), BrokerPort: 9092,
			ClientIP: brokerIP(follower), ClientPort: 40000, Correlation: id, ClientID: fmt.Sprintf("broker-%d-fetcher-0", follower),
			API: "Fetch", Key: 1, Version: 17, Weight: 1,
		}
		x := table.Exchange{Origin: o, Machine: b.name, Outcome: "answered", Latency: 300, Duration: 300, Sent: 80, Received: 4000}
		p := table.Partition{Origin: o, Machine: b.name, Topic: b.topics[int(id)%topics], Partition: id % partitions, Sent: x.Sent, Received: x.Received}
		if err := w.Put(&x, []table.Partition{p}, b.now.Add(300*time.Microsecond)); err != nil {
			return err
		}
	}
	return nil
}

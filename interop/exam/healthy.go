package exam

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/lab"
)

func goOn(r *run) { r.wait(15) }

func oddLoads() []fault {
	return []fault{
		{name: "equal-values", load: load{constant: true}, lasts: true, inject: goOn},
		{name: "large-records", load: load{count: 1, size: 150_000}, inject: goOn},
		{name: "compressed-twice", producer: apps.Settings{Gzip: true}, config: map[string]string{"compression.type": "gzip", "message.timestamp.type": "LogAppendTime"}, inject: goOn},
		{name: "metrics-without-acks", producer: apps.Settings{Plain: true, Acks: "0"}, inject: goOn},
		{name: "backfill", load: load{age: 50 * time.Hour}, inject: goOn},
		{name: "rare-commits", habit: habit{commitEvery: 12 * time.Second}, inject: func(r *run) { r.wait(25) }},
		{name: "aborts-unseen", libraries: without(apps.KafkaGo), producer: apps.Settings{Transaction: "yes"}, consumer: apps.Settings{Committed: true},
			load: load{abortEvery: 7}, inject: goOn},
		{name: "other-continent", remote: true, inject: func(r *run) { r.impair(shape{delay: 50 * time.Millisecond}, 18) }},
	}
}

func oddEvents() []fault {
	return []fault{
		{name: "bursts", inject: func(r *run) {
			for range 3 {
				r.stopWriting()
				r.wait(5)
				r.send(r.newRecords(load{count: 300, size: 100}, time.Now()))
			}
			r.write(r.load)
		}},
		{name: "quiet-night", inject: func(r *run) {
			r.stopWriting()
			r.wait(18)
			r.write(r.load)
		}},
		{name: "deployment", inject: func(r *run) { r.duringDowntime(func() { r.stopProducer(); r.startProducer() }) }},
		{name: "scale-out", habit: habit{automatic: true}, inject: func(r *run) {
			r.read(r.habit)
			r.wait(15)
		}},
		{name: "cleanup-after-reading", inject: func(r *run) {
			r.quiesce()
			end := r.admin.Ends(r.Topic, partitions)[0] - 10
			r.journal.remove(r.readLog(), func(p Position) bool { return p.Partition == 0 && p.Offset < end })
			r.operator.DeleteRecords(r.Topic, end)
			r.write(r.load)
			r.wait(8)
		}},
		{name: "leader-moved", inject: moveLeader},
	}
}

// moveLeader makes the follower of the first partition its preferred leader, and elects it.
func moveLeader(r *run) {
	replicas := []int32{int32(r.nodes[1].ID), int32(r.nodes[0].ID), int32(r.nodes[2].ID)}
	move := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	move.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{Topic: r.Topic, Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Replicas: replicas}}}}
	lab.Ask(r.operator, move, func(m *kmsg.AlterPartitionAssignmentsResponse) error { return kerr.ErrorForCode(m.ErrorCode) })
	r.stopWriting() // without idempotence, a request that the change interrupts is really stored twice
	elect := kmsg.NewPtrElectLeadersRequest()
	elect.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: r.Topic, Partitions: []int32{0}}}
	lab.Ask(r.operator, elect, func(e *kmsg.ElectLeadersResponse) error { return kerr.ErrorForCode(e.ErrorCode) })
	r.wait(1)
	r.write(r.load)
	r.wait(12)
}

package town

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/lab"
)

const (
	movedTopic = "archive"
	movedBytes = 16 << 20 // many fetches, because a throttle only delays whole ones
)

// reassign gives a partition a third replica, with a throttle that lets that take about some time.
func (t *Town) reassign(length time.Duration) error {
	admin, err := lab.NewAdmin(t.ctx, t.cluster.Bootstrap(), "operator", t.check)
	if err != nil {
		return err
	}
	defer admin.Close()
	all := t.cluster.Nodes
	added := all[nodes-1]
	admin.Create(lab.PlacedTopic(movedTopic, map[string]string{
		"min.insync.replicas":                     "1",
		"follower.replication.throttled.replicas": fmt.Sprint("0:", added.ID),
	}, all[:nodes-1]))
	if err := t.fill(movedTopic); err != nil {
		return err
	}
	rate := fmt.Sprint(int(movedBytes / length.Seconds()))
	throttle(admin, added, &rate)

	move := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	var replicas []int32
	for _, n := range all {
		replicas = append(replicas, int32(n.ID))
	}
	move.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{
		{Topic: movedTopic, Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Replicas: replicas}}},
	}
	lab.Ask(admin, move, func(r *kmsg.AlterPartitionAssignmentsResponse) error {
		if err := kerr.ErrorForCode(r.ErrorCode); err != nil {
			return err
		}
		return kerr.ErrorForCode(r.Topics[0].Partitions[0].ErrorCode)
	})
	t.pause(length / 2)
	awaitReassignments(admin, 1) // otherwise the throttle has no effect
	t.pause(length / 2)
	awaitReassignments(admin, 0)
	throttle(admin, added, nil)
	return nil
}

// fill writes movedBytes to a topic.
func (t *Town) fill(topic string) error {
	c, err := open(t.ctx, apps.FranzGo, apps.Settings{Addr: t.cluster.Bootstrap(), Topic: topic})
	if err != nil {
		return err
	}
	random := rand.New(rand.NewPCG(t.plan.Seed, 0))
	var records []apps.Record
	for size := 0; size < movedBytes; {
		value := newValue(random, time.Now(), 8<<10)
		records = append(records, apps.Record{Value: value})
		size += len(value)
	}
	_, err = c(t.ctx, apps.Send, records)
	_, closeErr := c(t.ctx, apps.Close, nil)
	return errors.Join(err, closeErr)
}

// throttle limits the bytes that a node copies in a second. A nil rate removes the limit.
func throttle(admin *lab.Admin, n *lab.Node, rate *string) {
	config := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: "follower.replication.throttled.rate", Value: rate}
	if rate == nil {
		config.Op = kmsg.IncrementalAlterConfigOpDelete
	}
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: fmt.Sprint(n.ID),
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{config},
	}}
	lab.Ask(admin, request, func(r *kmsg.IncrementalAlterConfigsResponse) error {
		return kerr.ErrorForCode(r.Resources[0].ErrorCode)
	})
}

// awaitReassignments waits until a number of topics have a reassignment.
func awaitReassignments(admin *lab.Admin, topics int) {
	lab.Ask(admin, kmsg.NewPtrListPartitionReassignmentsRequest(), func(r *kmsg.ListPartitionReassignmentsResponse) error {
		if err := kerr.ErrorForCode(r.ErrorCode); err != nil {
			return err
		}
		if len(r.Topics) != topics {
			return fmt.Errorf("%d topics have a reassignment, want %d", len(r.Topics), topics)
		}
		return nil
	})
}

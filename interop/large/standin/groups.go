package main

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/protocol/partitioner"
)

// committed returns the offset of a group in all its partitions at a step.
func (c *cluster) committed(group int, step int64) int64 {
	if group < c.stuck {
		step = min(step, pillStep)
	}
	return step * batchRecords
}

func (c *cluster) coordinator(group string) int32 {
	return c.leader(c.topics, partitioner.OfGroup(group, journals))
}

func (c *cluster) coordinators(q *kmsg.FindCoordinatorRequest) kmsg.Response {
	r := &kmsg.FindCoordinatorResponse{Version: q.Version}
	for _, name := range q.CoordinatorKeys {
		id := c.coordinator(name)
		if id < 0 {
			r.Coordinators = append(r.Coordinators, kmsg.FindCoordinatorResponseCoordinator{Key: name, NodeID: id, ErrorCode: noCoordinator})
			continue
		}
		r.Coordinators = append(r.Coordinators, kmsg.FindCoordinatorResponseCoordinator{Key: name, NodeID: id, Host: host, Port: c.ports[id]})
	}
	return r
}

func (b broker) listGroups(q *kmsg.ListGroupsRequest) kmsg.Response {
	r := &kmsg.ListGroupsResponse{Version: q.Version}
	for journal, groups := range b.groupsIn {
		if b.leader(b.topics, int32(journal)) != b.id {
			continue
		}
		for _, group := range groups {
			r.Groups = append(r.Groups, kmsg.ListGroupsResponseGroup{Group: groupName(group), ProtocolType: "consumer", GroupState: "Stable"})
		}
	}
	return r
}

func (c *cluster) describeGroups(q *kmsg.DescribeGroupsRequest) kmsg.Response {
	r := &kmsg.DescribeGroupsResponse{Version: q.Version}
	for _, name := range q.Groups {
		g := kmsg.NewDescribeGroupsResponseGroup()
		g.Group, g.State = name, "Dead"
		if group, ok := c.number(name); ok {
			g.State, g.ProtocolType, g.Protocol, g.Members = "Stable", "consumer", "range", c.members(group)
		}
		r.Groups = append(r.Groups, g)
	}
	return r
}

func (c *cluster) members(group int) (all []kmsg.DescribeGroupsResponseGroupMember) {
	const count = 2
	topic := c.topicName(group)
	subscription := kmsg.ConsumerMemberMetadata{Topics: []string{topic}}
	for member := range int32(count) {
		assigned := kmsg.ConsumerMemberAssignmentTopic{Topic: topic}
		for index := member; index < partitions; index += count {
			assigned.Partitions = append(assigned.Partitions, index)
		}
		assignment := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{assigned}}
		client := fmt.Sprint(groupName(group), "-", member)
		all = append(all, kmsg.DescribeGroupsResponseGroupMember{
			MemberID: client + "-m", ClientID: client, ClientHost: "/192.0.2.1",
			ProtocolMetadata: subscription.AppendTo(nil), MemberAssignment: assignment.AppendTo(nil),
		})
	}
	return all
}

func (c *cluster) offsets(q *kmsg.OffsetFetchRequest) kmsg.Response {
	r := &kmsg.OffsetFetchResponse{Version: q.Version}
	for _, asked := range q.Groups {
		g := kmsg.OffsetFetchResponseGroup{Group: asked.Group}
		if group, ok := c.number(asked.Group); ok {
			t := kmsg.OffsetFetchResponseGroupTopic{Topic: c.topicName(group)}
			p := kmsg.OffsetFetchResponseGroupTopicPartition{Offset: c.committed(group, c.step()), LeaderEpoch: -1, Metadata: new("")}
			for ; p.Partition < partitions; p.Partition++ {
				t.Partitions = append(t.Partitions, p)
			}
			g.Topics = append(g.Topics, t)
		}
		r.Groups = append(r.Groups, g)
	}
	return r
}

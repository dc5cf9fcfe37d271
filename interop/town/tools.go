package town

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
)

// This file has the clients that neither produce nor belong to a group.

func (in *instance) connect(options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(options,
		kgo.SeedBrokers(in.town.Addrs()...), kgo.ClientID(in.Name), kgo.Dialer(in.dialer().DialContext))...)
}

func (in *instance) cache(shift context.Context) error {
	c, err := in.connect(kgo.ConsumeTopics(in.Topic))
	if err != nil {
		return err
	}
	defer c.Close()
	for shift.Err() == nil {
		c.PollFetches(shift)
	}
	return nil
}

func (in *instance) probe(shift context.Context) error {
	for ; shift.Err() == nil; pace.Wait(shift, in.Every) {
		for _, addr := range in.town.Addrs() {
			c, err := in.dialer().DialContext(shift, "tcp", addr)
			if err == nil {
				err = c.Close()
			}
			in.note(err)
		}
	}
	return nil
}

func (in *instance) export(shift context.Context) error {
	c, err := in.connect()
	if err != nil {
		return err
	}
	defer c.Close()
	for ; shift.Err() == nil; pace.Wait(shift, in.Every) {
		in.note(requestGroups(shift, c))
		in.note(requestOffsets(shift, c))
	}
	return nil
}

// requestGroups requests the members and offsets of all groups.
func requestGroups(ctx context.Context, c *kgo.Client) error {
	list, err := kmsg.NewPtrListGroupsRequest().RequestWith(ctx, c)
	if err != nil {
		return err
	}
	members, offsets := kmsg.NewPtrDescribeGroupsRequest(), kmsg.NewPtrOffsetFetchRequest()
	for _, g := range list.Groups {
		if g.ProtocolType == "share" {
			continue // it has other requests
		}
		members.Groups = append(members.Groups, g.Group)
		offsets.Groups = append(offsets.Groups, kmsg.OffsetFetchRequestGroup{Group: g.Group, MemberEpoch: -1})
	}
	if _, err := c.Request(ctx, members); err != nil {
		return err
	}
	_, err = c.Request(ctx, offsets)
	return err
}

// requestOffsets requests both ends of all partitions.
func requestOffsets(ctx context.Context, c *kgo.Client) error {
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, c)
	if err != nil {
		return err
	}
	const latest, earliest = -1, -2
	for _, end := range []int64{latest, earliest} {
		request := kmsg.NewPtrListOffsetsRequest()
		for _, t := range metadata.Topics {
			topic := kmsg.ListOffsetsRequestTopic{Topic: *t.Topic}
			for _, p := range t.Partitions {
				topic.Partitions = append(topic.Partitions,
					kmsg.ListOffsetsRequestTopicPartition{Partition: p.Partition, CurrentLeaderEpoch: -1, Timestamp: end})
			}
			request.Topics = append(request.Topics, topic)
		}
		if _, err := c.Request(ctx, request); err != nil {
			return err
		}
	}
	return nil
}

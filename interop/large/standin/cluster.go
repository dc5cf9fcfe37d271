package main

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/protocol/partitioner"
)

const (
	host         = "127.0.0.1"
	offsetsTopic = "__consumer_offsets"

	partitions, journals = 20, 50 // of a topic, and of offsetsTopic
	replication          = 3

	stepMillis   = 5000
	batchRecords = 5
	pastSteps    = 720
	pillStep     = pastSteps - 120
)

// Error codes.
const unknownTopic, noCoordinator, unsupportedVersion, securityDisabled = 3, 15, 35, 54

// cluster has topics with numbers from 0, each with the group of that number. offsetsTopic follows them.
type cluster struct {
	topics, stuck int
	ports         []int32   // by the id of the broker
	began         int64     // the time of step 0, in milliseconds
	outage        time.Time // from which some brokers are down; zero for never
	groupsIn      [journals][]int
}

func newCluster(topics, stuck int) *cluster {
	c := &cluster{topics: topics, stuck: stuck, began: time.Now().UnixMilli() - pastSteps*stepMillis}
	for group := range topics {
		journal := partitioner.OfGroup(groupName(group), journals)
		c.groupsIn[journal] = append(c.groupsIn[journal], group)
	}
	return c
}

func groupName(group int) string { return fmt.Sprintf("service-%05d", group) }

func (c *cluster) topicName(topic int) string {
	if topic == c.topics {
		return offsetsTopic
	}
	return fmt.Sprintf("events-%05d", topic)
}

// number returns the number of a topic or group, or false if none has the name.
func (c *cluster) number(name string) (int, bool) {
	if name == offsetsTopic {
		return c.topics, true
	}
	n, err := strconv.Atoi(name[strings.LastIndex(name, "-")+1:])
	return n, err == nil && n < c.topics
}

func (c *cluster) partitionsOf(topic int) int32 {
	if topic == c.topics {
		return journals
	}
	return partitions
}

// replicas returns the replicas of a partition, beginning with its leader.
func (c *cluster) replicas(topic int, index int32) []int32 {
	all := make([]int32, replication)
	for i := range all {
		all[i] = int32((topic*7 + int(index) + i) % len(c.ports))
	}
	return all
}

// isDown reports whether a broker is down. Those of an outage have all replicas of some partitions.
func (c *cluster) isDown(id int32) bool {
	return 1 <= id && id <= replication && !c.outage.IsZero() && time.Now().After(c.outage)
}

// inSync returns the replicas that are not down.
func (c *cluster) inSync(topic int, index int32) []int32 {
	return slices.DeleteFunc(c.replicas(topic, index), c.isDown)
}

// leader returns the leader of a partition, or -1.
func (c *cluster) leader(topic int, index int32) int32 { return append(c.inSync(topic, index), -1)[0] }

func versions(q *kmsg.ApiVersionsRequest) kmsg.Response {
	const newest = 3
	r := &kmsg.ApiVersionsResponse{Version: q.Version, FinalizedFeaturesEpoch: -1}
	if q.Version > newest {
		r.Version, r.ErrorCode = 0, unsupportedVersion
	}
	for key, v := range map[kmsg.Key][2]int16{
		kmsg.Produce: {3, 9}, kmsg.Fetch: {4, 12}, kmsg.ListOffsets: {1, 7}, kmsg.Metadata: {0, 12}, kmsg.OffsetCommit: {2, 8},
		kmsg.OffsetFetch: {1, 8}, kmsg.FindCoordinator: {0, 4}, kmsg.JoinGroup: {0, 9}, kmsg.DescribeGroups: {0, 5}, kmsg.ListGroups: {0, 4},
		kmsg.ApiVersions: {0, newest}, kmsg.DescribeACLs: {1, 3}, kmsg.DescribeConfigs: {1, 4}, kmsg.DescribeLogDirs: {1, 4},
		kmsg.ListPartitionReassignments: {0, 0}, kmsg.DescribeClientQuotas: {0, 1}, kmsg.ListTransactions: {0, 0},
	} {
		r.ApiKeys = append(r.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MinVersion: v[0], MaxVersion: v[1]})
	}
	return r
}

func (b broker) metadata(q *kmsg.MetadataRequest) kmsg.Response {
	r := kmsg.NewPtrMetadataResponse()
	r.Version, r.ClusterID, r.ControllerID = q.Version, new("standin"), b.id
	for id, port := range b.ports {
		if !b.isDown(int32(id)) {
			r.Brokers = append(r.Brokers, kmsg.MetadataResponseBroker{NodeID: int32(id), Host: host, Port: port})
		}
	}
	for topic := 0; q.Topics == nil && topic <= b.topics; topic++ {
		r.Topics = append(r.Topics, b.describeTopic(b.topicName(topic)))
	}
	for _, asked := range q.Topics {
		if asked.Topic != nil {
			r.Topics = append(r.Topics, b.describeTopic(*asked.Topic))
		}
	}
	return r
}

func (c *cluster) describeTopic(name string) kmsg.MetadataResponseTopic {
	t := kmsg.NewMetadataResponseTopic()
	t.Topic, t.IsInternal = &name, name == offsetsTopic
	topic, exists := c.number(name)
	if !exists {
		t.ErrorCode = unknownTopic
		return t
	}
	binary.BigEndian.PutUint64(t.TopicID[:], uint64(topic+1))
	for index := range c.partitionsOf(topic) {
		p := kmsg.MetadataResponseTopicPartition{Partition: index, Leader: c.leader(topic, index)}
		p.Replicas, p.ISR = c.replicas(topic, index), c.inSync(topic, index)
		if p.Leader != p.Replicas[0] {
			p.LeaderEpoch = 1
		}
		t.Partitions = append(t.Partitions, p)
	}
	return t
}

func configs(q *kmsg.DescribeConfigsRequest) kmsg.Response {
	r := &kmsg.DescribeConfigsResponse{Version: q.Version}
	for _, asked := range q.Resources {
		values := map[string]string{
			"min.insync.replicas": "2", "cleanup.policy": "delete", "retention.ms": "604800000", "retention.bytes": "-1",
			"message.timestamp.type": "CreateTime",
		}
		if asked.ResourceName == offsetsTopic {
			values["cleanup.policy"] = "compact"
		}
		resource := kmsg.DescribeConfigsResponseResource{ResourceType: asked.ResourceType, ResourceName: asked.ResourceName}
		for name, value := range values {
			config := kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &value, Source: kmsg.ConfigSourceDefaultConfig}
			resource.Configs = append(resource.Configs, config)
		}
		r.Resources = append(r.Resources, resource)
	}
	return r
}

func (b broker) directories(q *kmsg.DescribeLogDirsRequest) kmsg.Response {
	const recordBytes = 90
	dir := kmsg.DescribeLogDirsResponseDir{Dir: "/data", TotalBytes: 1 << 42, UsableBytes: 1 << 41}
	for topic := range b.topics {
		t := kmsg.DescribeLogDirsResponseDirTopic{Topic: b.topicName(topic)}
		for index := range b.partitionsOf(topic) {
			if slices.Contains(b.replicas(topic, index), b.id) {
				size := b.end(topic, index) * recordBytes
				t.Partitions = append(t.Partitions, kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: index, Size: size})
			}
		}
		if t.Partitions != nil {
			dir.Topics = append(dir.Topics, t)
		}
	}
	return &kmsg.DescribeLogDirsResponse{Version: q.Version, Dirs: []kmsg.DescribeLogDirsResponseDir{dir}}
}

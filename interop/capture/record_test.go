package capture_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/mockclients"
	"github.com/kscope/kscope/interop/tool"
)

const (
	records    = 20 // that each client writes
	extraTopic = "after-the-election"
)

// recording is the traffic of a cluster, from the start of its nodes to their end.
type recording struct {
	packets []pcap.Packet
	ports   []string // of all nodes
	clients []string // names; each wrote to the topic with its name and read from it
}

// record runs all clients that the machine has on a cluster, and kills its leading controller.
func record(t *testing.T) *recording {
	clients := every(t)
	r := &recording{}
	var dump *lab.Recorder
	cluster := lab.ForTest(t, lab.Options{
		Release: lab.Newest, Controllers: 3, Brokers: 2, Ready: 10 * time.Minute,
		Properties: map[string]string{"controller.quorum.fetch.timeout.ms": "5000"}, // a busy machine must not cause elections
		Prepared: func(c *lab.Cluster) (err error) {
			for _, n := range c.Nodes {
				_, port, _ := strings.Cut(n.Addr, ":")
				r.ports = append(r.ports, port)
			}
			dump, err = lab.Record(r.ports)
			return err
		},
	})
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	admin, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(cluster.Bootstrap(), ",")...), kgo.ClientID("admin"), kgo.RetryTimeout(2*time.Minute), kgo.RequestRetries(1000))
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	for _, c := range clients {
		r.clients = append(r.clients, c.Name)
	}
	createTopics(ctx, t, admin, r.clients...)
	produceAndConsume(ctx, t, cluster, clients)

	leader := leader(ctx, t, admin)
	at := slices.IndexFunc(cluster.Nodes, func(n *lab.Node) bool { return n.ID == int(leader) })
	cluster.Kill(cluster.Nodes[at])
	createTopics(ctx, t, admin, extraTopic) // waits for the new leader
	admin.Close()
	cluster.Stop() // ends all connections
	if r.packets, err = dump.Cut(ctx); err != nil {
		t.Fatal(err)
	}
	dump.Stop()
	return r
}

// every returns the clients, and skips a subtest for each missing one.
func every(t *testing.T) []*mockclients.Client {
	all := []*mockclients.Client{mockclients.NewFranz(), mockclients.NewSarama()}
	add := func(c *mockclients.Client, err error) {
		if err != nil {
			t.Run("client", func(t *testing.T) { tool.Require(t, err) })
			return
		}
		all = append(all, c)
	}
	add(mockclients.NewKcat())
	add(mockclients.NewPython(t.Context(), mockclients.KafkaPython))
	add(mockclients.NewKafkaJS(t.Context()))
	tools, err := mockclients.NewTools(t.Context())
	if err == nil {
		add(tools.Client(), nil)
	} else {
		add(nil, err)
	}
	for _, c := range all {
		c.Name, _, _ = strings.Cut(c.Name, "=") // topics have no = in their names
	}
	return all
}

// produceAndConsume runs all clients at the same time.
func produceAndConsume(ctx context.Context, t *testing.T, cluster *lab.Cluster, clients []*mockclients.Client) {
	var values []string
	for i := range records {
		values = append(values, fmt.Sprintf("order-%d", i))
	}
	var running sync.WaitGroup
	for _, c := range clients {
		running.Go(func() {
			if err := c.Produce(ctx, cluster.Bootstrap(), c.Name, values); err != nil {
				t.Errorf("%s: %v", c.Name, err)
				return
			}
			got, err := c.Consume(ctx, cluster.Bootstrap(), c.Name, "group-of-"+c.Name, records)
			if err != nil || !slices.Equal(got, values) {
				t.Errorf("%s reads %q: %v", c.Name, got, err)
			}
		})
	}
	if running.Wait(); t.Failed() {
		t.FailNow()
	}
}

// createTopics creates topics with a replica on both brokers. The client repeats the request
// while there is no leading controller.
func createTopics(ctx context.Context, t *testing.T, admin *kgo.Client, names ...string) {
	request := kmsg.NewPtrCreateTopicsRequest()
	request.TimeoutMillis = 60_000
	for _, name := range names {
		topic := kmsg.NewCreateTopicsRequestTopic()
		topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, 1, 2
		request.Topics = append(request.Topics, topic)
	}
	response, err := request.RequestWith(ctx, admin)
	if err != nil {
		t.Fatal(err)
	}
	for _, topic := range response.Topics {
		if topic.ErrorCode != 0 {
			t.Fatalf("create %s: error %d", topic.Topic, topic.ErrorCode)
		}
	}
}

// leader returns the id of the leading controller.
func leader(ctx context.Context, t *testing.T, admin *kgo.Client) int32 {
	request := kmsg.NewPtrDescribeQuorumRequest()
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic, topic.Partitions = "__cluster_metadata", []kmsg.DescribeQuorumRequestTopicPartition{{}}
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, admin)
	if err != nil {
		t.Fatal(err)
	}
	return response.Topics[0].Partitions[0].LeaderID
}

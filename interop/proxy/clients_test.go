package proxy_test

import (
	"context"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/mockclients"
	"github.com/kscope/kscope/interop/tool"
)

// timeout limits the whole test.
const timeout = 9 * time.Minute

// clients returns the clients that the machine can run, and skips a subtest for each other one.
func clients(t *testing.T, tools *mockclients.Tools) (all []*mockclients.Client) {
	all = []*mockclients.Client{mockclients.NewFranz(), mockclients.NewSarama()}
	add := func(c *mockclients.Client, err error) {
		if err != nil {
			t.Run("client", func(t *testing.T) { tool.Require(t, err) })
			return
		}
		all = append(all, c)
	}
	if tools != nil {
		add(tools.Client(), nil)
	}
	add(mockclients.NewPython(t.Context(), mockclients.ConfluentKafka))
	add(mockclients.NewPython(t.Context(), mockclients.KafkaPython))
	add(mockclients.NewKafkaJS(t.Context()))
	return all
}

// TestClients lets each client produce to a topic and consume from it while the leader of all
// topics is killed.
func TestClients(t *testing.T) {
	tools, err := mockclients.NewTools(t.Context())
	tool.Require(t, err)
	kscope, err := tool.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	all := clients(t, tools)
	const listener = "CLIENTS"
	cluster := lab.ForTest(t, lab.Options{Release: lab.Newest, Brokers: 3, Ready: 5 * time.Minute, Listeners: map[string]string{listener: "PLAINTEXT"},
		Properties: map[string]string{"offsets.topic.replication.factor": "3", "offsets.topic.num.partitions": "3",
			"transaction.state.log.replication.factor": "3", "transaction.state.log.num.partitions": "3",
			"transaction.state.log.min.isr": "2", "min.insync.replicas": "2"}})
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	brokers := cluster.Brokers()
	first, victim := brokers[0], brokers[1]
	connections := watch(t)
	p := startProxy(t, kscope, first.Listeners[listener])

	create(ctx, t, p.addr, all, []int{victim.ID, first.ID, brokers[2].ID})
	lines := func(round int) (lines []string) {
		for i := range 50 {
			lines = append(lines, fmt.Sprintf("%d-%d", round, i))
		}
		return lines
	}
	want := slices.Concat(lines(1), lines(2))
	var consumers sync.WaitGroup
	for _, c := range all {
		consumers.Go(func() {
			got, err := c.Consume(ctx, p.addr, topicOf(c), "group-of-"+topicOf(c), len(want))
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("%s reads %d records: %v\n%q", c.Name, len(got), err, got)
			}
		})
	}
	produce := func(round int) {
		var producers sync.WaitGroup
		for _, c := range all {
			producers.Go(func() {
				if err := c.Produce(ctx, p.addr, topicOf(c), lines(round)); err != nil {
					t.Errorf("%s: round %d: %v", c.Name, round, err)
					cancel() // its consumer would wait in vain
				}
			})
		}
		producers.Wait()
	}
	produce(1)
	for _, c := range all {
		p.await(ctx, "records for "+c.Name, func(x row) bool {
			return x.API == "Fetch" && x.Records > 0 && slices.Contains(x.Topics, topicOf(c))
		})
	}
	cluster.Kill(victim)
	produce(2)
	consumers.Wait()
	for _, c := range all {
		if c.Commit != nil {
			commit(ctx, t, p.addr, c)
		}
	}
	transactions(ctx, t, p.addr, tools)
	attempts := connections.stop()

	// Without the proxy, the topics have the same records.
	for _, c := range all {
		got, err := mockclients.NewFranz().Consume(ctx, first.Listeners[listener], topicOf(c), "direct-"+topicOf(c), len(want))
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("the topic of %s has %d records: %v", c.Name, len(got), err)
		}
	}
	rows := p.stop()
	t.Logf("%d exchanges", len(rows))
	check(t, attempts, p.log())
}

func topicOf(c *mockclients.Client) string {
	name, _, _ := strings.Cut(c.Name, "=")
	return "of-" + name
}

// create creates a topic for each client, and one for transactions.
func create(ctx context.Context, t *testing.T, addr string, all []*mockclients.Client, replicas []int) {
	t.Helper()
	c, err := kgo.NewClient(kgo.SeedBrokers(addr))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	request := kmsg.NewPtrCreateTopicsRequest()
	request.TimeoutMillis = 60_000
	names := []string{"copy"}
	for _, c := range all {
		names = append(names, topicOf(c), "tx-"+topicOf(c))
	}
	for _, name := range names {
		topic := kmsg.NewCreateTopicsRequestTopic()
		topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, -1, -1
		partition := kmsg.NewCreateTopicsRequestTopicReplicaAssignment()
		for _, id := range replicas {
			partition.Replicas = append(partition.Replicas, int32(id))
		}
		topic.ReplicaAssignment = append(topic.ReplicaAssignment, partition)
		request.Topics = append(request.Topics, topic)
	}
	response, err := request.RequestWith(ctx, c)
	if err != nil {
		t.Fatal(err)
	}
	for _, topic := range response.Topics {
		if topic.ErrorCode != 0 {
			t.Fatalf("%s: error %d", topic.Topic, topic.ErrorCode)
		}
	}
}

// transactions copies a topic in transactions with Java's client, which also commits the offsets
// of its group in them.
func transactions(ctx context.Context, t *testing.T, addr string, tools *mockclients.Tools) {
	out, err := tools.Run(ctx, nil, "TransactionalMessageCopier", "--broker-list", addr, "--input-topic", "of-franz-go", "--input-partition", "0",
		"--output-topic", "copy", "--consumer-group", "copier", "--transactional-id", "copier", "--transaction-size", "10", "--max-messages", "40")
	if err != nil {
		t.Errorf("copy: %v\n%s", err, out)
		return
	}
	got, err := tools.Run(ctx, nil, "consumer.ConsoleConsumer", "--bootstrap-server", addr, "--topic", "copy", "--from-beginning",
		"--isolation-level", "read_committed", "--max-messages", "40")
	if err != nil || len(got) != 40 || got[0] != "1-0" || got[39] != "1-39" {
		t.Errorf("%q: %v", got, err)
	}
}

// commit lets a client write a record in a transaction, and reads it as a committed one.
func commit(ctx context.Context, t *testing.T, addr string, c *mockclients.Client) {
	topic := "tx-" + topicOf(c)
	if err := c.Commit(ctx, addr, topic, "paid"); err != nil {
		t.Errorf("%s: transaction: %v", c.Name, err)
		return
	}
	reader, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	var got []*kgo.Record
	for got == nil && ctx.Err() == nil {
		got = append(got, reader.PollFetches(ctx).Records()...)
	}
	if len(got) != 1 || string(got[0].Value) != "paid" || !got[0].Attrs.IsTransactional() {
		t.Errorf("%s has committed %v", c.Name, got)
	}
}

// check compares the attempts to connect to brokers with those to the proxy, which opens one
// connection for each that it accepts, and one more at the start to ask for the brokers.
func check(t *testing.T, to map[uint16]int, notes string) {
	t.Helper()
	proxied, brokers := 0, 0
	for _, m := range regexp.MustCompile(`note: (\S+) forwards to (\S+)`).FindAllStringSubmatch(notes, -1) {
		proxied += to[netip.MustParseAddrPort(m[1]).Port()]
		brokers += to[netip.MustParseAddrPort(m[2]).Port()]
	}
	t.Logf("%d connections to the proxy, %d to brokers", proxied, brokers)
	if proxied == 0 || brokers != proxied+1 {
		t.Errorf("%d connections to the proxy, but %d to brokers", proxied, brokers)
	}
}

package mockclients_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// franzScenario is a scenario that franz-go plays.
type franzScenario struct {
	ctx     context.Context
	addr    string
	name    string // of the topic, the group and the transactional id
	admin   *kadm.Client
	clients []*kgo.Client
	report  func(fact string, values ...any)
}

// playFranz is the player of franz-go.
func playFranz(ctx context.Context, addr string, names []string) (results, error) {
	all := results{}
	var mu sync.Mutex
	var running sync.WaitGroup
	for _, name := range names {
		s := &franzScenario{ctx: ctx, addr: addr, name: "franz-" + name}
		s.report = func(fact string, values ...any) {
			mu.Lock()
			defer mu.Unlock()
			all.add(name, fact, strings.TrimSpace(fmt.Sprintln(values...)))
		}
		running.Go(func() { s.play(name) })
	}
	running.Wait()
	return all, nil
}

func (s *franzScenario) play(name string) {
	defer func() {
		for _, c := range s.clients {
			c.Close()
		}
	}()
	methods := map[string]func(){
		"group": s.group, "pattern": s.pattern, "transactions": s.transactions, "fencing": s.fencing,
		"share": s.share, "cluster": s.cluster, "topics": s.topics,
	}
	s.admin = kadm.NewClient(s.client())
	_, err := s.admin.CreateTopic(s.ctx, 2, 1, nil, s.name)
	s.must(err)
	method, _, _ := strings.Cut(name, ".")
	methods[method]()
	s.report(endFact, "ok")
}

// must ends the scenario after an error, as Fatal ends a test.
func (s *franzScenario) must(err error) {
	if err != nil {
		s.report(endFact, err)
		runtime.Goexit()
	}
}

// errorName returns the name of Kafka's error, without the message of the broker.
func errorName(err error) string {
	if known, ok := errors.AsType[*kerr.Error](err); ok {
		return known.Message
	}
	return fmt.Sprint(err)
}

func (s *franzScenario) client(options ...kgo.Opt) *kgo.Client {
	c, err := kgo.NewClient(append(options, kgo.SeedBrokers(s.addr), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.MetadataMinAge(100*time.Millisecond), kgo.MetadataMaxAge(time.Second), kgo.FetchMaxWait(500*time.Millisecond),
		kgo.UnknownTopicRetries(-1))...)
	s.must(err)
	s.clients = append(s.clients, c)
	return c
}

func (s *franzScenario) member(options ...kgo.Opt) *kgo.Client {
	common := []kgo.Opt{kgo.ConsumerGroup(s.name), kgo.ConsumeTopics(s.name), kgo.DisableAutoCommit(), kgo.FetchIsolationLevel(kgo.ReadCommitted())}
	if strings.HasSuffix(s.name, ".consumer") {
		common = append(common, kgo.ServerSideBalancer())
	}
	return s.client(append(common, options...)...)
}

func (s *franzScenario) send(c *kgo.Client, topic string, values ...string) {
	for _, value := range values {
		s.must(c.ProduceSync(s.ctx, &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr())
	}
}

func (s *franzScenario) read(c *kgo.Client, count int) (records []string) {
	for len(records) < count {
		for _, r := range c.PollRecords(s.ctx, 1).Records() {
			records = append(records, fmt.Sprintf("%s@%d in epoch %d", r.Value, r.Offset, r.ProducerEpoch))
		}
		s.must(s.ctx.Err())
	}
	return records
}

func (s *franzScenario) begin(c *kgo.Client, value string) {
	s.must(c.BeginTransaction())
	s.send(c, s.name, value)
}

func (s *franzScenario) group() {
	s.send(s.client(), s.name, "a", "b", "c")
	consumer := s.member()
	s.report("read", s.read(consumer, 2))
	s.must(consumer.CommitUncommittedOffsets(s.ctx))
	described, err := s.admin.DescribeConsumerGroups(s.ctx, s.name)
	s.must(err)
	s.report("consumer group", errorName(described[s.name].Err), described[s.name].AssignorName, len(described[s.name].Members))
	consumer.Close()
	s.report("resumed", s.read(s.member(), 1))
}

func (s *franzScenario) pattern() {
	producer := s.client(kgo.AllowAutoTopicCreation())
	s.send(producer, s.name, "a")
	consumer := s.member(kgo.ConsumeTopics(s.name+".*"), kgo.ConsumeRegex())
	s.report("read", s.read(consumer, 1))
	s.must(consumer.CommitUncommittedOffsets(s.ctx))
	s.send(producer, s.name+"-later", "b")
	s.report("new topic", s.read(consumer, 1))
}

func (s *franzScenario) transactions() {
	producer := s.client(kgo.TransactionalID(s.name))
	s.begin(producer, "aborted")
	s.must(producer.EndTransaction(s.ctx, kgo.TryAbort))
	s.begin(producer, "committed")
	s.must(producer.EndTransaction(s.ctx, kgo.TryCommit))
	s.report("read", s.read(s.member(), 1))
}

func (s *franzScenario) fencing() {
	old := s.client(kgo.TransactionalID(s.name))
	s.begin(old, "old")
	successor := s.client(kgo.TransactionalID(s.name))
	s.begin(successor, "new")
	s.report("commit", errorName(old.EndTransaction(s.ctx, kgo.TryCommit)))
	s.must(successor.EndTransaction(s.ctx, kgo.TryCommit))
	s.report("read", s.read(s.member(), 1))
}

func (s *franzScenario) share() {
	producer := s.client()
	start := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: s.name,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "share.auto.offset.reset", Value: new("earliest")}},
	}}}
	_, err := start.RequestWith(s.ctx, producer)
	s.must(err)
	s.send(producer, s.name, "accept", "release", "reject")
	acknowledgements := map[string]kgo.AckStatus{"accept": kgo.AckAccept, "release": kgo.AckRelease, "reject": kgo.AckReject}
	worker := s.client(kgo.ShareGroup(s.name), kgo.ConsumeTopics(s.name))
	var deliveries []string
	for len(deliveries) < 7 { // a released record is delivered five times
		for _, r := range worker.PollFetches(s.ctx).Records() {
			deliveries = append(deliveries, fmt.Sprint(string(r.Value), r.DeliveryCount()))
			r.Ack(acknowledgements[string(r.Value)])
		}
		s.must(errors.Join(worker.FlushAcks(s.ctx), s.ctx.Err()))
	}
	slices.Sort(deliveries)
	s.report("deliveries", deliveries)
}

func (s *franzScenario) cluster() {
	versions, err := s.admin.ApiVersions(s.ctx)
	s.must(err)
	for _, node := range versions {
		s.must(node.Err)
		node.EachKeySorted(func(key, oldest, newest int16) { s.report(fmt.Sprint("API ", key), oldest, newest) })
	}
}

func (s *franzScenario) topics() {
	_, err := s.admin.CreateTopic(s.ctx, 1, 1, nil, s.name)
	s.report("exists", errorName(err))
	validated, err := s.admin.ValidateCreateTopics(s.ctx, -1, -1, nil, s.name+"-validated")
	s.must(err)
	for _, topic := range validated {
		s.report("validated", topic.Err, topic.NumPartitions, topic.ReplicationFactor)
	}
	_, err = s.admin.DeleteTopic(s.ctx, s.name+"-validated")
	s.report("delete validated", errorName(err))
}

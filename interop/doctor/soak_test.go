package doctor_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
)

var (
	soak = flag.Duration("soak", 0, "watch three nodes with churn and restarts for this `time`")
	size = flag.Int("size", 0, "measure rounds for this `multiple` of 2,000 partitions and 200 groups")
)

// TestSoak checks that churn and restarts leave no finding, no series and no memory behind, and that they
// neither end nor begin a stall.
func TestSoak(t *testing.T) {
	if *soak == 0 {
		t.Skip("make soak runs it")
	}
	f := start(t, lab.Options{Release: lab.Newest, Controllers: 3, Combined: true})
	a := f.admin()
	a.Create(lab.NewTopic("steady", 6, nil))
	stopFlow := f.repeat(time.Second/2, f.flow())
	a.Create(lab.NewTopic("orders", 2, nil))
	f.produce(f.client(), "orders", 0, 30)
	f.produce(f.client(), "orders", 1, 30)
	stuck := f.consume()
	s := f.watch(f.cluster.Bootstrap(), "--interval", "3s", "-o", "json")
	var running sync.Mutex // the cluster
	began, stopChurn := time.Now(), f.repeat(3*time.Second, func(i int) {
		running.Lock()
		defer running.Unlock()
		churn(a, i)
	})
	until := func(percent time.Duration) { time.Sleep(time.Until(began.Add(*soak * percent / 100))) }

	until(20)
	before := s.round()
	for _, n := range f.cluster.Nodes {
		f.must(f.cluster.Shutdown(t.Context(), n))
		f.must(f.cluster.Restart(t.Context(), n))
		a.AwaitBrokers(3)
	}
	until(55)
	func() {
		running.Lock()
		defer running.Unlock()
		f.restartAll(s)
	}()
	until(100)
	last := stopChurn()
	for i := range churnLife {
		forget(a, last-i)
	}
	stuck.Close()
	a.SetOffsets("billing", "orders", 30, 30)
	var after series
	f.await(func() string {
		after = s.round()
		if groups := after.named("kafka_consumergroup_members"); len(groups) != 2 {
			return fmt.Sprint("the end of ", groups)
		}
		return strings.Join(after.named("kscope_finding"), "\n")
	})
	stopFlow()
	events := ""
	for _, m := range regexp.MustCompile(`"event":"(\w+)","time":"(.*?)".*"rule":"(.*?)".*"text":"(.*?)",`).FindAllStringSubmatch(s.output(), -1) {
		if !strings.Contains(m[4], "churn-") {
			events += strings.Join(m[1:], " ") + "\n"
		}
	}
	t.Logf("%v, %d topics and %d groups\n%s", time.Since(began).Round(time.Second), last+1, (last+1)*churnGroups, events)
	if strings.Count(events, " stalled ") != 2 || strings.Contains(events, `Group \"steady`) {
		t.Error("want one stall, of the group billing")
	}
	for _, name := range []string{"go_memstats_next_gc_bytes", "process_resident_memory_bytes", "go_goroutines", "process_open_fds"} {
		t.Logf("%s: %.0f before, %.0f after", name, before[name], after[name])
		if after[name] > before[name]*1.2+5 {
			t.Errorf("%s has grown", name)
		}
	}
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// repeat calls a function with pauses. The result ends that, and returns the last argument.
func (f *fixture) repeat(pause time.Duration, do func(int)) (stop func() int) {
	ctx, cancel := context.WithCancel(f.Context())
	var wg sync.WaitGroup
	i := 0
	wg.Go(func() {
		for ; ctx.Err() == nil; i++ {
			do(i)
			pace.Wait(ctx, pause)
		}
	})
	f.Cleanup(wg.Wait)
	return func() int {
		cancel()
		wg.Wait()
		return i - 1
	}
}

// flow returns a step of a healthy producer and its group.
func (f *fixture) flow() func(int) {
	c := f.client(kgo.ConsumerGroup("steady"), kgo.ConsumeTopics("steady"), kgo.AutoCommitInterval(time.Second))
	return func(i int) {
		c.TryProduce(f.Context(), &kgo.Record{Topic: "steady", Partition: int32(i % 6), Value: []byte("x")}, nil)
		ctx, cancel := context.WithTimeout(f.Context(), time.Second/10)
		defer cancel()
		c.PollFetches(ctx)
	}
}

// Each step of churn adds a topic with churnGroups groups, which live for churnLife steps.
const churnGroups, churnLife = 10, 5

func churn(a *lab.Admin, i int) {
	topic := fmt.Sprint("churn-", i)
	a.Create(lab.NewTopic(topic, 2, nil))
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	for range 10 {
		a.TryProduce(ctx, &kgo.Record{Topic: topic, Value: []byte("x")}, nil)
	}
	_ = a.Flush(ctx) // the groups then have no lag
	for g := range churnGroups {
		a.SetOffsets(fmt.Sprint(topic, "-", g), topic, 0, 0)
	}
	forget(a, i-churnLife)
}

// forget deletes the groups and the topic of a step.
func forget(a *lab.Admin, i int) {
	if i < 0 {
		return
	}
	topic, groups := fmt.Sprint("churn-", i), kmsg.NewPtrDeleteGroupsRequest()
	for g := range churnGroups {
		groups.Groups = append(groups.Groups, fmt.Sprint(topic, "-", g))
	}
	lab.Ask(a, groups, func(*kmsg.DeleteGroupsResponse) error { return nil })
	topics := &kmsg.DeleteTopicsRequest{TopicNames: []string{topic}, Topics: []kmsg.DeleteTopicsRequestTopic{{Topic: &topic}}, TimeoutMillis: 5000}
	lab.Ask(a, topics, func(*kmsg.DeleteTopicsResponse) error { return nil })
	a.PurgeTopicsFromClient(topic)
}

// restartAll kills all nodes, checks that no old value is served, and starts them again.
func (f *fixture) restartAll(s *service) {
	for _, n := range f.cluster.Nodes {
		f.cluster.Kill(n)
	}
	f.await(func() string {
		all := s.scrape()
		if all["kscope_round_success"] == 0 && all["kafka_brokers"] == 0 && all.named("kafka_consumergroup_lag") == nil {
			return ""
		}
		return "a failed round without values"
	})
	var wg sync.WaitGroup
	for _, n := range f.cluster.Nodes {
		wg.Go(func() {
			if err := f.cluster.Restart(f.Context(), n); err != nil {
				f.Error(err)
			}
		})
	}
	wg.Wait()
}

// TestSize measures rounds in which each group lags in 40 partitions, at the batch of 16 kB that follows its commit.
func TestSize(t *testing.T) {
	if *size == 0 {
		t.Skip("make soak runs it")
	}
	options := lab.Options{Release: lab.Newest, Combined: true, Heap: "1g", Properties: map[string]string{"log.index.size.max.bytes": "1024"}}
	if *size > 5 { // a broker keeps a file open for each partition
		options.Controllers = 3
	}
	f := start(t, options)
	f.fill(50**size, 40)
	interval := time.Duration(2+*size) * time.Second
	s := f.watch(f.node.Addr, "--interval", interval.String(), "--timeout", "300")
	var first series
	f.await(func() string {
		if first = s.scrape(); first["kscope_round_requests_total"] == 0 {
			return "the first round"
		}
		return ""
	})
	t.Logf("first round: %.0f requests, %.0f MB of records, %.2f s of processor time, %d time lags", first["kscope_round_requests_total"],
		first["kscope_round_fetched_bytes_total"]/1e6, first["process_cpu_seconds_total"], len(first.named("kscope_consumergroup_lag_seconds")))
	before := s.later(5, interval) // by then, all records were read that exceed the limit of a round
	after := s.later(10, interval)
	rounds := after["kscope_rounds_total"] - before["kscope_rounds_total"]
	each := func(name string) float64 { return (after[name] - before[name]) / rounds }
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.pid))
	t.Logf("later rounds: %.1f requests, %.3f s of processor time with a scrape; %d series; %s", each("kscope_round_requests_total"),
		each("process_cpu_seconds_total"), len(after), regexp.MustCompile(`(VmHWM|RssAnon|RssFile).*`).FindAll(status, -1))
	if each("kscope_round_requests_total") > float64(20**size) {
		t.Error("too many requests")
	}
}

// later returns the series after some intervals. It scrapes once in each, as Prometheus would.
func (s *service) later(rounds int, interval time.Duration) (all series) {
	for range rounds {
		pace.Wait(s.Context(), interval)
		all = s.scrape()
	}
	return all
}

// fill creates topics with four batches in each partition, and four groups for each topic: one at each batch.
func (f *fixture) fill(topics int, partitions int32) {
	const batches, records, together = 4, 50, 25
	a, c := f.admin(), f.client(kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ManualFlushing(), kgo.DisableIdempotentWrite(),
		kgo.MaxBufferedRecords(together*records*int(partitions)))
	value := []byte(`{"text":"` + strings.Repeat("x", 300) + `"}`)
	all := make([]kmsg.CreateTopicsRequestTopic, topics)
	for i := range all {
		all[i] = lab.NewTopic(fmt.Sprint("topic-", i), partitions, nil)
		all[i].ReplicationFactor = 1
	}
	for some := range slices.Chunk(all, together) {
		a.Create(some...)
		for batch := range int64(batches) {
			for _, t := range some {
				for j := range partitions * records {
					c.Produce(f.Context(), &kgo.Record{Topic: t.Topic, Partition: j % partitions, Value: value}, nil)
				}
				a.SetOffsets(fmt.Sprint(t.Topic, "-group-", batch), t.Topic, slices.Repeat([]int64{batch*records + 7}, int(partitions))...)
			}
			f.must(c.Flush(f.Context()))
		}
	}
}

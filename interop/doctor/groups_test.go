package doctor_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// memberOf returns the options of a consumer whose group, topic and client id have one name.
func memberOf(name string) []kgo.Opt {
	return []kgo.Opt{
		kgo.ClientID(name), kgo.ConsumerGroup(name), kgo.ConsumeTopics(name), kgo.DisableAutoCommit(),
		kgo.HeartbeatInterval(100 * time.Millisecond), kgo.MetadataMinAge(time.Second),
	}
}

// stayAt joins a group, and commits an offset of the first partition of its topic.
func (f *fixture) stayAt(name string, offset int64) {
	c := f.client(memberOf(name)...)
	c.PollRecords(f.Context(), 1)
	c.PauseFetchTopics(name)
	if err := c.CommitRecords(f.Context(), &kgo.Record{Topic: name, Offset: offset - 1, LeaderEpoch: -1}); err != nil {
		f.Error(err)
	}
}

// groupFaults checks the faults that members, quotas and the first unread record show.
func (f *fixture) groupFaults() {
	offsets := map[string]int64{"g-odd": 20, "g-grown": 40, "g-quota": 1, "g-loop": 40}
	call := func(api, body string) { f.run(f.kscope, "call", f.node.Addr, api, "--write", body) }
	writer, args := f.client(kgo.MetadataMinAge(100*time.Millisecond)), []string{"--for", "6s", "-o", "json"}
	var members sync.WaitGroup
	for name, offset := range offsets {
		call("CreateTopics", fmt.Sprintf(`{"topics":[{"name":%q,"numPartitions":1,"replicationFactor":1}]}`, name))
		var all []*kgo.Record
		for range 40 {
			all = append(all, &kgo.Record{Topic: name, Value: []byte(`{"a":1}`), Timestamp: time.Now().Add(-time.Hour)})
		}
		if name == "g-odd" {
			all[offset].Value = []byte("<a/>")
		}
		if err := writer.ProduceSync(f.Context(), all...).FirstErr(); err != nil {
			f.Fatal(err)
		}
		members.Go(func() { f.stayAt(name, offset) })
		args = append(args, "--group", name)
	}
	members.Wait()
	call("CreatePartitions", `{"topics":[{"name":"g-grown","count":2,"assignments":null}]}`)
	call("AlterClientQuotas", `{"entries":[{"entity":[{"entityType":"client-id","entityName":"g-quota"}],
		"ops":[{"key":"consumer_byte_rate","value":5}]}]}`)

	ctx, cancel := context.WithCancel(f.Context())
	defer members.Wait()
	defer cancel()
	members.Go(func() { f.keepVisiting(ctx, writer) })
	want := []string{
		`g-odd.*dead letter.*"rule":"stalled"`, `"rule":"unread-partitions".*g-grown/1`,
		`consumer_byte_rate=5.*"rule":"throttled"`, `"rule":"rebalance-loop".*visitor`, `"memberHost":"127.0.0.1"`,
	}
	var out string
	isMissing := func(p string) bool { return !regexp.MustCompile(p).MatchString(out) }
	for i := 0; i < 8 && slices.ContainsFunc(want, isMissing); i++ { // a stop takes several checks, and a busy machine has few rounds
		more, _ := f.doctor(f.node.Addr, args...)
		out += more
	}
	f.expect(out, want...)
}

// keepVisiting joins and leaves a group every second, and writes records meanwhile.
func (f *fixture) keepVisiting(ctx context.Context, writer *kgo.Client) {
	for ticks := time.Tick(time.Second); ctx.Err() == nil; {
		visitor := f.client(append(memberOf("g-loop"), kgo.ClientID("visitor"))...)
		visitor.Produce(ctx, &kgo.Record{Topic: "g-grown", Partition: 1, Value: []byte(`{"a":1}`)}, nil)
		for range 20 {
			writer.Produce(ctx, &kgo.Record{Topic: "g-quota", Value: []byte(`{"a":1}`)}, nil)
		}
		<-ticks
		visitor.LeaveGroup()
	}
}

package doctor_test

import (
	"context"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/interop/lab"
)

// commit is the offset of a group in a partition.
type commit struct {
	group, topic string
	partition    int32
	offset       int64
}

func (c commit) series(metric, more string) string {
	return fmt.Sprintf(`%s{consumergroup=%q,partition="%d",topic=%q%s}`, metric, c.group, c.partition, c.topic, more)
}

// commits are in the records that writeHistory writes.
var commits = []commit{
	{"old", "payments", 0, 3}, // a marker, then aborted records
	{"old", "payments", 1, 2}, // only a marker
	{"old", "profiles", 0, 1}, // compaction has removed it
	{"new", "payments", 0, 1}, // inside a batch
	{"new", "payments", 1, 3}, // the end
	{"new", "profiles", 0, 2},
}

const retention = 3 * time.Hour

func (f *fixture) admin() *lab.Admin {
	a, err := lab.NewAdmin(f.Context(), f.cluster.Bootstrap(), "admin", func(err error) {
		if f.Context().Err() == nil {
			f.Error(err)
		}
	})
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(a.Close)
	return a
}

// writeHistory writes records that are an hour old, a minute apart.
func (f *fixture) writeHistory(a *lab.Admin) {
	n := f.cluster.Nodes
	a.Create(lab.PlacedTopic("payments", map[string]string{"retention.ms": fmt.Sprint(retention.Milliseconds())}, n[1:], n[:2]),
		lab.PlacedTopic("profiles", map[string]string{"cleanup.policy": "compact", "segment.ms": "1000", "min.cleanable.dirty.ratio": "0"}, n[:1]))
	at := time.Now().Add(-time.Hour)
	write := func(c *kgo.Client, topic string, partition int32, keys string) {
		var all []*kgo.Record
		for _, key := range []byte(keys) {
			at = at.Add(time.Minute)
			all = append(all, &kgo.Record{Topic: topic, Partition: partition, Key: []byte{key}, Value: []byte("x"), Timestamp: at})
		}
		if err := c.ProduceSync(f.Context(), all...).FirstErr(); err != nil {
			f.Fatal(err)
		}
	}
	plain, transactional := f.client(), f.client(kgo.TransactionalID("history"))
	for _, key := range "abbbcd" {
		write(plain, "profiles", 0, string(key))
	}
	for _, t := range []struct {
		partition int32
		keys      string
		end       kgo.TransactionEndTry
	}{{0, "abc", kgo.TryCommit}, {0, "de", kgo.TryAbort}, {0, "fg", kgo.TryCommit}, {1, "hi", kgo.TryCommit}} {
		if err := transactional.BeginTransaction(); err != nil {
			f.Fatal(err)
		}
		write(transactional, "payments", t.partition, t.keys)
		if err := transactional.EndTransaction(f.Context(), t.end); err != nil {
			f.Fatal(err)
		}
	}
	f.await(func() string {
		if ends := a.Ends("payments", 2); ends[0] != 10 || ends[1] != 3 {
			return fmt.Sprint("the markers; the ends are ", ends)
		}
		if left := f.unread(a, commit{topic: "profiles"}); len(left) != 4 {
			return "compaction"
		}
		return ""
	})
}

// unread returns the records that a consumer of committed records gets from an offset on.
func (f *fixture) unread(a *lab.Admin, at commit) []*kgo.Record {
	return slices.DeleteFunc(f.withMarkers(a, at), func(r *kgo.Record) bool { return r.Attrs.IsControl() })
}

// withMarkers is like unread, but includes the markers.
func (f *fixture) withMarkers(a *lab.Admin, at commit) (all []*kgo.Record) {
	end := a.Ends(at.topic, int(at.partition)+1)[at.partition]
	c := f.client(kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords(),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{at.topic: {at.partition: kgo.NewOffset().At(at.offset)}}))
	defer c.Close()
	for next := at.offset; next < end; {
		for _, r := range c.PollFetches(f.Context()).Records() {
			all, next = append(all, r), r.Offset+1
		}
	}
	return all
}

// join returns a member of a group that commits nothing by itself, once it has its partitions.
func (f *fixture) join(group string, options ...kgo.Opt) *kgo.Client {
	assigned := make(chan struct{}, 1)
	c := f.client(append(options, kgo.ConsumerGroup(group), kgo.ConsumeTopics("payments", "profiles"), kgo.DisableAutoCommit(),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, topics map[string][]int32) {
			if len(topics) > 0 && len(assigned) == 0 {
				assigned <- struct{}{}
			}
		}))...)
	<-assigned
	return c
}

// exported compares the metrics with Kafka's own tool and with a consumer, and lets Prometheus read them.
func (f *fixture) exported(jars lab.Jars) {
	a := f.admin()
	f.writeHistory(a) // a watch that sees these records arrive does not date them by their timestamps
	s := f.watch(f.node.Addr, "--interval", "500ms", "--timeout", "120", "--group.exclude", "^billing$")
	defer s.stop()
	p := f.prometheus(s)
	for i := 0; i < len(commits); i += 3 {
		a.SetOffsets(commits[i].group, "payments", commits[i].offset, commits[i+1].offset)
		a.SetOffsets(commits[i].group, "profiles", commits[i+2].offset)
	}
	old := f.join("old")
	f.join("new", kgo.ServerSideBalancer(), kgo.Balancers(kgo.StickyBalancer()))
	out, _ := f.doctor(f.node.Addr, "--for", "1s", "--topic", "payments")
	// The markers show that these records have only just arrived, although their timestamps are old.
	f.expect(out, `^old +classic +Stable +1 +8 +[\d.]+ m?s `, `^new +consumer +Stable +1 +9 +[\d.]+ m?s `)

	all := s.round()
	f.sameSeries(jars, all)
	for _, c := range commits {
		f.sameRecords(a, all, c)
	}
	f.onlyDescribed(a)

	p.awaitAlert("old", true)
	var ends []*kgo.Record
	for _, c := range commits[:3] {
		ends = append(ends, f.unread(a, c)...) // the markers at the ends stay uncommitted
	}
	if err := old.CommitRecords(f.Context(), ends...); err != nil {
		f.Fatal(err)
	}
	p.awaitAlert("old", false)
	p.awaitAlert("new", true)
	p.awaitPanels()
}

// sameSeries compares the offsets and the lag with those of kafka-consumer-groups.
func (f *fixture) sameSeries(jars lab.Jars, all series) {
	theirs := f.describeGroups(jars, "old", "new")
	rows := regexp.MustCompile(`(?m)^(old|new) +(\w+) +(\d+) +(\d+) +(\d+) +(\d+) `).FindAllStringSubmatch(theirs, -1)
	if len(rows) != len(commits) || len(all.named("kafka_consumergroup_lag")) != len(commits) {
		f.Fatalf("the lags are %v, and Kafka's tool prints\n%s", all.named("kafka_consumergroup_lag"), theirs)
	}
	for _, row := range rows {
		place := fmt.Sprintf(`partition=%q,topic=%q}`, row[3], row[2])
		group := fmt.Sprintf(`{consumergroup=%q,`, row[1])
		for i, name := range []string{"consumergroup_current_offset" + group, "topic_partition_current_offset{", "consumergroup_lag" + group} {
			want, _ := strconv.ParseFloat(row[4+i], 64)
			f.near(all, "kafka_"+name+place, want, 0)
		}
		f.near(all, fmt.Sprintf(`kafka_consumergroup_members{consumergroup=%q}`, row[1]), 1, 0)
	}
}

func (f *fixture) near(all series, name string, want, margin float64) {
	f.Helper()
	if got, ok := all[name]; !ok || math.Abs(got-want) > margin {
		f.Errorf("%s is %v (exists: %v), want %v", name, got, ok, want)
	}
}

// age returns that of the first of some records at the end of a round, in seconds.
func (all series) age(records []*kgo.Record) float64 {
	if len(records) == 0 {
		return 0
	}
	return all["kscope_round_timestamp_seconds"] - float64(records[0].Timestamp.UnixMilli())/1e3
}

// ageMargin returns by how much a time lag can differ from age, because it is taken when a round gets the offset.
func (all series) ageMargin() float64 { return all["kscope_round_duration_seconds"] + 0.005 }

func (f *fixture) sameRecords(a *lab.Admin, all series, c commit) {
	records := f.unread(a, c)
	f.near(all, c.series("kscope_consumergroup_lag_seconds", `,method="fetch"`), all.age(f.arrivals(a, c, records)), all.ageMargin())
	f.near(all, c.series("kscope_consumergroup_lag_records", ""), float64(len(records)), 0)
	name := c.series("kscope_consumergroup_retention_seconds", "")
	if c.topic == "payments" && len(records) > 0 {
		segment := f.withMarkers(a, c) // the log has only one, whose last marker is its newest record
		f.near(all, name, retention.Seconds()-all.age(segment[len(segment)-1:]), 1)
	} else if left, ok := all[name]; ok {
		f.Errorf("%s is %v, but nothing expires", name, left)
	}
}

// arrivals returns the records that date some unread ones: the markers after the first one, or else these records themselves.
func (f *fixture) arrivals(a *lab.Admin, c commit, unread []*kgo.Record) []*kgo.Record {
	if len(unread) == 0 || !unread[0].Attrs.IsTransactional() {
		return unread
	}
	return slices.DeleteFunc(f.withMarkers(a, c), func(r *kgo.Record) bool { return !r.Attrs.IsControl() || r.Offset < unread[0].Offset })
}

// onlyDescribed checks the time lag for a user who may not read.
func (f *fixture) onlyDescribed(a *lab.Admin) {
	request := kmsg.NewPtrCreateACLsRequest()
	for name, kind := range map[string]kmsg.ACLResourceType{"payments": kmsg.ACLResourceTypeTopic, "new": kmsg.ACLResourceTypeGroup} {
		request.Creations = append(request.Creations, kmsg.CreateACLsRequestCreation{
			ResourceType: kind, ResourceName: name, ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral, Principal: "User:alice", Host: "*",
			Operation: kmsg.ACLOperationDescribe, PermissionType: kmsg.ACLPermissionTypeAllow,
		})
	}
	lab.Ask(a, request, func(*kmsg.CreateACLsResponse) error { return nil })
	s := f.watch(f.node.Listeners["SASL"], "--interval", "500ms", "--timeout", "120", "--sasl", "PLAIN", "--plaintext", "--user", "alice", "--trust-advertised")
	defer s.stop()
	c := commits[3]
	name := c.series("kscope_consumergroup_lag_seconds", `,method="list-offsets"`)
	var all series
	f.await(func() string {
		if all = s.round(); all[name] == 0 {
			return name
		}
		return ""
	})
	f.near(all, name, all.age(f.unread(a, c)), all.ageMargin())
	f.near(all, "kscope_round_fetched_bytes_total", 0, 0)
}

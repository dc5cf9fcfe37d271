package oldtown

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
)

// lead is the time for writing and adopting the past. The past ends that much later than the start, because otherwise all
// groups would have a pause in their commits.
const lead = time.Minute

// Town is a running old town.
type Town struct {
	Admin *lab.Admin // fails the test for an error
	// Late is the time by which a busy machine was ready after the end of the past. Groups can have a pause that long.
	Late time.Duration

	*plan
	commits *topic
	content *content
	cluster *lab.Cluster
	present time.Time
}

// Start starts a town with a number of abandoned groups, which takes more than a minute. The town ends with the test.
func Start(tb testing.TB, abandoned int) *Town {
	tb.Helper()
	t := &Town{plan: newPlan(abandoned), commits: &topic{name: "__consumer_offsets", partitions: 50}, content: newContent()}
	t.cluster = lab.ForTest(tb, lab.Options{Release: lab.Newest, Controllers: 3, Combined: true, Heap: "512m", Properties: map[string]string{
		"log.retention.hours": "2400", "log.index.size.max.bytes": "1048576", "auto.create.topics.enable": "false",
		"offsets.topic.num.partitions": "50", "offsets.topic.replication.factor": "1",
		// A busy machine must neither fence a broker nor elect a controller.
		"broker.session.timeout.ms": "60000", "controller.quorum.fetch.timeout.ms": "30000",
	}})
	t.Admin, t.present = t.connect(tb, "town"), time.Now().Add(lead)
	if err := t.writePast(); err != nil {
		tb.Fatal(err)
	}
	t.adoptPast(tb)
	t.startClients(tb)
	t.awaitCoordinators()
	t.takeProducerIDs(tb)
	if tb.Failed() {
		tb.FailNow()
	}
	t.Late = max(time.Since(t.present), 0)
	time.Sleep(time.Until(t.present))
	return t
}

// Addrs returns the addresses of the brokers.
func (t *Town) Addrs() []string { return strings.Split(t.cluster.Bootstrap(), ",") }

// leader returns the broker with the only replica of a partition.
func (t *Town) leader(topic *topic, partition int32) *lab.Node {
	return t.cluster.Nodes[(topic.number+int(partition))%len(t.cluster.Nodes)]
}

func (t *Town) connect(tb testing.TB, clientID string) *lab.Admin {
	admin, err := lab.NewAdmin(tb.Context(), t.cluster.Bootstrap(), clientID, func(err error) { failUnlessOver(tb, clientID, err) })
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(admin.Close)
	return admin
}

// failUnlessOver reports the error of a client, unless the end of the test has caused it.
func failUnlessOver(tb testing.TB, clientID string, err error) {
	if err != nil && tb.Context().Err() == nil {
		tb.Errorf("client %s of the town: %v", clientID, err)
	}
}

// adoptPast creates the topics on the brokers that have their segments.
func (t *Town) adoptPast(tb testing.TB) {
	placed := func(topic *topic, config map[string]string) kmsg.CreateTopicsRequestTopic {
		var replicas [][]*lab.Node
		for p := range topic.partitions {
			replicas = append(replicas, []*lab.Node{t.leader(topic, p)})
		}
		return lab.PlacedTopic(topic.name, config, replicas...)
	}
	all := []kmsg.CreateTopicsRequestTopic{placed(t.commits, map[string]string{"cleanup.policy": "compact", "segment.bytes": "104857600"})}
	for _, topic := range t.topics {
		all = append(all, placed(topic, nil))
	}
	t.Admin.Create(all...)
	first := t.topics[0]
	if got, want := t.Admin.Ends(first.name, 1)[0], first.end(0, 0); got != want {
		tb.Fatalf("the brokers have not adopted the segments: %s/0 ends at %d, want %d", first.name, got, want)
	}
}

// awaitCoordinators waits until the brokers have loaded all commits.
func (t *Town) awaitCoordinators() {
	lab.Ask(t.Admin, kmsg.NewPtrListGroupsRequest(), func(r *kmsg.ListGroupsResponse) error {
		if len(r.Groups) != len(t.groups) {
			return fmt.Errorf("%d groups, want %d", len(r.Groups), len(t.groups))
		}
		return kerr.ErrorForCode(r.ErrorCode)
	})
}

// takeProducerIDs lets each broker fetch its first block of ids, as it has long done in an old cluster. Until then, it refuses
// producers, which try again.
func (t *Town) takeProducerIDs(tb testing.TB) {
	ctx, cancel := context.WithTimeout(tb.Context(), time.Minute)
	defer cancel()
	for _, b := range t.Admin.DiscoveredBrokers() {
		for {
			r, err := kmsg.NewPtrInitProducerIDRequest().RequestWith(ctx, b)
			if err == nil && r.ErrorCode == 0 {
				break
			}
			if pace.Wait(ctx, time.Second/10) != nil {
				tb.Fatalf("a broker has no producer ids: %v, %v", r, err)
			}
		}
	}
}

func (t *Town) startClients(tb testing.TB) {
	var running sync.WaitGroup
	ends := newStored(t.topics)
	defer tb.Cleanup(running.Wait) // the last cleanup runs first, so the clients end before their connections
	running.Go(func() { failUnlessOver(tb, "town", t.produce(tb.Context(), ends)) })
	for _, g := range t.groups {
		if g.abandoned == 0 {
			m := member{g, t.connect(tb, g.clientID()), ends[g.topic]}
			running.Go(func() { m.play(tb.Context(), t.present) })
		}
	}
}

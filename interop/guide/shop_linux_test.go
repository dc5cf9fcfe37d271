package guide_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
)

// The course of the shop is counted in orders, so that each record has the same offset in every run.
const (
	orderEvery = 500 * time.Millisecond
	firstOrder = 1000
	// poisonOrder has a payment in JSON. The orders before it show how billing usually commits.
	poisonOrder = firstOrder + steadyRecords
	// stuckOrders take longer than the tolerance of doctor, which is a minute.
	stuckOrders = 140
	// calmOrders show that a group keeps up again.
	calmOrders = 40
)

const (
	largestOrder  = 100_000 // max.message.bytes of orders
	paymentID     = 1
	paymentSchema = `{"type":"record","name":"Payment","namespace":"shop","fields":[{"name":"cents","type":"long"}]}`
)

// shop writes orders in JSON and payments in Avro. The groups shipping and mailer read the orders, and billing reads
// the payments.
type shop struct {
	addr, registry string
	next           atomic.Int64 // the number of the next order
	billed         atomic.Int64 // the payments that billing has committed
	stopBilling    func()
}

func openShop(t *testing.T) *shop {
	registry := srfake.New()
	t.Cleanup(registry.Close)
	registry.SeedSchema("payments-value", 1, paymentID, sr.Schema{Schema: paymentSchema})
	nodes := lab.ForTest(t, lab.Options{Release: "4.4.0", Controllers: 1, Combined: true}).Nodes
	s := &shop{addr: nodes[0].Addr, registry: registry.URL()}
	admin, err := lab.NewAdmin(t.Context(), s.addr, "admin", func(err error) { t.Fatal(err) })
	check(t, err)
	defer admin.Close()
	admin.AwaitBrokers(1)
	admin.Create(lab.PlacedTopic("orders", map[string]string{"max.message.bytes": fmt.Sprint(largestOrder)}, nodes, nodes),
		lab.PlacedTopic("payments", nil, nodes, nodes))

	s.act(t, "start billing")
	for _, group := range []string{"mailer", "shipping"} {
		s.consume(t, group, "orders", func(*kgo.Record) bool { return true }, new(atomic.Int64))
	}
	s.next.Store(firstOrder)
	s.start(t, s.sell, kgo.ClientID("checkout"))
	await(t, "billing is stuck", func() bool { return s.next.Load() > poisonOrder+stuckOrders })
	return s
}

// act does what a comment in the guide names.
func (s *shop) act(t *testing.T, action string) {
	switch action {
	case "start billing":
		s.stopBilling = s.consume(t, "billing", "payments", func(r *kgo.Record) bool { return r.Value[0] == 0 }, &s.billed)
	case "stop billing":
		s.stopBilling()
		// A reader needs time to type. A history takes a commit right after a member has left for that member's.
		typed := s.next.Load() + 1
		await(t, "further orders are written", func() bool { return s.next.Load() > typed })
	case "wait for billing":
		await(t, "billing has caught up", func() bool { return firstOrder+s.billed.Load() >= s.next.Load() })
		calm := s.next.Load() + calmOrders
		await(t, "further orders are written", func() bool { return s.next.Load() > calm })
	default:
		t.Fatalf("unknown action %q", action)
	}
}

func await(t *testing.T, event string, hasHappened func() bool) {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	for !hasHappened() {
		if pace.Wait(ctx, orderEvery/5) != nil {
			t.Fatalf("wait until %s: %v", event, ctx.Err())
		}
	}
}

// start runs a service with a client of its own, until stop is called or the test ends.
func (s *shop) start(t *testing.T, service func(context.Context, *kgo.Client) error, options ...kgo.Opt) (stop func()) {
	c, err := kgo.NewClient(append(options, kgo.SeedBrokers(s.addr))...)
	check(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := service(ctx, c); ctx.Err() == nil {
			t.Errorf("a service of the shop has ended: %v", err)
		}
	})
	stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		c.Close()
	})
	t.Cleanup(stop)
	return stop
}

// sell writes each order with its payment.
func (s *shop) sell(ctx context.Context, c *kgo.Client) error {
	countries := []string{"DE", "FR", "NL"}
	for ; ; pace.Wait(ctx, orderEvery) {
		n := s.next.Load()
		key, euros := fmt.Append(nil, "order-", n), 10+n*37%90
		order := fmt.Appendf(nil, `{"country":%q,"total":%d}`, countries[n%3], euros)
		// Confluent's prefix is followed by a long of Avro, which is a zigzag varint.
		payment := binary.AppendVarint([]byte{0, 0, 0, 0, paymentID}, 100*euros)
		if n == poisonOrder {
			payment = fmt.Appendf(nil, `{"cents":%d}`, 100*euros)
		}
		results := c.ProduceSync(ctx, &kgo.Record{Topic: "orders", Key: key, Value: order}, &kgo.Record{Topic: "payments", Key: key, Value: payment})
		if err := results.FirstErr(); err != nil {
			return err
		}
		s.next.Add(1)
	}
}

// consume starts a consumer that commits and counts each record. It stays in its group at a record that it cannot
// decode, like one that retries forever.
func (s *shop) consume(t *testing.T, group, topic string, canDecode func(*kgo.Record) bool, count *atomic.Int64) (stop func()) {
	var hasJoined atomic.Bool
	stop = s.start(t, func(ctx context.Context, c *kgo.Client) error {
		ctx = kgo.PreCommitFnContext(ctx, withoutMetadata)
		for {
			fetches := c.PollFetches(ctx)
			if err := fetches.Err(); err != nil {
				return err
			}
			for r := range fetches.RecordsAll() {
				if !canDecode(r) {
					<-ctx.Done()
					return ctx.Err()
				}
				if err := c.CommitRecords(ctx, r); err != nil {
					return err
				}
				count.Add(1)
			}
		}
	}, kgo.ClientID(group+"-1"), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { hasJoined.Store(true) }))
	await(t, group+" has joined", hasJoined.Load)
	return stop
}

// withoutMetadata makes a commit like one of Java's consumer. franz-go adds the random id of the member, which would be in
// the undo of seek.
func withoutMetadata(r *kmsg.OffsetCommitRequest) error {
	for _, topic := range r.Topics {
		for i := range topic.Partitions {
			topic.Partitions[i].Metadata = new("")
		}
	}
	return nil
}

package shop

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/interop/lab"
)

// Site is a real Kafka node, which several shops can share. It is safe for concurrent use.
type Site struct {
	Addr  string
	nodes []*lab.Node
}

// Start starts a node, which stops at the end of the test.
func Start(t *testing.T) *Site {
	// Otherwise Kafka deletes the past of share groups every five minutes, and a post-mortem has only a part of it.
	properties := map[string]string{"share.coordinator.state.topic.prune.interval.ms": "3600000"}
	nodes := lab.ForTest(t, lab.Options{Release: lab.Newest, Controllers: 1, Combined: true, Properties: properties}).Nodes
	s := &Site{nodes[0].Addr, nodes}
	s.Administer(t, func(a *lab.Admin) { a.AwaitBrokers(1) })
	return s
}

// Administer calls change with an admin client whose errors end the test.
func (s *Site) Administer(t *testing.T, change func(*lab.Admin)) {
	admin, err := lab.NewAdmin(t.Context(), s.Addr, "admin", func(err error) { t.Fatal(err) })
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	change(admin)
}

// Create creates a topic.
func (s *Site) Create(t *testing.T, topic string, partitions int, config map[string]string) {
	replicas := slices.Repeat([][]*lab.Node{s.nodes}, partitions)
	s.Administer(t, func(a *lab.Admin) { a.Create(lab.PlacedTopic(topic, config, replicas...)) })
}

// configureGroup sets a config of a group.
func (s *Site) configureGroup(t *testing.T, name, key, value string) {
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: name,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: key, Value: &value}},
	}}
	s.Administer(t, func(a *lab.Admin) {
		lab.Ask(a, request, func(r *kmsg.IncrementalAlterConfigsResponse) error {
			return kerr.ErrorForCode(r.Resources[0].ErrorCode)
		})
	})
}

// Connect returns a client, which is closed at the end of the test.
func (s *Site) Connect(t *testing.T, options ...kgo.Opt) *kgo.Client {
	c, err := s.newClient(options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func (s *Site) newClient(options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(options, kgo.SeedBrokers(s.Addr))...)
}

// runService runs a service until stop is called or the test ends. An error before that fails the test.
func runService(t *testing.T, service func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := service(ctx); err != nil && ctx.Err() == nil {
			t.Errorf("a service of the shop has ended: %v", err)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

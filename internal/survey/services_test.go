package survey_test

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/protocol/partitioner"
	"github.com/kscope/kscope/internal/ui/inventory"
	"github.com/kscope/kscope/mock"
)

// standIn stands in for another kind of broker: it changes the responses of a cluster of three brokers.
type standIn struct {
	*cluster
	id       string
	lacks    []string // APIs, as mock.Offer.Restrict takes them
	refuses  []string // APIs that fail for all users
	replicas []any    // of each partition; broker 1 leads all
	minimum  bool     // topics have min.insync.replicas
	topic    string   // a further setting of topics, which is true
	broker   string   // the same of brokers
	bucket   bool     // an object store is a second log directory
	blank    bool     // directories have no contents instead of an error for a missing permission
	fenced   []int    // brokers that are registered, but do not run
}

func (s *standIn) Respond(ctx context.Context, r *mock.Request) (object, error) {
	if slices.Contains(s.refuses, r.API) {
		return object{"errorCode": "CLUSTER_AUTHORIZATION_FAILED"}, nil
	}
	response, err := s.cluster.Respond(ctx, r)
	switch r.API {
	case "Metadata":
		response["clusterId"] = s.id
	case "DescribeCluster":
		var all []any
		for _, id := range s.fenced {
			all = append(all, object{"brokerId": id, "isFenced": true})
		}
		response = object{"brokers": all}
	case "DescribeLogDirs":
		if results := response["results"].([]any); s.bucket {
			response["results"] = append(results, object{"logDir": "remote://bucket", "topics": results[0].(object)["topics"]})
		} else if s.blank {
			response["results"] = []any{object{"logDir": "/data"}}
		}
	case "DescribeConfigs":
		for _, result := range response["results"].([]any) {
			result.(object)["configs"] = s.configs(result.(object)["resourceType"] == 2)
		}
	}
	return response, err
}

func (s *standIn) configs(ofTopic bool) []any {
	all, flag := []any{object{"name": "cleanup.policy", "value": "delete"}}, s.broker
	if ofTopic {
		flag = s.topic
	}
	if ofTopic && s.minimum {
		all = append(all, object{"name": "min.insync.replicas", "value": "1"})
	}
	if flag != "" {
		all = append(all, object{"name": flag, "value": "true"})
	}
	return all
}

// start starts the brokers.
func (s standIn) start(t *testing.T) *cluster {
	c := &cluster{t: t, addrs: map[int]*net.TCPAddr{}, sent: map[string]int{}, topics: map[string][]*partition{}}
	for range 12 {
		c.topics["orders"] = append(c.topics["orders"], &partition{leader: 1, replicas: s.replicas, inSync: s.replicas})
	}
	s.cluster = c
	offer, err := mock.NewOffer(codec, "").Restrict(codec.Catalog, s.lacks...)
	if err != nil {
		t.Fatal(err)
	}
	for id := 1; id <= 3; id++ {
		server, err := mock.New(codec, mock.Options{Handler: &s, Offer: offer, Node: mock.Node{ID: int32(id)}})
		if err != nil {
			t.Fatal(err)
		}
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		var served sync.WaitGroup
		served.Go(func() { _ = server.Serve(t.Context(), l) })
		t.Cleanup(served.Wait)
		c.addrs[id] = l.Addr().(*net.TCPAddr)
	}
	return c
}

// examine runs a survey in which the leaders change after each round, if they balance.
func examine(t *testing.T, c *cluster, balance bool) *report.Report {
	r, err := c.run(c.source(), 7, func(round int) {
		c.change(func() {
			for _, p := range c.topics["orders"] {
				if id := 1 + round%3; balance {
					p.leader, p.replicas, p.inSync = id, []any{id}, []any{id}
				}
			}
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func rulesIn(r *report.Report) string {
	var all []string
	for _, f := range r.Incidents().Rows() {
		all = append(all, f.Rule)
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), " ")
}

func TestServices(t *testing.T) {
	one, three := []any{1}, []any{1, 2, 3}
	hidden := []string{"-DescribeLogDirs", "-ListPartitionReassignments", "-DescribeQuorum"}
	raft := []string{"-DescribeQuorum", "-DescribeCluster"}
	for name, test := range testsize.SampleMap(map[string]struct {
		standIn
		balance     bool
		rules, stop string // the findings, and a part of the result of stopping broker 1
		safe        bool
	}{
		"Kafka": {
			standIn: standIn{replicas: one, minimum: true},
			rules:   "empty-broker single-failure uneven-leaders", stop: "would be offline",
		},
		"Kafka with elections": {
			standIn: standIn{replicas: one, minimum: true}, balance: true,
			rules: "empty-broker leaders-moved single-failure", stop: "would be offline",
		},
		"Kafka without the minimum": {
			standIn: standIn{replicas: three}, rules: "uneven-leaders", stop: "the brokers do not report it",
		},
		"Kafka with a removed broker": {
			standIn: standIn{replicas: three, minimum: true, fenced: []int{4}},
			rules:   "still-registered uneven-leaders", stop: "no voters",
		},
		"Redpanda": {
			standIn: standIn{id: "redpanda.a", replicas: three, lacks: raft, bucket: true}, stop: "majority", safe: true,
		},
		"Redpanda with two replicas": {
			standIn: standIn{id: "redpanda.a", replicas: []any{1, 2}, lacks: raft}, rules: "single-failure", stop: "would be offline",
		},
		"Redpanda with a dead broker": {
			standIn: standIn{id: "redpanda.a", replicas: []any{1, 2, 4}, lacks: raft}, rules: "node-down", stop: "would be offline",
		},
		"Confluent Cloud": {
			standIn: standIn{id: "lkc-a", replicas: three, minimum: true, refuses: []string{"DescribeLogDirs", "DescribeQuorum"}},
			stop:    "runs the controllers", safe: true,
		},
		"MSK Serverless": {
			standIn: standIn{replicas: three, minimum: true, lacks: hidden}, stop: "runs the controllers", safe: true,
		},
		"WarpStream": {
			standIn: standIn{id: "vci_a", replicas: one, lacks: hidden}, balance: true, stop: "outside of the brokers", safe: true,
		},
		"an unknown service without disks": {
			standIn: standIn{replicas: one, lacks: hidden}, balance: true, stop: "outside of the brokers", safe: true,
		},
		"Event Hubs": {standIn: standIn{replicas: []any{}, minimum: true, lacks: hidden}, safe: true},
		"AutoMQ": {
			standIn: standIn{replicas: one, minimum: true, broker: "elasticstream.enable"}, balance: true,
			stop: "outside of the brokers", // this survey does not ask for the voters
		},
		"diskless topics": {
			standIn: standIn{replicas: one, minimum: true, topic: "diskless.enable"}, balance: true, stop: "outside of the brokers",
		},
	}, 2) {
		t.Run(name, func(t *testing.T) {
			r := examine(t, test.start(t), test.balance)
			if got := rulesIn(r); got != test.rules {
				t.Errorf("the findings are %q, want %q", got, test.rules)
			}
			stop, err := r.Without([]int32{1})
			if err != nil {
				t.Fatal(err)
			}
			got := fmt.Sprint(stop.Reasons, stop.Unchecked, stop.Notes, r.Coverage().Unseen)
			if stop.Safe != test.safe || !strings.Contains(got, test.stop) || strings.Contains(got, "permission") {
				t.Errorf("safe is %v: %s", stop.Safe, got)
			}
			if isHarmless := !strings.Contains(test.stop, "offline"); isHarmless != (len(stop.Partitions) == 0) {
				t.Errorf("these partitions stop: %v", stop.Partitions)
			}
		})
	}
}

func TestTieredStorageIsNoDisk(t *testing.T) {
	c := standIn{id: "redpanda.a", replicas: []any{1, 2, 3}, bucket: true}.start(t)
	examine(t, c, false).Inspect(func(m *model.Cluster) {
		if all := m.Node(1).Directories; len(all) != 1 || all[0].Path != "/data/1" || m.Traits().Groups != partitioner.JumpHash {
			t.Errorf("got the directories %v and the traits %v", all, m.Traits())
		}
	})
}

func TestBlankDirectoriesAreUnknown(t *testing.T) {
	r := examine(t, standIn{id: "redpanda.a", replicas: []any{1, 2, 3}, blank: true}.start(t), false)
	if got := r.Coverage().Unseen; !slices.Contains(got, "disks (broker 1 reports none)") {
		t.Errorf("not checked: %q", got)
	}
}

func TestLeadersWithoutReplicas(t *testing.T) {
	c, r := standIn{replicas: []any{}}.start(t), report.New(codec, "4.4")
	recorder := &inventory.Recorder{Report: r}
	if err := c.runWith(c.source(), 1, nil, r, recorder); err != nil {
		t.Fatal(err)
	}
	if b := recorder.Current().Brokers[0]; b.Leaders != 12 || b.Replicas != 0 {
		t.Errorf("got %+v", b)
	}
}

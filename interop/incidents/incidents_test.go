package incidents_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/catalog"
	kafka "github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/internal/cluster/quorum"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/mockclients"
	"github.com/kscope/kscope/interop/tool"
	"github.com/kscope/kscope/message"
)

var (
	everyLibrary = flag.Bool("every-library", false, "run each scene with each library")
	patience     = flag.Duration("patience", 4*time.Minute, "time after which scenes are given up")
	defaultIDs   = flag.Bool("default-ids", false, "leave the client ids to the libraries")
)

var codec = message.New(catalog.Builtin(), "")

// TestIncidents uses one cluster for all subtests. Each has the packets since the one before, so
// that its capture begins while connections are open.
func TestIncidents(t *testing.T) {
	s := newSite(t)
	t.Run("idle quorum", func(t *testing.T) {
		_, err := quorum.Ready(t.Context(), codec, s.cluster.Nodes[0].Listeners["CONTROLLER"], quorum.Options{Config: kafka.Config{Timeout: time.Minute}})
		tool.Require(t, err)
	})
	all := slices.Concat(consumerScenes(), producerScenes(), accessScenes(), healthyScenes())
	if *everyLibrary {
		t.Run("healthy", func(t *testing.T) { s.clients(t, healthyScenes(), libraryNames...) })
		for _, name := range libraryNames {
			t.Run(name, func(t *testing.T) { s.clients(t, all[:len(all)-len(healthyScenes())], name) })
		}
	} else {
		t.Run("clients", func(t *testing.T) { s.clients(t, all, "") })
	}
	t.Run("exam", s.exam)
	t.Run("nodes", s.nodes)
}

// cast returns the plays of scenes with libraries, of which "" is the one of the scene. It creates their topics.
func (s *site) cast(t *testing.T, scenes []scene, libraries ...string) (plays []*play) {
	var topics []kmsg.CreateTopicsRequestTopic
	for _, library := range libraries {
		for _, c := range scenes {
			p := &play{scene: c, site: s, t: t, library: cmp.Or(library, c.library)}
			p.name = c.name + "-" + p.library
			if slices.Contains(c.except, p.library) {
				continue
			}
			if plays = append(plays, p); c.partitions > 0 {
				topics = append(topics, lab.NewTopic(p.name, c.partitions, c.config))
			}
		}
	}
	s.Create(topics...)
	return plays
}

// look returns the report of the current capture so far.
func (s *site) look(t *testing.T) *report.Report {
	packets, err := s.recorder.Cut(t.Context())
	tool.Require(t, err)
	s.packets = append(s.packets, packets...)
	r := report.New(codec, codec.Catalog.Latest())
	feed.Packets(t, codec, s.packets, r)
	return r
}

// forget begins a new capture.
func (s *site) forget(t *testing.T) {
	_, err := s.recorder.Cut(t.Context())
	tool.Require(t, err)
	s.packets = nil
}

// report ends a capture, and returns its report.
func (s *site) report(t *testing.T) *report.Report {
	r := s.look(t)
	tool.Require(t, os.WriteFile(filepath.Join(t.ArtifactDir(), "trace.pcap"), synth.Pcap(s.packets), 0o644))
	s.packets = nil
	t.Cleanup(func() {
		for _, f := range r.Incidents().Rows() {
			if t.Failed() && f.Severity > finding.Notice {
				t.Logf("%s %s: %s %q", f.Severity, f.Rule, f.Text, f.Evidence)
			}
		}
	})
	return r
}

// clients runs scenes at the same time. It ends each one with a mistake when the report names that.
func (s *site) clients(t *testing.T, scenes []scene, libraries ...string) {
	plays := s.cast(t, scenes, libraries...)
	ctx, cancel := context.WithTimeout(t.Context(), *patience)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	missing := map[*play]func(){}
	for _, p := range plays {
		ctx, end := context.WithCancel(ctx)
		running.Go(func() { defer end(); p.perform(ctx) })
		if p.rule != "" {
			missing[p] = end
		}
	}
	for len(missing) > 0 && ctx.Err() == nil {
		pace.Wait(ctx, 2*time.Second)
		found := s.look(t).Incidents().Rows()
		for p, end := range missing {
			if slices.ContainsFunc(found, p.isNamedBy) {
				end()
				delete(missing, p)
			}
		}
	}
	running.Wait()
	r := s.report(t)
	for _, p := range plays {
		if missing[p] != nil {
			t.Errorf("%s: no finding %s with its %s", p.name, p.rule, p.subject)
		}
		if p.rule == "" {
			expectNoWarning(t, slices.DeleteFunc(r.Incidents().Rows(), func(f finding.Row) bool { return !strings.Contains(fmt.Sprint(f.Subject), p.name) }))
		}
		if p.scene.name == "lag" {
			t.Run("lag", func(t *testing.T) { s.compareLag(t, r, p.name) })
		}
	}
}

// isNamedBy reports whether a finding has the cause and the subject of a play. Connections without
// requests have no names, so there the subject of the scene is the id of the cause.
func (p *play) isNamedBy(f finding.Row) bool {
	client, _, _ := strings.Cut(f.Subject.Client, ".")
	names := map[string]string{"client": client, "group": f.Subject.Group, "topic": f.Subject.Topic, "transaction": f.Subject.Transaction}
	return f.Rule == p.rule && (names[p.subject] == p.name || p.subject == f.Cause || p.subject == "client" && *defaultIDs)
}

// expectNoWarning fails for warnings, except those about delays that a busy machine really has.
func expectNoWarning(t *testing.T, found []finding.Row) {
	t.Helper()
	delays := []string{"slow-partition", "slow-follower", "broker-paused", "broker-busy", "slow-coordinator"}
	for _, f := range found {
		if f.Severity > finding.Notice && !slices.Contains(delays, f.Cause) {
			t.Errorf("healthy traffic has the %s %s: %s", f.Severity, f.Rule, f.Text)
		}
	}
}

// compareLag compares the lag of a group whose clients have stopped with that of kafka-consumer-groups.
// The report does not have the requests of the tool.
func (s *site) compareLag(t *testing.T, r *report.Report, name string) {
	tools, err := mockclients.NewTools(t.Context())
	tool.Require(t, err)
	words, err := tools.Run(t.Context(), nil, "consumer.group.ConsumerGroupCommand", "--bootstrap-server", s.cluster.Bootstrap(), "--describe", "--group", name)
	tool.Require(t, err)
	var got []string
	r.Inspect(func(c *model.Cluster) {
		for _, u := range c.Cursors() {
			if lag, ok := u.Lag(); ok && lag > 0 && u.Group != nil && u.Group.Name == name {
				got = append(got, fmt.Sprintln(name, u.Partition.Topic, u.Partition.Index, u.Committed.V, u.Partition.End.V, lag))
			}
		}
	})
	if want := strings.Join(words, " "); len(got) != 1 || !strings.Contains(want, strings.TrimSpace(got[0])+" ") {
		t.Errorf("the model has %q, and Kafka's tool prints %s", got, want)
	}
}

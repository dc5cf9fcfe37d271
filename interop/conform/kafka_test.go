package conform_test

import (
	"context"
	"crypto/tls"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/client/sasl"
	"github.com/kscope/kscope/internal/node/conform"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/message"
)

// Additional listeners, with SASL and with TLS.
const (
	saslListener = "PASSWORD"
	tlsListener  = "ENCRYPTED"
)

func options(release string) lab.Options {
	return lab.Options{Release: release, Combined: true, Listeners: map[string]string{saslListener: "SASL_PLAINTEXT"},
		Properties: map[string]string{
			"sasl.enabled.mechanisms":                       "PLAIN",
			"listener.name.password.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required user_kscope="secret";`,
		}}
}

func withPassword() client.Config { return client.Config{SASL: sasl.Plain("kscope", "secret")} }

func newCodec() *message.Codec { return message.New(catalog.Builtin(), "") }

// run runs checks and returns their results by id.
func run(t *testing.T, addr string, cfg client.Config, o conform.Options) (conform.Summary, map[string]conform.Result) {
	t.Helper()
	all := map[string]conform.Result{}
	s, err := conform.Run(t.Context(), newCodec(), addr, cfg, o, func(r conform.Result) { all[r.ID] = r })
	if err != nil {
		t.Fatal(err)
	}
	return s, all
}

// show reports a failure as kscope conform prints it.
func show(t *testing.T, r conform.Result) {
	t.Helper()
	var b strings.Builder
	(&conform.Text{W: &b, Codec: newCodec()}).Result(r)
	t.Error(b.String())
}

func TestKafka(t *testing.T) {
	o := options("4.4.0")
	o.Listeners[tlsListener] = "SSL"
	o.Properties["ssl.keystore.type"], o.Properties["ssl.keystore.location"] = "PEM", keystore(t)
	c := lab.ForTest(t, o)
	node := c.Nodes[0]
	for _, on := range []struct {
		name, addr string
		cfg        client.Config
	}{{"plain", node.Addr, client.Config{}}, {"password", node.Listeners[saslListener], withPassword()},
		{"TLS", node.Listeners[tlsListener], client.Config{TLS: &tls.Config{InsecureSkipVerify: true}}}} {
		for _, write := range []bool{true, false} { // the first run creates internal topics, which the second reads
			s, all := run(t, on.addr, on.cfg, conform.Options{Level: conform.May, Write: write})
			for _, r := range all {
				switch {
				case r.Verdict == conform.Failed:
					show(t, r)
				case r.Verdict == conform.Skipped && write && (on.cfg.SASL != nil || r.Group() != "sasl") && (on.cfg.TLS == nil || r.ID != "frames.cut"):
					t.Errorf("%s was skipped: %s", r.ID, r.Words)
				}
			}
			if s.Left != "" {
				t.Errorf("not deleted: %q", s.Left)
			}
			t.Logf("%s, write %v: %d ok, %d failed, %d skipped in %v", on.name, write, s.OK, s.Failed, s.Skipped, s.Took.Round(time.Millisecond))
			if left := topics(t, node.Addr); len(left) > 0 {
				t.Errorf("topics that were not deleted: %v", left)
			}
		}
	}
}

// topics returns the scratch topics on a node.
func topics(t *testing.T, addr string) (scratch []string) {
	t.Helper()
	codec := newCodec()
	conn, err := client.Dial(t.Context(), codec, addr, client.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	spec, err := codec.Spec("MetadataRequest", 12)
	if err != nil {
		t.Fatal(err)
	}
	d, err := conn.Call(t.Context(), spec, `{"topics":null}`)
	if err != nil {
		t.Fatal(err)
	}
	for topic := range d.Response.Body().Get("Topics").Elements() {
		if name := topic.Get("Name").Text(); strings.HasPrefix(name, "kscope-conform-") {
			scratch = append(scratch, name)
		}
	}
	return scratch
}

// TestInterrupted cancels a run after its first result.
func TestInterrupted(t *testing.T) {
	c := lab.ForTest(t, lab.Options{Release: "4.4.0", Combined: true})
	ctx, stop := context.WithCancel(t.Context())
	skipped := 0
	s, err := conform.Run(ctx, newCodec(), c.Nodes[0].Addr, client.Config{}, conform.Options{Write: true, Parallel: 1}, func(r conform.Result) {
		stop()
		if r.Verdict == conform.Skipped {
			skipped++
		}
		if r.Verdict == conform.Failed {
			t.Errorf("%s: %s", r.ID, r.Words)
		}
	})
	if err != nil || s.Left != "" || skipped < 50 {
		t.Errorf("%v, not deleted: %q, %d skipped", err, s.Left, skipped)
	}
	if left := topics(t, c.Nodes[0].Addr); len(left) > 0 {
		t.Errorf("topics that were not deleted: %v", left)
	}
}

// TestOlderKafka verifies the known differences of 3.9.1.
func TestOlderKafka(t *testing.T) {
	known := map[string]string{
		"answers.come": "OffsetFetch 8-9: no response within", // if there are no groups in the request
	}
	c := lab.ForTest(t, lab.Options{Release: "3.9.1", Combined: true})
	s, all := run(t, c.Nodes[0].Addr, client.Config{}, conform.Options{Level: conform.May, Write: true})
	for id, r := range all {
		want, ok := known[id]
		if r.Verdict == conform.Failed && (!ok || !strings.Contains(r.Words, want)) {
			show(t, r)
		}
		if ok && r.Verdict != conform.Failed {
			t.Errorf("%s: %s %s", id, r.Verdict, r.Words)
		}
	}
	t.Logf("%d ok, %d failed, %d skipped in %v", s.OK, s.Failed, s.Skipped, s.Took.Round(time.Millisecond))
}

// TestFewBrokers runs the checks on a single node with Kafka's default replication
// factors, which are too high for it to create its internal topics.
func TestFewBrokers(t *testing.T) {
	c := lab.ForTest(t, lab.Options{Release: "4.4.0", Combined: true, Properties: map[string]string{
		"offsets.topic.replication.factor":                 "3",
		"transaction.state.log.replication.factor":         "3",
		"share.coordinator.state.topic.replication.factor": "3",
	}})
	for _, write := range []bool{false, true} {
		_, all := run(t, c.Nodes[0].Addr, client.Config{}, conform.Options{Level: conform.May, Write: write})
		for id, r := range all {
			coordinated := write && (r.Group() == "groups" || r.Group() == "transactions")
			switch {
			case r.Verdict == conform.Failed:
				show(t, r)
			case coordinated && r.Verdict == conform.Skipped && !strings.HasSuffix(r.Words, ".replication.factor is 3, and the cluster has 1 broker"):
				t.Errorf("%s was skipped: %s", id, r.Words)
			}
		}
	}
}

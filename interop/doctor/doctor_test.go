package doctor_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

type fixture struct {
	*testing.T
	kscope  string
	node    *lab.Node
	cluster *lab.Cluster
}

// start starts a cluster, and builds kscope.
func start(t *testing.T, options lab.Options) *fixture {
	if options.Properties == nil {
		options.Properties = map[string]string{}
	}
	// On a busy machine, nodes would otherwise take each other for dead.
	options.Properties["controller.quorum.fetch.timeout.ms"], options.Properties["broker.session.timeout.ms"] = "30000", "30000"
	kscope, err := tool.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	cluster := lab.ForTest(t, options)
	return &fixture{t, kscope, cluster.Nodes[0], cluster}
}

// run runs a program, and returns its output and its notes.
func (f *fixture) run(program string, args ...string) (out, notes string) {
	f.Helper()
	cmd := exec.CommandContext(f.Context(), program, args...)
	var stderr bytes.Buffer
	cmd.Stderr, cmd.Env = &stderr, append(os.Environ(), "KSCOPE_PASSWORD=alice-password")
	text, err := cmd.Output()
	if err != nil {
		f.Fatalf("%v: %v\n%s%s", args, err, text, &stderr)
	}
	return string(text), stderr.String()
}

func (f *fixture) doctor(addr string, args ...string) (out, notes string) {
	f.Helper()
	out, notes = f.run(f.kscope, append([]string{"doctor", addr, "--timeout", "120", "--explain"}, args...)...)
	f.Logf("doctor %v\n%s%s", args, out, notes)
	return out, notes
}

func (f *fixture) expect(text string, patterns ...string) {
	f.Helper()
	for _, p := range patterns {
		if !regexp.MustCompile("(?m)" + p).MatchString(tool.Findings(text)) {
			f.Errorf("no match for %s in\n%s", p, text)
		}
	}
}

func (f *fixture) client(options ...kgo.Opt) *kgo.Client {
	f.Helper()
	c, err := kgo.NewClient(append(options, kgo.SeedBrokers(f.node.Addr), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(c.Close)
	return c
}

func (f *fixture) produce(c *kgo.Client, topic string, partition int32, n int) {
	f.Helper()
	var all []*kgo.Record
	for range n {
		all = append(all, &kgo.Record{Topic: topic, Partition: partition, Value: []byte("x")})
	}
	if err := c.ProduceSync(f.Context(), all...).FirstErr(); err != nil {
		f.Fatal(err)
	}
}

// consume joins the group billing, commits the first records of both partitions, and stays a member.
func (f *fixture) consume() *kgo.Client {
	f.Helper()
	c := f.client(kgo.ClientID("billing-1"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	var last []*kgo.Record
	for len(last) < 2 {
		fetches := c.PollFetches(f.Context())
		if err := fetches.Err(); err != nil {
			f.Fatal(err)
		}
		last = append(last, slices.DeleteFunc(fetches.Records(), func(r *kgo.Record) bool { return r.Offset != 6 })...)
	}
	if err := c.CommitRecords(f.Context(), last...); err != nil {
		f.Fatal(err)
	}
	return c
}

func TestDoctor(t *testing.T) {
	jars, err := lab.Fetch(t.Context(), "org.apache.kafka:kafka_2.13:"+lab.Newest, "org.apache.kafka:kafka-tools:"+lab.Newest)
	tool.Require(t, err)
	f := start(t, withRisks(t, lab.Options{Release: lab.Newest, Controllers: 3, Combined: true, Listeners: map[string]string{"SASL": "SASL_PLAINTEXT"}, Properties: map[string]string{
		"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users": "User:ANONYMOUS",
		"auto.create.topics.enable": "true", "sasl.enabled.mechanisms": "PLAIN", "log.cleaner.backoff.ms": "200",
		"listener.name.sasl.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-password";`,
	}}))
	f.fresh()
	f.canStop()
	f.unevenLeaders()

	f.run(f.kscope, "call", f.node.Addr, "CreateTopics", "--write",
		`{"topics":[{"name":"orders","numPartitions":2,"replicationFactor":1},{"name":"ledger","numPartitions":1,"replicationFactor":1}]}`)
	acl := `{"resourceType":%d,"resourceName":%q,"resourcePatternType":3,"principal":"User:alice","host":"*","operation":8,"permissionType":3}`
	f.run(f.kscope, "call", f.node.Addr, "CreateAcls", "--write", `{"creations":[`+fmt.Sprintf(acl, 2, "ledger")+`]}`)
	producer, transactional := f.client(), f.client(kgo.TransactionalID("pay-1"), kgo.TransactionTimeout(10*time.Minute))
	f.produce(producer, "orders", 0, 30)
	f.produce(producer, "orders", 1, 55)
	if err := transactional.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	f.produce(transactional, "ledger", 0, 3)
	f.consume()

	out, _ := f.doctor(f.node.Addr, "--for", "3s")
	f.expect(out, `^warning: Open transaction "pay-1" has blocked ledger/0 at offset 0 `, `^billing +(\w+ +)?Stable +1 +71\b`)
	f.sameLag(jars)

	// This user may see no group, so the check fails.
	cmd := exec.CommandContext(t.Context(), f.kscope, "doctor", f.node.Listeners["SASL"], "--timeout", "120", "--for", "3s", "--sasl", "PLAIN", "--plaintext", "--user", "alice",
		"--trust-advertised", "--explain")
	cmd.Env = append(os.Environ(), "KSCOPE_PASSWORD=alice-password")
	text, err := cmd.Output()
	if cmd.ProcessState.ExitCode() != 1 {
		t.Errorf("got %v, want the exit code 1", err)
	}
	f.expect(string(text), `(?i)open transaction.* ledger/0 `, `^error: .*Describe on the group`, `groups that are hidden`, `topics that are hidden`,
		`transactional ids that are hidden`, `min.insync.replicas of topics \("ledger"\)`, `producers of topics.*\("ledger"\)`,
		`the controllers`, `CLUSTER_AUTHORIZATION_FAILED`)
	f.exported(jars)
	f.records()
	f.past()
	f.groupFaults()
	f.storage()
	f.risks()
}

// fresh checks that a new cluster has no warning, and gets no topic.
func (f *fixture) fresh() {
	out, _ := f.doctor(f.node.Addr, "--for", "2s")
	f.expect(out, `Checked 3 brokers`)
	if strings.Contains(out, "warning:") {
		f.Errorf("a warning on a healthy cluster:\n%s", out)
	}
	for _, args := range [][]string{{"--group", "billing"}, {"--topic", "orders"}, {"--topic", "__consumer_offsets"}} {
		text, _ := exec.CommandContext(f.Context(), f.kscope, append([]string{"doctor", f.node.Addr, "--timeout", "120"}, args...)...).CombinedOutput()
		f.expect(string(text), fmt.Sprintf(`the cluster has no %s %q`, args[0][2:], args[1]))
	}
	out, _ = f.run(f.kscope, "call", f.node.Addr, "Metadata", `{"topics":null}`, "-o", "json")
	f.expect(out, `"topics":\[\]`)
	if dirs, _ := filepath.Glob(filepath.Join(f.node.DataDir, "*-[0-9]*")); len(dirs) != 1 {
		f.Errorf("partitions beside the metadata log: %v", dirs)
	}
}

// describeGroups returns the output of kafka-consumer-groups, with a table for each group.
func (f *fixture) describeGroups(jars lab.Jars, groups ...string) string {
	args := []string{"--bootstrap-server", f.node.Addr, "--describe", "--timeout", "120000"}
	for _, group := range groups {
		args = append(args, "--group", group)
	}
	hasAll := func(out string) bool { return strings.Count(out, "CURRENT-OFFSET") == len(groups) }
	out, err := jars.Tool(f.Context(), "consumer.group.ConsumerGroupCommand", hasAll, args...)
	if err != nil {
		f.Fatal(err)
	}
	return out
}

// sameLag compares the offsets and the lag of each partition with those of kafka-consumer-groups.
func (f *fixture) sameLag(jars lab.Jars) {
	theirs := f.describeGroups(jars, "billing")
	ours, _ := f.doctor(f.node.Addr, "--for", "1s", "--group", "billing")
	rows := regexp.MustCompile(`(?m)^billing +orders +(\d+) +(\d+) +(\d+) +(\d+) `).FindAllStringSubmatch(theirs, -1)
	if len(rows) != 2 {
		f.Fatalf("Kafka's tool prints\n%s", theirs)
	}
	for _, row := range rows {
		f.expect(ours, fmt.Sprintf(`^billing +orders/%s +%s +%s +%s .*billing-1 +127.0.0.1$`, row[1], row[2], row[3], row[4]))
	}
}

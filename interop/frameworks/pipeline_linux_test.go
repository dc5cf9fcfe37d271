package frameworks_test

import (
	"context"
	"encoding/json"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

var healthyTime = flag.Duration("healthy", 10*time.Minute, "with -live, how long the pipeline runs before its first fault")

var pipelineWorker = &program{
	jars:  append(slices.Clone(debeziumWorker.jars), "org.apache.kafka:connect-file:3.9.1"),
	main:  connectWorker.main,
	flags: connectWorker.flags,
	shim:  "AppInfoParser",
}

const (
	customersTopic = "shop.public.customers" // the sink reads it
	ordersTopic    = "shop.public.orders"    // Quix Streams reads it
)

// fault has regular expressions for what doctor must print about a fault. The first one is its title.
type fault struct {
	name   string // of its saved check
	doctor expectation
	views  [][]string // the flags of further checks that must have the title
}

var (
	sinkPaused = fault{
		name: "sink-paused",
		doctor: expectation{
			`connector archive (is|was) paused`, `has a lag of \d+ records in shop\.public\.customers`, `!thread dump`,
		},
		views: [][]string{{"--group", "connect-archive"}, {"--topic", customersTopic}},
	}
	databaseStopped = fault{
		name: "database-stopped",
		doctor: expectation{
			`connector shop-cdc (has|had) stopped its heartbeat`, `__debezium-heartbeat\.shop every (10|9\.9) s`, `its state is RUNNING`,
			`No records arrive in shop\.public\.customers and shop\.public\.orders`, `Fix +Check that its database`,
		},
		views: [][]string{{"--group", "order-stats"}, {"--topic", customersTopic}},
	}
	recordUnreadable = fault{
		name: "bad-record",
		doctor: expectation{
			`connect-archive (is|was) stuck at a poison pill`, `shop\.public\.customers/0@\d+ .* lacks "payload", "schema"`,
			`Its task "archive-0" has FAILED`, `!Fix .*schemas\.enable`,
		},
		views: [][]string{{"--group", "connect-archive"}, {"--topic", customersTopic}},
	}
)

// incidentTitle matches the beginning of a warning or an error.
const incidentTitle = `(?m)^(error|warning): `

func count(pattern, text string) int { return len(regexp.MustCompile(pattern).FindAllString(text, -1)) }

// pipeline is PostgreSQL, a worker of Connect with Debezium and a file sink, and an application of Quix Streams.
// They have their defaults.
type pipeline struct {
	*stage
	db       *postgres
	api      string // the URL of the worker
	watchLog string // the output of doctor --watch -o json
	faults   int    // so far
}

// TestPipeline checks that a healthy pipeline has no warning, that each fault is one incident, and that the printed fix ends it.
func TestPipeline(t *testing.T) {
	if !*live {
		t.Skip("make frameworks runs it")
	}
	p := startPipeline(t)
	p.stayHealthy()

	p.shell("curl -fsS -X PUT " + p.api + "/connectors/archive/pause")
	p.apply(p.awaitFault(sinkPaused), "Run")
	p.awaitRepair()

	p.db.stop()
	expectation{`"state":"RUNNING"`}.check(t, "doctor", p.apply(p.awaitFault(databaseStopped), "Look"))
	p.db.start()
	p.awaitRepair()

	p.writeBadRecord()
	output := p.awaitFault(recordUnreadable)
	expectation{`plain`}.check(t, "records", p.apply(output, "Look"))
	p.apply(output, "Skip", "--write")
	p.apply(output, "Run")
	p.awaitRepair()
	past := expectation{recordUnreadable.doctor[0], `Its task "archive-0" failed`, `!(?m)^\w+: task`, `!needs? attention`}
	past.check(t, "doctor --since", p.save("repaired", "--since", "1h"))

	p.writeBadRecord() // for the other fix
	output = p.awaitDoctor("has FAILED", true)
	queue := p.topic("dlq", 1)
	p.putSink(deadLetterQueue(queue))
	p.apply(output, "Run")
	p.awaitDoctor(`needs? attention`, false)
	for end := time.Now().Add(patience); p.admin.Ends(queue, 1)[0] == 0 && time.Now().Before(end); {
		pace.Wait(t.Context(), time.Second)
	}
	expectation{`plain`}.check(t, "records", p.kscope("records", p.tools, queue))
}

func startPipeline(t *testing.T) *pipeline {
	db := startPostgres(t)
	db.run(`CREATE TABLE customers (id serial PRIMARY KEY, name text, balance numeric(10,2));
		CREATE TABLE orders (id serial PRIMARY KEY, status text, total numeric(10,2));`)
	cluster := lab.ForTest(t, lab.Options{Release: lab.Newest, Combined: true, Listeners: map[string]string{toolListener: "PLAINTEXT"}})
	s := newStage(t, build(t), cluster, scenario{name: "pipeline", program: pipelineWorker})
	s.recorder.Stop() // nothing reads the traffic
	p := &pipeline{stage: s, db: db, api: "http://" + lab.FreeAddress(t), watchLog: filepath.Join(s.dir, "watch.jsonl")}
	p.startShop()
	p.startConnect()
	p.startQuix()
	p.launch(exec.Command(string(p.binary), "doctor", p.tools, "--watch", "-o", "json"), p.watchLog)
	p.launch(exec.Command(string(p.binary), "doctor", p.tools, "--watch"), filepath.Join(s.dir, "watch.txt"))
	return p
}

// startShop inserts a customer and an order in each second.
func (p *pipeline) startShop() {
	const inserts = `INSERT INTO customers (name, balance) VALUES (md5(random()::text), 500 * random());
		INSERT INTO orders (status, total) VALUES ((ARRAY['new', 'paid', 'sent'])[1 + floor(3 * random())], 100 * random());`
	ctx, cancel := context.WithCancel(p.Context())
	done := make(chan struct{})
	p.stops = append(p.stops, func() { cancel(); <-done })
	go func() {
		defer close(done)
		for ; ctx.Err() == nil; pace.Wait(ctx, time.Second) {
			_ = p.db.psql(inserts).Run() // it fails while the database is stopped
		}
	}()
}

func (p *pipeline) startConnect() {
	const converter = "org.apache.kafka.connect.json.JsonConverter"
	lines := []string{
		"bootstrap.servers=" + p.addr, "group.id=connect-cluster", "listeners=" + p.api, "plugin.discovery=service_load",
		"key.converter=" + converter, "value.converter=" + converter,
	}
	for _, kind := range []string{"config", "offset", "status"} {
		lines = append(lines, kind+".storage.topic=connect-"+kind, kind+".storage.replication.factor=1")
	}
	p.start(p.properties(lines...))
	p.putConnector(p.api, "shop-cdc", map[string]string{
		"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "plugin.name": "pgoutput", "topic.prefix": "shop",
		"database.hostname": "127.0.0.1", "database.port": p.db.port, "database.user": "shop", "database.dbname": "postgres",
		"heartbeat.interval.ms": "10000",
	})
	p.await(1, "Processing messages")
	p.putSink(nil)
	p.await(1, sinkStarted)
}

func (p *pipeline) putSink(settings map[string]string) {
	config := map[string]string{"connector.class": "FileStreamSink", "topics": customersTopic, "file": os.DevNull}
	maps.Copy(config, settings)
	p.putConnector(p.api, "archive", config)
}

func (p *pipeline) startQuix() {
	cmd, err := tool.Python(p.Context(), strings.Fields(p.read("python/requirements.txt")), p.read("python/order_stats.py"), p.addr, p.TempDir())
	tool.Require(p, err)
	p.launch(cmd, p.log)
	p.await(1, `(?m)^window `)
}

func (p *pipeline) read(path string) string {
	data, err := os.ReadFile(path)
	tool.Require(p, err)
	return string(data)
}

// writeBadRecord writes JSON without the envelope that all other records have.
func (p *pipeline) writeBadRecord() {
	client, err := kgo.NewClient(kgo.SeedBrokers(p.addr), kgo.DefaultProduceTopic(customersTopic))
	tool.Require(p, err)
	defer client.Close()
	tool.Require(p, client.ProduceSync(p.Context(), kgo.KeyStringRecord(`{"id":0}`, `{"id":0,"name":"plain"}`)).FirstErr())
}

// runDoctor checks the cluster, and logs the output.
func (p *pipeline) runDoctor(flags ...string) string {
	output := p.binary.run(p.T, append([]string{"doctor", p.tools}, flags...)...)
	p.Logf("doctor %s\n%s", strings.Join(flags, " "), output)
	return output
}

// stayHealthy checks all views again and again, for the time of -healthy.
func (p *pipeline) stayHealthy() {
	views := [][]string{
		nil, {"--since", "1h"}, {"--group", "order-stats"}, {"--group", "connect-archive"}, {"--group", "connect-cluster"},
		{"--topic", customersTopic}, {"--topic", ordersTopic},
	}
	for end := time.Now().Add(*healthyTime); time.Now().Before(end); pace.Wait(p.Context(), 20*time.Second) {
		for _, flags := range views {
			healthy().check(p.T, "doctor "+strings.Join(flags, " "), p.runDoctor(flags...))
		}
	}
	healthy(`(?m)^No problems found`).check(p.T, "doctor", p.save("healthy"))
	p.awaitWatch(0)
}

// save saves a check, and returns its output.
func (p *pipeline) save(name string, flags ...string) string {
	dir := p.dir
	if *record {
		dir = "../../cmd/kscope/testdata/checks"
	}
	return p.runDoctor(append(flags, "-w", filepath.Join(dir, "pipeline-"+name+".jsonl.gz"))...)
}

// awaitDoctor returns the first output of doctor that has a match of a regular expression, or that has none.
func (p *pipeline) awaitDoctor(pattern string, isWanted bool) string {
	for end := time.Now().Add(patience); time.Now().Before(end); pace.Wait(p.Context(), 10*time.Second) {
		if output := p.runDoctor(); regexp.MustCompile(pattern).MatchString(output) == isWanted {
			return output
		}
	}
	p.Fatalf("a match of %s in the output of doctor is still %v", pattern, !isWanted)
	return ""
}

// awaitFault waits until doctor and its watch report a fault, and returns the output of doctor. It must be one incident in all views.
func (p *pipeline) awaitFault(f fault) string {
	p.faults++
	p.awaitDoctor(f.doctor[0], true)
	p.awaitWatch(1)
	output := p.save(f.name)
	f.doctor.check(p.T, "doctor", output)
	outputs := []string{output}
	for _, flags := range f.views {
		outputs = append(outputs, p.runDoctor(flags...))
	}
	for _, text := range outputs {
		// A named group also has the earlier faults, which are over.
		if count(`(?m)^1 \w+ needs attention`, text) != 1 || count(incidentTitle+f.doctor[0], text) != 1 {
			p.Errorf("%s is not the only incident:\n%s", f.name, text)
		}
	}
	return output
}

// awaitRepair waits until doctor and its watch have no problem left. The watch must have had one incident for each fault.
func (p *pipeline) awaitRepair() {
	p.awaitDoctor(`needs? attention`, false)
	p.awaitWatch(0)
}

// awaitWatch waits until the watch has a number of open incidents. It must have had one for each fault.
func (p *pipeline) awaitWatch(wanted int) {
	for end := time.Now().Add(patience); time.Now().Before(end); pace.Wait(p.Context(), time.Second) {
		all, open := p.watched()
		if all > p.faults {
			p.Fatalf("the watch has had %d incidents for %d faults:\n%s", all, p.faults, p.read(p.watchLog))
		}
		if all == p.faults && open == wanted {
			return
		}
	}
	p.Fatalf("the watch does not get to %d open incidents:\n%s", wanted, p.read(p.watchLog))
}

// watched returns the numbers of all incidents and of the open ones in which the watch has had a warning or an error.
func (p *pipeline) watched() (all, open int) {
	incidents, findings := map[string]bool{}, map[string]string{}
	for line := range strings.Lines(p.read(p.watchLog)) {
		var f struct {
			Event, Severity, Rule string
			ID, Incident          json.RawMessage
		}
		if json.Unmarshal([]byte(line), &f) != nil {
			continue // it is a note, or is not complete yet
		}
		if f.Rule == "records-skipped" { // a fix has caused it, and the time of the poll decides whether it joins the incident
			continue
		}
		if f.Event == "end" {
			delete(findings, string(f.ID))
		} else if f.Severity == "warning" || f.Severity == "error" {
			incidents[string(f.Incident)] = true
			findings[string(f.ID)] = string(f.Incident)
		}
	}
	return len(incidents), len(slices.Compact(slices.Sorted(maps.Values(findings))))
}

// apply runs the command that follows a label in the output of doctor, and returns its output.
func (p *pipeline) apply(output, label string, flags ...string) string {
	found := regexp.MustCompile(`(?m)^  ` + label + ` +(.*?)(  # .*)?$`).FindStringSubmatch(output)
	if found == nil {
		p.Fatalf("doctor has printed no line %s:\n%s", label, output)
	}
	return p.shell(found[1] + " " + strings.Join(flags, " "))
}

func (p *pipeline) shell(line string) string {
	cmd := exec.CommandContext(p.Context(), "sh", "-c", line)
	cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(string(p.binary))+":"+os.Getenv("PATH"), "no_proxy=127.0.0.1")
	output, err := cmd.CombinedOutput()
	if err != nil {
		p.Fatalf("%s: %v\n%s", line, err, output)
	}
	p.Logf("%s\n%s", line, output)
	return string(output)
}

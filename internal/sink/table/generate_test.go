package table_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/sink/table"
)

var update = flag.Bool("update", false, "write the generated files")

const root = "../../.."

// TestGenerated checks the files that are generated from the columns and from the questions.
func TestGenerated(t *testing.T) {
	const doc = "docs/tables.md"
	text, err := os.ReadFile(filepath.Join(root, doc))
	if err != nil {
		t.Fatal(err)
	}
	const begin, end = "<!-- columns -->\n", "<!-- /columns -->\n"
	before, rest, _ := bytes.Cut(text, []byte(begin))
	_, after, ok := bytes.Cut(rest, []byte(end))
	if !ok {
		t.Fatalf("%s has no %s", doc, end)
	}
	compare(t, doc, slices.Concat(before, []byte(begin), documentation(), []byte(end), after))
	compare(t, "queries/views/clickhouse-tables.sql", clickHouse())
	compare(t, "deploy/grafana-clickhouse.json", dashboard(t))
}

func compare(t *testing.T, name string, want []byte) {
	path := filepath.Join(root, name)
	if *update {
		if err := os.WriteFile(path, want, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(path); !bytes.Equal(got, want) {
		t.Errorf("%s is not current (%v): run go test ./internal/sink/table -update", name, err)
	}
}

// definition describes a table.
type definition struct {
	name, about string
	row         reflect.Type
	order       string // columns that ClickHouse sorts by; they identify a row
}

func definitions() []definition {
	const exchange = "api, client_id, ts, client_ip, client_port, correlation_id"
	return []definition{
		{"exchanges", "One row for each request with its response", reflect.TypeFor[table.Exchange](), exchange + ", machine"},
		{"topic_partitions", "One row for each exchange and partition of a topic", reflect.TypeFor[table.Partition](), exchange + ", topic, topic_partition, machine"},
		{"addresses", "Addresses of brokers that clients learned from responses", reflect.TypeFor[table.Address](), "cluster, learned_host, learned_port, broker_ip, broker_port, ts"},
		{"findings", "The problems that `kscope report` finds. A service writes a row in each interval with new evidence", reflect.TypeFor[table.Finding](), "cluster, machine, rule, client_id, client_ip, principal, group_id, transactional_id, topic, topic_partition, node, cause, first_ts, ts, problem"},
		{"api_versions", "Versions of each API that releases of Kafka support", reflect.TypeFor[table.APIVersion](), "kafka_release, api_key"},
		{"batches", "One row for each batch of a log directory", reflect.TypeFor[table.Batch](), "topic, topic_partition, base_offset"},
		{"records", "One row for each record of a log directory", reflect.TypeFor[table.Record](), "topic, topic_partition, record_offset"},
	}
}

// column is a column of a table, with its type in the documentation and in ClickHouse.
type column struct {
	name, typ, clickHouse, about string
	added                        bool // files of version 1 lack it
}

func (d *definition) columns() (all []column) {
	for _, f := range reflect.VisibleFields(d.row) {
		name, encoding, _ := strings.Cut(f.Tag.Get("parquet"), ",")
		if name == "" {
			continue // Origin, whose fields follow
		}
		c := column{name, f.Type.Name(), strings.ToUpper(f.Type.Name()[:1]) + f.Type.Name()[1:], f.Tag.Get("about"), f.Tag.Get("since") != ""}
		switch unit, _, _ := strings.Cut(encoding, ","); unit {
		case "timestamp(microsecond)":
			c.typ, c.clickHouse = "timestamp", "DateTime64(6, 'UTC')"
		case "timestamp(millisecond)":
			c.typ, c.clickHouse = "timestamp", "DateTime64(3, 'UTC')"
		}
		if c.typ == "string" {
			c.clickHouse = "LowCardinality(String)"
		}
		if slices.Contains([]string{"rebalance", "exchange_number", "partition_count"}, name) { // unknown in files of version 1
			c.clickHouse = "Nullable(Int32)"
		}
		all = append(all, c)
	}
	return all
}

// documentation returns the columns of all tables in Markdown.
func documentation() (b []byte) {
	for _, d := range definitions() {
		b = fmt.Appendf(b, "\n### %s\n\n%s.\n\n| column | type | meaning |\n|---|---|---|\n", d.name, d.about)
		for _, c := range d.columns() {
			b = fmt.Appendf(b, "| `%s` | %s | %s |\n", c.name, c.typ, c.about)
		}
	}
	return append(b, '\n')
}

// clickHouse returns the statements that create the tables in ClickHouse.
func clickHouse() []byte {
	b := []byte("-- Tables for importing the files into ClickHouse. Generated from internal/sink/table/columns.go.\n")
	for _, d := range definitions() {
		b = fmt.Appendf(b, "CREATE TABLE IF NOT EXISTS %s (\n", d.name)
		columns := d.columns()
		for i, c := range columns {
			if i > 0 {
				b = append(b, ",\n"...)
			}
			b = fmt.Appendf(b, "  %s %s COMMENT '%s'", c.name, c.clickHouse, c.about)
		}
		partition := ""
		if columns[0].name == "ts" {
			b = append(b, ",\n  ts_minute DateTime('UTC') ALIAS toStartOfMinute(ts)"...)
			partition = " PARTITION BY toDate(ts)"
		}
		b = fmt.Appendf(b, "\n) ENGINE = ReplacingMergeTree%s ORDER BY (%s);\n", partition, d.order)
	}
	return b
}

// selected limits a question to the time that the user of a dashboard has selected.
const selected = `WITH exchanges AS (SELECT *, ts_minute FROM default.exchanges WHERE $__timeFilter(ts)),
     topic_partitions AS (SELECT *, ts_minute FROM default.topic_partitions WHERE $__timeFilter(ts)),
     addresses AS (SELECT * FROM default.addresses WHERE $__timeFilter(ts)),
     findings AS (SELECT * FROM default.findings WHERE $__timeFilter(ts))
`

// question returns the beginning of the comment in a file up to the first colon or full stop,
// the rest of it, and the statement.
func question(text string) (title, about, sql string) {
	comment := ""
	for strings.HasPrefix(text, "-- ") {
		line, rest, _ := strings.Cut(text, "\n")
		comment, text = comment+strings.TrimPrefix(line, "--"), rest
	}
	m := sentence.FindStringSubmatch(strings.TrimSpace(comment))
	if m == nil {
		return comment, "", text
	}
	if about = m[2]; about != "" {
		about = strings.ToUpper(about[:1]) + about[1:]
	}
	return m[1], about, text
}

// sentence matches the text before and after the first colon or full stop.
var sentence = regexp.MustCompile(`^(.+?)[.:](?: +(.*))?$`)

// dashboard returns a dashboard for Grafana with the results of all questions.
func dashboard(t *testing.T) []byte {
	files, err := filepath.Glob(filepath.Join(root, "queries", "*.sql"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%d questions, %v", len(files), err)
	}
	type object = map[string]any
	source := object{"type": "grafana-clickhouse-datasource", "uid": "${source}"}
	var panels []object
	for i, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		title, about, sql := question(string(text))
		panels = append(panels, object{
			"id": i + 1, "type": "table", "title": title, "description": about, "datasource": source,
			"gridPos": object{"x": i % 2 * 12, "y": i / 2 * 9, "w": 12, "h": 9},
			"targets": []object{{"refId": "A", "datasource": source, "editorType": "sql", "queryType": "table", "format": 1, "rawSql": selected + sql}},
		})
	}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err = e.Encode(object{
		"title": "Kafka requests", "uid": "kscope-tables", "schemaVersion": 39, "editable": true, "time": object{"from": "now-1h", "to": "now"},
		"templating": object{"list": []object{{"name": "source", "label": "ClickHouse", "type": "datasource", "query": "grafana-clickhouse-datasource"}}},
		"panels":     panels,
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

package frameworks_test

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
)

// largeColumns are stored outside of their rows, so PostgreSQL does not send them with an update that leaves them alone.
const largeColumns = `CREATE TABLE notes (id integer PRIMARY KEY, n integer, due date, body text, image bytea, counts integer[]);
ALTER TABLE notes ALTER body SET STORAGE EXTERNAL, ALTER image SET STORAGE EXTERNAL, ALTER counts SET STORAGE EXTERNAL;
`

// randomChanges returns statements that change the table notes. There is a truncate after a third of them.
func randomChanges(random *rand.Rand, count int) string {
	var b strings.Builder
	for i := range count {
		id, n := random.IntN(30), random.IntN(1000)
		due := []string{"infinity", "-infinity", "2026-03-01", "1969-12-31"}[random.IntN(4)]
		body := fmt.Sprintf("repeat('text %d ', 600)", n)
		switch kind := random.IntN(10); {
		case i == count/3:
			b.WriteString("TRUNCATE notes;\n")
		case kind < 3:
			fmt.Fprintf(&b, "INSERT INTO notes VALUES (%d, %d, '%s', %s, %[4]s::bytea, array_fill(%[2]d, '{900}')) ON CONFLICT DO NOTHING;\n", id, n, due, body)
		case kind < 8:
			fmt.Fprintf(&b, "UPDATE notes SET n = %d, due = '%s' WHERE id = %d;\n", n, due, id)
		case kind < 9:
			fmt.Fprintf(&b, "UPDATE notes SET body = %s WHERE id = %d;\n", body, id)
		default:
			fmt.Fprintf(&b, "DELETE FROM notes WHERE id = %d;\n", id)
		}
	}
	return b.String()
}

// TestLatestIsTheTable compares --latest with a table after random changes, for a topic with three partitions and for its dump.
func TestLatestIsTheTable(t *testing.T) {
	if !*live {
		t.Skip("make frameworks runs it")
	}
	db, random := startPostgres(t), rand.New(rand.NewPCG(1, 2))
	db.run(largeColumns + randomChanges(random, 60))
	cluster := lab.ForTest(t, lab.Options{Release: lab.Newest, Combined: true, Listeners: map[string]string{toolListener: "PLAINTEXT"}})
	s := newStage(t, build(t), cluster, scenario{name: "shop", program: debeziumWorker})
	const converter = "org.apache.kafka.connect.json.JsonConverter"
	s.start(
		s.properties("bootstrap.servers="+s.addr, "listeners=http://"+lab.FreeAddress(t), "plugin.discovery=service_load",
			"key.converter="+converter, "value.converter="+converter, "offset.storage.file.filename="+filepath.Join(s.dir, "offsets")),
		s.properties("name=shop", "connector.class=io.debezium.connector.postgresql.PostgresConnector", "plugin.name=pgoutput",
			"database.hostname=127.0.0.1", "database.port="+db.port, "database.user=shop", "database.dbname=postgres", "topic.prefix=shop",
			"skipped.operations=none", "topic.creation.default.partitions=3", "topic.creation.default.replication.factor=1"),
	)
	s.await(1, "Processing messages")
	db.run(randomChanges(random, 240) + "INSERT INTO notes VALUES (99, 0, '2026-03-01', 'last', 'last', '{}');")
	records := func(args ...string) string {
		output, _ := exec.CommandContext(t.Context(), string(s.binary), append([]string{"records"}, args...)...).Output() // the topic can be missing yet
		return string(output)
	}
	topic := []string{s.tools, "shop.public.notes"}
	for limit := time.Now().Add(patience); records(append(topic, "key:99")...) == ""; pace.Wait(t.Context(), time.Second) {
		if time.Now().After(limit) {
			t.Fatal("the last row has not arrived")
		}
	}
	dump, lines := filepath.Join(s.dir, "notes.jsonl"), records(append(topic, "--from", "start", "-o", "json")...)
	if err := os.WriteFile(dump, []byte(lines), 0o600); err != nil || !strings.Contains(lines, "unavailable_value") || !strings.Contains(lines, `"op":"t"`) {
		t.Fatalf("the dump lacks a placeholder or a truncate; %v", err)
	}
	for _, source := range [][]string{topic, {dump}} {
		for _, condition := range []string{"row.id >= 0", "row.due > '2026-06-01'", "row.due < '1970-01-01'", "row.body LIKE '%text 1%'"} {
			export := records(append(source, "--latest", condition, "--columns", "row.id,row.n,row.due,row.body,row.image,row.counts", "-o", "csv")...)
			compareNotes(db, export, condition)
		}
	}
}

func compareNotes(db *postgres, export, condition string) {
	want := strings.Split(db.run(`SELECT id, n, due, body, translate(encode(image, 'base64'), E'\n', ''), to_json(counts) FROM notes AS r WHERE `+
		strings.ReplaceAll(condition, "row.", "r.")), "\n")
	rows, err := csv.NewReader(strings.NewReader(export)).ReadAll()
	if err != nil || len(rows) < 2 {
		db.Fatalf("%s: the export has no rows; %v", condition, err)
	}
	// An apostrophe protects some texts from spreadsheets.
	got := lists.Map(rows[1:], func(row []string) string { return strings.ReplaceAll(strings.Join(row, "|"), "'", "") })
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		db.Errorf("%s: kscope has %d rows, and PostgreSQL %d:\n%.60q\n%.60q", condition, len(got), len(want), got, want)
	}
}

package frameworks_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
)

var debeziumWorker = &program{
	jars: []string{
		"org.slf4j:slf4j-reload4j:1.7.36", "org.apache.kafka:connect-runtime:4.4.0", "org.apache.kafka:kafka-tools:4.4.0",
		"io.debezium:debezium-connector-postgres:3.7.1.Final",
	},
	main:  "org.apache.kafka.connect.cli.ConnectStandalone",
	flags: connectWorker.flags,
}

// sqlColumn is a column of the table with three values.
type sqlColumn struct {
	name, typ string
	values    [3]string
	parse     string // an expression in which %s is the text that kscope prints; "" for that text
}

var sqlColumns = []sqlColumn{
	{name: "small", typ: "smallint", values: [3]string{"-32768", "0", "7"}},
	{name: "big", typ: "bigint", values: [3]string{"9223372036854775807", "-9007199254740993", "1"}},
	{name: "amount", typ: "numeric(10,2)", values: [3]string{"480.15", "-0.01", "12.50"}},
	{name: "wide", typ: "numeric(38,10)", values: [3]string{"1234567890123456789012345678.0123456789", "0", "-1"}},
	{name: "free", typ: "numeric", values: [3]string{"3.14159", "-100", "0.000000001"}},
	{name: "price", typ: "money", values: [3]string{"19.99", "-5", "0"}},
	{name: "single", typ: "real", values: [3]string{"0.1", "-1e20", "NaN"}},
	{name: "ratio", typ: "double precision", values: [3]string{"0.30000000000000004", "1e-300", "Infinity"}},
	{name: "paid", typ: "boolean", values: [3]string{"true", "false", "true"}},
	{name: "name", typ: "text", values: [3]string{`Zoë "Z", Köln`, "", "two\nlines"}},
	{name: "code", typ: "varchar(8)", values: [3]string{"007", "=1+1", "null"}},
	{name: "country", typ: "char(3)", values: [3]string{"DE", "USA", "x"}},
	{name: "birthday", typ: "date", values: [3]string{"1985-10-03", "1969-12-31", "9999-12-31"}},
	{name: "opens", typ: "time", values: [3]string{"08:30:00.000001", "00:00", "24:00"}},
	{name: "closes", typ: "time(3)", values: [3]string{"23:59:59.999", "12:00", "00:00:01"}},
	{name: "created", typ: "timestamp", values: [3]string{"2026-03-29 02:30:00.123456", "-infinity", "infinity"}},
	{name: "changed", typ: "timestamp(3)", values: [3]string{"1969-12-31 23:59:59.999", "infinity", "-infinity"}},
	{name: "sent", typ: "timestamptz", values: [3]string{"2026-03-01 12:00:00.25+05:45", "1970-01-01 00:00Z", "2038-01-19 03:14:08Z"}},
	{name: "took", typ: "interval", values: [3]string{"1 day 02:03:04.5", "-90 minutes", "0.000250 seconds"}, parse: `regexp_replace(%s, '^-(.*)', '\1 ago')`},
	{name: "uid", typ: "uuid", values: [3]string{"4bf92f35-77b3-4da6-a3ce-929d0e0e4736", "00000000-0000-0000-0000-000000000000", "ffffffff-ffff-ffff-ffff-ffffffffffff"}},
	{name: "prefs", typ: "jsonb", values: [3]string{`{"news": true, "tags": [1, 2.50]}`, "[]", `"text"`}},
	{name: "tier", typ: "tier", values: [3]string{"free", "pro", "free"}},
	{name: "host", typ: "inet", values: [3]string{"192.0.2.1", "2001:db8::1", "192.0.2.0/24"}},
	{name: "photo", typ: "bytea", values: [3]string{`\x00ff10`, `\x`, `\xfbff`}, parse: "decode(%s, 'base64')"},
	{name: "sizes", typ: "integer[]", values: [3]string{"{1,2,3}", "{}", "{NULL,-1}"}, parse: "translate(%s, '[]', '{}')"},
	{name: "rates", typ: "numeric(5,2)[]", values: [3]string{"{1.50,-2}", "{}", "{999.99}"}, parse: "translate(%s, '[]', '{}')"},
	{name: "days", typ: "date[]", values: [3]string{"{2026-01-01,1960-02-29}", "{}", "{2000-01-01}"}, parse: "translate(%s, '[]', '{}')"},
}

func eachColumn(text func(sqlColumn) string) string {
	return strings.Join(lists.Map(sqlColumns, text), ", ")
}

// insertRows returns the statements for three rows with values and one with nulls, from an id on.
func insertRows(first int) string {
	sql := fmt.Sprintf("INSERT INTO items (id) VALUES (%d);\n", first+3)
	for i := range 3 {
		sql += fmt.Sprintf("INSERT INTO items VALUES (%d, %s);\n", first+i, eachColumn(func(c sqlColumn) string { return "'" + c.values[i] + "'" }))
	}
	return sql
}

// TestDebezium has PostgreSQL compare its table with the one that kscope exports from the topic.
func TestDebezium(t *testing.T) {
	if !*live {
		t.Skip("make frameworks runs it")
	}
	db := startPostgres(t)
	db.run("CREATE TYPE tier AS ENUM ('free', 'pro');\n" +
		"CREATE TABLE items (id integer PRIMARY KEY, " + eachColumn(func(c sqlColumn) string { return c.name + " " + c.typ }) + ");\n" +
		"ALTER TABLE items REPLICA IDENTITY FULL;\n" + insertRows(1))

	cluster := lab.ForTest(t, lab.Options{Release: lab.Newest, Combined: true, Listeners: map[string]string{toolListener: "PLAINTEXT"}})
	s := newStage(t, build(t), cluster, scenario{name: "shop", program: debeziumWorker})
	const converter = "org.apache.kafka.connect.json.JsonConverter"
	s.start(
		s.properties("bootstrap.servers="+s.addr, "listeners=http://"+lab.FreeAddress(t), "plugin.discovery=service_load",
			"key.converter="+converter, "value.converter="+converter, "offset.storage.file.filename="+filepath.Join(s.dir, "offsets")),
		s.properties("name=shop", "connector.class=io.debezium.connector.postgresql.PostgresConnector", "plugin.name=pgoutput",
			"database.hostname=127.0.0.1", "database.port="+db.port, "database.user=shop", "database.dbname=postgres", "topic.prefix=shop"),
	)
	s.await(1, "Processing messages")
	db.run(insertRows(11) + insertRows(21) + `
		UPDATE items SET amount = amount + 23.27 WHERE id = 11;
		DELETE FROM items WHERE id IN (2, 22);
		UPDATE items SET id = 33 WHERE id = 23;
		ALTER TABLE items ADD COLUMN added numeric(4,1);
		INSERT INTO items (id, added) VALUES (99, 1.5);`)
	records := func(args ...string) string {
		cmd := exec.CommandContext(t.Context(), string(s.binary), append([]string{"records", s.tools, "shop.public.items", "-o", "csv"}, args...)...)
		output, _ := cmd.Output() // the topic can be missing yet
		return string(output)
	}
	for limit := time.Now().Add(patience); !strings.Contains(records("key:99", "--columns", "op"), "insert"); pace.Wait(t.Context(), time.Second) {
		if time.Now().After(limit) {
			t.Fatal("the last row has not arrived")
		}
	}

	compareTables(db, records("--latest", "--columns", "row.*"))
	for _, condition := range []string{
		"row.amount > 480", "row.amount * 2 BETWEEN 20 AND 1000", "row.free <> -100", "row.birthday < DATE '1970-01-01'", "row.name LIKE '%K_ln'",
		"row.created >= '2026-03-29 02:00' AND row.created < '2027-01-01'", "row.tier NOT IN ('pro')", "row.opens = '08:30:00.000001'", "row.added IS NOT NULL",
	} {
		want := db.run("SELECT id FROM items AS r WHERE " + strings.ReplaceAll(condition, "row.", "r.") + " ORDER BY id")
		ids := strings.Fields(records("--latest", condition, "--columns", "row.id"))
		if got := db.run("SELECT unnest('{" + strings.Join(ids[min(len(ids), 1):], ",") + "}'::integer[]) ORDER BY 1"); got != want || want == "" {
			t.Errorf("%s selects %q, and in PostgreSQL %q", condition, got, want)
		}
	}
	const change = "op,old.amount,row.amount\nupdate,480.15,503.42\n"
	if got := records("row.amount <> old.amount", "--columns", "op,old.amount,row.amount"); got != change {
		t.Errorf("got %q, want %q", got, change)
	}
}

// compareTables loads an export as text, and reports each cell that differs from the table in the type of its column.
func compareTables(db *postgres, csv string) {
	all := append(append([]sqlColumn{{name: "id", typ: "integer"}}, sqlColumns...), sqlColumn{name: "added", typ: "numeric"})
	titles, _, _ := strings.Cut(csv, "\n")
	if want := strings.Join(lists.Map(all, func(c sqlColumn) string { return "row." + c.name }), ","); titles != want {
		db.Fatalf("the titles are %s, want %s", titles, want)
	}
	db.run("CREATE TABLE export (" + strings.Join(lists.Map(all, func(c sqlColumn) string { return c.name + " text" }), ", ") + ");\n" +
		"COPY export FROM STDIN (FORMAT csv, HEADER);\n" + csv + "\\.\n")
	for _, c := range all {
		text := "ltrim(e." + c.name + ", '''')" // an apostrophe protects some texts from spreadsheets
		if c.parse != "" {
			text = fmt.Sprintf(c.parse, text)
		}
		if differences := db.run(fmt.Sprintf("SELECT i.id, i.%s, e.%[1]s FROM items AS i FULL JOIN export AS e ON i.id = e.id::integer WHERE i.%[1]s IS DISTINCT FROM %s::%s",
			c.name, text, c.typ)); differences != "" {
			db.Errorf("%s (%s) differs; the id, PostgreSQL and kscope have:\n%s", c.name, c.typ, differences)
		}
	}
	if counts := strings.Split(db.run("SELECT (SELECT count(*) FROM items), count(*) FROM export"), "|"); counts[0] != counts[1] {
		db.Errorf("PostgreSQL has %s rows, and the export %s", counts[0], counts[1])
	}
}

package produce

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/row/content"
)

func TestKeysAndValuesAreSpelledAsInTheTopic(t *testing.T) {
	for _, c := range []struct{ key, value, line, want string }{
		{`{"c":"Zürich"}`, "v", `{"key":{"c":"M\u00fcnster"},"value":"v"}`, "JSON without escapes"},
		{`{"c":"Z\u00fcrich"}`, "v", `{"key":{"c":"Münster"},"value":"v"}`, "JSON with escapes"},
		{`{"c":"Z\u00fcrich"}`, "v", `{"key":{"c":"Bern"},"value":"v"}`, `{"c":"Bern"}=v|`},
		{`{"c":"Zürich"}`, "v", `{"key":{"c":"Münster"},"value":"v"}`, `{"c":"Münster"}=v|`},
		{`"a"`, "v", `{"key":"b","value":"v"}`, "it is text, but the newest key of the topic is text in the quotes of JSON"},
		{"a", `"PAID"`, `{"key":"b","value":"NEW"}`, "the value could be a poison pill"},
		{`"a"`, `"PAID"`, `{"key":"\"b\"","value":7}`, `"b"=7|`},
		{"a", "v", `{"key":"b","value":"\"v\""}`, `b="v"|`},
	} {
		o := InputOptions{Format: JSON, Target: compacted(1, content.Record{Key: []byte(c.key), Value: []byte(c.value)})}
		if got := readAll(c.line, o, func(r *Record) string { return fmt.Sprintf("%s=%s", r.Key, r.Value) }); !strings.Contains(got, c.want) {
			t.Errorf("%s after %s: got %q, want %q", c.line, c.key, got, c.want)
		}
	}
}

func TestEscapesOfAToolAreUndone(t *testing.T) {
	_, d := decoderOf(nil)
	const name = `{"n":"Zoë"}`
	m := membersOfRecord(t, d, content.Record{Topic: "s", Key: []byte(`{"c":"Bern"}`), Value: []byte("v")})
	m["headers"] = json.RawMessage(`[{"key":"h","value":` + name + `,"valueFormat":"JSON"}]`)
	line := strings.NewReplacer("ë", `\u00eb`, "Bern", `Z\u00fcrich`).Replace(textOf(t, m))
	got := readAll(line, InputOptions{Format: JSON, Target: &Target{Topic: "t", Partitions: 1}}, func(r *Record) string {
		return fmt.Sprintf("%s %s", r.Key, r.Headers[0].Value)
	})
	if want := `{"c":"Zürich"} ` + name + "|"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTableOfRecordsIsRefused(t *testing.T) {
	got := readAll("TIME      PART  OFFSET  KEY  VALUE\n", InputOptions{Target: &Target{Topic: "t", Partitions: 1}}, valueOf)
	if !strings.Contains(got, "found the table of kscope records") {
		t.Error(got)
	}
}

func TestNumbersAsNamesGetANote(t *testing.T) {
	line := strings.Replace(printed(texts{}, `{"20":1,"10":2}`), `"20":1,"10":2`, `"10":2,"20":1`, 1)
	if got := readAll(line, InputOptions{Format: JSON, Target: &Target{Topic: "t", Partitions: 1}}, valueOf); !strings.Contains(got, "JavaScript sorts") {
		t.Error(got)
	}
}

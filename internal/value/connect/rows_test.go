package connect_test

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/value/connect"
)

func TestRestore(t *testing.T) {
	const lacking = `{"a":"` + connect.Placeholder + `","b":2}`
	change := func(op, before, after string) string {
		return `{"before":` + before + `,"after":` + after + `,"op":"` + op + `"}`
	}
	wrap := func(payload string) string { return `{"schema":{},"payload":` + payload + `}` }
	inserted, updated, whole := change("c", "null", `{"a":"x","b":1}`), change("u", "null", lacking), change("u", "null", `{"a":"x","b":2}`)
	for _, c := range []struct{ text, previous, want string }{
		{updated, inserted, whole},
		{wrap(updated), wrap(inserted), wrap(whole)},
		{change("u", `{"a":"y"}`, lacking), "", change("u", `{"a":"y"}`, `{"a":"y","b":2}`)},
		{change("u", "null", `{"a":"X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==","b":2}`), inserted, whole},
		{lacking, `{"a":[1],"b":1}`, `{"a":[1],"b":2}`},
		{updated, "", ""},
		{updated, updated, ""},
		{updated, change("d", `{"a":"x"}`, "null"), ""},
		{change("c", "null", lacking), inserted, ""},
		{lacking, `{"a":"x","__deleted":"true"}`, ""},
	} {
		got, isPartial := connect.Restore([]byte(c.text), []byte(c.previous))
		if string(got) != cmp.Or(c.want, c.text) || isPartial != (c.want == "") || !connect.MayHavePlaceholder([]byte(c.text)) {
			t.Errorf("%s after %s: got %s, %t", c.text, c.previous, got, isPartial)
		}
	}
}

// A Finder lets a search skip records, so it must never miss a text that the conversion adds.
func TestFinderMissesNoConvertedText(t *testing.T) {
	const schema = `{"type":"struct","fields":[{"field":"d","type":"bytes","parameters":{"scale":"2"}},` +
		`{"field":"t","type":"int64","name":"io.debezium.time.MicroTimestamp"},{"field":"day","type":"int32","name":"io.debezium.time.Date"},` +
		`{"field":"v","type":"struct","name":"io.debezium.data.VariableScaleDecimal"}]}`
	var schemas connect.Schemas
	random := rand.New(rand.NewPCG(1, 2))
	skipped := 0
	for range 3000 {
		digits := base64.StdEncoding.EncodeToString(binary.BigEndian.AppendUint32(nil, random.Uint32()))
		payload := fmt.Sprintf(`{"d":%q,"t":%d,"day":%d,"v":{"scale":1,"value":%[1]q}}`, digits, random.Int64()>>random.IntN(40)-1e6, random.Int32()>>random.IntN(24))
		record := []byte(`{"schema":` + schema + `,"payload":` + payload + `}`)
		meant := strings.ToLower(string(connect.AppendMeant(nil, []byte(payload), schemas.Parse([]byte(schema)))))
		numbers := regexp.MustCompile(`\d[-\d.t]*`).FindAllString(meant, -1)
		number := numbers[random.IntN(len(numbers))]
		from := random.IntN(len(number))
		text := number[from : from+1+random.IntN(len(number)-from)]
		if f := (connect.Finder{Schemas: &schemas, Text: text}); !f.MayHave(record) && !strings.Contains(payload, text) {
			t.Fatalf("missed %s in %s, which is %s", text, payload, meant)
		}
		if f := (connect.Finder{Schemas: &schemas, Text: "987654321"}); !f.MayHave(record) {
			skipped++
		}
	}
	if skipped < 2990 {
		t.Errorf("only %d of 3000 records were skipped", skipped)
	}
}

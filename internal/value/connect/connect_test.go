package connect_test

import (
	"testing"

	"github.com/kscope/kscope/internal/value/connect"
)

func TestTime(t *testing.T) {
	for _, c := range [][3]string{
		{"Date", "-1", "1969-12-31"},
		{"MicroTime", "86400000000", "24:00:00"},
		{"MicroTime", "-3020399500000", "-838:59:59.5"},
		{"Timestamp", "-1", "1969-12-31T23:59:59.999"},
		{"NanoTimestamp", "1772362800250000001", "2026-03-01T11:00:00.250000001"},
		{"Timestamp", "9223372036825200000", "infinity"},
		{"MicroTimestamp", "9223372036854775807", "infinity"},
		{"MicroDuration", "250", "250us"},
		{"MicroDuration", "93784500000", "26h3m4.5s"},
		{"MicroTime", "9223372036854775807", ""},
		{"Date", "1.5", ""},
		{"Year", "2026", ""},
	} {
		if got := connect.Time(c[1], "io.debezium.time."+c[0]); got != c[2] {
			t.Errorf("%s %s: got %q, want %q", c[0], c[1], got, c[2])
		}
	}
}

func TestEnvelope(t *testing.T) {
	const decimal = `"type":"bytes","parameters":{"scale":"2"}`
	var schemas connect.Schemas
	for text, want := range map[string]string{
		`{"schema":{` + decimal + `},"payload":"ALuP"}`:                                                                    `480.15`,
		`{"payload":["/w==","?",null],"schema":{"type":"array","items":{` + decimal + `}}}`:                                `[-0.01,"?",null]`,
		`{"schema":{"type":"map","values":{` + decimal + `}},"payload":{"a":"BOI="}}`:                                      `{"a":12.50}`,
		`{"schema":null,"payload":{"free":{"scale":1,"value":"Dw=="},"b":{"scale":1,"value":2}}}`:                          `{"free":{"scale":1,"value":"Dw=="},"b":{"scale":1,"value":2}}`,
		`{"schema":{"type":"struct","name":"io.debezium.data.VariableScaleDecimal"},"payload":{"scale":1,"value":"Dw=="}}`: `1.5`,
		`{"schema":{"type":"struct","name":"shop.Rating"},"payload":{"scale":5,"value":"good"}}`:                           `{"scale":5,"value":"good"}`,
		`{"schema":{"type":"int32","name":"io.debezium.time.Date"},"payload":-2147472692}`:                                 `"infinity"`,
		`{"schema":{"type":"int32","name":"io.debezium.time.Date"},"payload":-2147472691}`:                                 `"-infinity"`,
		`{"schema":{"type":"struct","fields":[null,7,{"field":"a","type":5}]},"payload":{"a":[{}]}}`:                       `{"a":[{}]}`,
		`{"schema":"v1","payload":{}}`:      "",
		`{"schema":{},"payload":{},"id":1}`: "",
	} {
		got := ""
		if schema, payload, ok := connect.Split([]byte(text)); ok {
			got = string(connect.AppendMeant(nil, payload, schemas.Parse(schema)))
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestChange(t *testing.T) {
	for text, want := range map[string]string{
		`{"before":{"a":1,"b":"x","gone":2},"after":{"a":1,"b":"","new":null},"op":"u"}`: `update b x → "", new - → null, gone 2 → -`,
		`{"before":"{\"a\": 1}","after":"{\"a\": 2}","op":"u"}`:                          `update a 1 → 2`,
		`{"before":null,"after":null,"source":{"connector":"mysql"},"op":"t"}`:           `truncate all rows`,
		`{"source":{"connector":"postgresql","table":"orders"},"op":"t"}`:                `truncate all rows of orders`,
		`{"source":{"connector":"postgresql","table":null},"op":"t"}`:                    `truncate all rows`,
		`{"before":{"a":1},"op":"t"}`:                                                    `truncate all rows`,
		`{"before":{"a":1},"after":null,"op":"d"}`:                                       `delete {"a":1}`,
		`{"source":{"connector":"postgresql"},"op":"m","message":{}}`:                    `message `,
		`{"op":"add","after":{}}`:                                                        "",
		`{"op":"u","user":"ann"}`:                                                        "",
	} {
		got := ""
		if c, ok := connect.ChangeOf([]byte(text)); ok {
			got = c.Name + " " + c.Summary()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

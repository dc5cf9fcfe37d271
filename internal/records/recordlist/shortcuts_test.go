package recordlist_test

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	stored "github.com/kscope/kscope/internal/protocol/batch"
	"github.com/kscope/kscope/internal/records/recordlist"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/content"
	"github.com/kscope/kscope/record"
)

// fewSchemas is a registry with an order in Avro as schema 1 and in Protobuf as schema 3, and a number as all others.
type fewSchemas struct{}

const orderInProtobuf = `syntax = "proto3"; enum State { PAID = 0; REFUNDED = 1; }
	message Order { string id = 1; sint64 total = 2; State state = 3; Item item = 4; repeated int32 sizes = 5; bytes note = 77; }
	message Item { string sku = 1; fixed32 count = 2; }`

func (fewSchemas) Schema(id value.ID, _ value.Use) (value.Definition, error) {
	if id.Number == 3 {
		return value.Definition{Format: value.Protobuf, Text: []byte(orderInProtobuf)}, nil
	}
	text := `"long"`
	if id.Number == 1 {
		text = `{"type":"record","name":"Order","fields":[{"name":"id","type":"string"},{"name":"total","type":"long"},
			{"name":"state","type":{"type":"enum","name":"State","symbols":["PAID","REFUNDED"]}}]}`
	}
	return value.Definition{Format: value.Avro, Text: []byte(text)}, nil
}

// mixedDecoders have no schemas, a registry, a file of Avro for values, one for keys, and a file of Protobuf.
func mixedDecoders(t *testing.T) (all []*content.Decoder) {
	definition, _ := fewSchemas{}.Schema(value.ID{Number: 1}, value.Use{})
	s, err := value.Parse("order", definition)
	if err != nil {
		t.Fatal(err)
	}
	message, err := value.Parse("order", value.Definition{Format: value.Protobuf, Text: []byte(orderInProtobuf)})
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range []value.Options{
		{}, {Source: fewSchemas{}}, {Values: value.Files{"": s}}, {Keys: value.Files{"orders": s}}, {Values: value.Files{"": message}},
	} {
		all = append(all, content.NewDecoder(codec, value.NewDecoder(o), false))
	}
	return all
}

func appendSized(dst, b []byte) []byte {
	if b == nil {
		return binary.AppendVarint(dst, -1)
	}
	return append(binary.AppendVarint(dst, int64(len(b))), b...)
}

// protobufOrder has some fields of orderInProtobuf, most of which are shown in another way without the schema.
func protobufOrder(random *rand.Rand, text []byte) (order []byte) {
	for _, field := range [][]byte{
		protowire.AppendBytes([]byte{0x0a}, text),
		binary.AppendVarint([]byte{0x10}, 4709+random.Int64N(4)),
		{0x18, 1},
		[]byte("\x22\x0a\x0a\x03abc\x15\x39\x30\x00\x00"),
		[]byte("\x2a\x03\x07\x00\x07"),
		protowire.AppendBytes([]byte{0xea, 0x04}, text),
	} {
		if random.IntN(2) == 0 {
			order = append(order, field...)
		}
	}
	return order
}

// mixedRecords have text, JSON, Avro and Protobuf, of which some is invalid.
func mixedRecords() (all []content.Record) {
	texts := []string{
		"a", "b", "", "ORDER-1010", "order-101", "\u212aey", "\nice", `"quoted"`, " {}", "[1, 2]", `{"id":`, "{\"a\":\"\x7f\"}",
		`{"id":"\u006frder-1010"}`, `{"id": "x", "total": 4711}`, `{"id":"é"}`, `{"id":"y"}`, strings.Repeat("x", '\\'/2),
		"task-1", `{"properties":{"task.class":"Db","connection.password":"hunter2"}}`,
	}
	random := rand.New(rand.NewPCG(5, 6))
	pick := func() []byte {
		text := []byte(texts[random.IntN(len(texts))])
		total := binary.AppendVarint(nil, 4709+random.Int64N(4))
		order := slices.Concat(appendSized(nil, text), total, []byte{2 * byte(random.IntN(3))})
		forms := [][]byte{nil, text, text, text, order, append([]byte{0, 0, 0, 0, 1}, order...), append([]byte{0, 0, 0, 0, 2}, total...)}
		message := protobufOrder(random, text)
		forms = append(forms, message, append([]byte{0, 0, 0, 0, 3, 0}, message...))
		return forms[random.IntN(len(forms))]
	}
	for range testsize.Of(400, 2000) {
		headers := [][]value.Header{nil, nil, {{Name: "h", Value: pick()}}, {{Name: "__value_schema_id", Value: []byte{0, 0, 0, 0, 1}}}}
		all = append(all, content.Record{Topic: "orders", Key: pick(), Value: pick(), Headers: headers[random.IntN(len(headers))]})
	}
	return all
}

// batchesOf returns batches with windows that lack their first records.
func batchesOf(records []content.Record) (all []stored.Batch) {
	for some := range slices.Chunk(records, 50) {
		data := record.AppendEmpty(nil)
		for i, r := range some {
			body := append(appendSized(appendSized([]byte{0, 0, byte(2 * i)}, r.Key), r.Value), byte(2*len(r.Headers)))
			for _, h := range r.Headers {
				body = appendSized(appendSized(body, []byte(h.Name)), h.Value)
			}
			data = appendSized(data, body)
		}
		binary.BigEndian.PutUint32(data[record.LengthAt:], uint32(len(data)-record.LogOverhead))
		binary.BigEndian.PutUint32(data[record.CountAt:], uint32(len(some)))
		binary.BigEndian.PutUint32(data[record.CRCAt:], record.Checksum(data))
		b, _ := record.ReadBatch(data)
		window := stored.Everything()
		window.Offsets.From = 3
		all = append(all, stored.Batch{Batch: b, Topic: "orders", Partition: int32(len(all)), Window: window})
	}
	return all
}

// find returns the places of the records that a filter selects.
func find(t testing.TB, d *content.Decoder, batches []stored.Batch, filter string) (found []stored.Place) {
	s := recordlist.NewScan(nil, codec, recordlist.ScanOptions{Format: recordlist.Format{Decoder: d}, NewFilter: func() *row.Filter {
		f, err := row.NewFilter(codec, filter)
		if err != nil {
			t.Fatal(err)
		}
		f.Decoder, f.InRecords = d, true
		return f
	}})
	if err := errors.Join(s.Find(batches, func(p stored.Place) { found = append(found, p) }), s.Flush()); err != nil {
		t.Fatal(err)
	}
	return found
}

func TestSieveMissesNoRecordInAnyFormat(t *testing.T) {
	batches, decoders := batchesOf(mixedRecords()), mixedDecoders(t)
	for _, filter := range []string{
		"order-1010", `"key"`, "nice", "4711", "refunded", `"total"`, `"invalid:"`, `'"total":4711'`, "value:4711.0",
		`value.state == "PAID"`, `key.id == "b"`, `value == "4711.0"`, `value.id < "b"`, `value.id matches "^or.*1$"`, `value contains "471"`,
		"0x4f52444552", "4f524445522d31303130", `value contains "0x4f52"`, "value.state == 1", `"AmHKSQA="`,
		"9422", "12345", "BwAH", "77", "sku", `value.item.sku == "abc"`, `value["5"] == "BwAH"`,
	} {
		total := 0
		for i, d := range decoders {
			got, want := find(t, d, batches, filter), find(t, d, batches, "false || ("+filter+")")
			if total += len(want); !slices.Equal(got, want) {
				t.Errorf("decoder %d: %s selects %d records, but %d if all are decoded", i, filter, len(got), len(want))
			}
		}
		if total == 0 {
			t.Errorf("%s selects nothing", filter)
		}
	}
}

func TestMembersOfARecordAreThoseOfItsFields(t *testing.T) {
	records := mixedRecords()
	for i, d := range mixedDecoders(t) {
		for _, r := range records {
			want := d.Value(&r).AppendMembers(append(d.Key(&r).AppendMembers(nil, "key"), ','), "value")
			if got, _ := d.AppendMembers(nil, &r); string(got) != string(want) {
				t.Fatalf("decoder %d:\n got %s\nwant %s", i, got, want)
			}
		}
	}
}

func TestTimesAreThoseOfPackageTime(t *testing.T) {
	f := recordlist.Format{Decoder: mixedDecoders(t)[0], Output: recordlist.JSON}
	for _, seconds := range []int64{1, 1798688000, 1798761599, 1e12} {
		for _, millis := range []int64{0, 1, 10, 100, 120, 999} {
			at, out := time.UnixMilli(seconds*1000+millis).UTC(), new(strings.Builder)
			err := f.WriteAll(out, []*recordlist.Record{recordlist.StoredRecord(content.Record{}, at.UnixMilli(), "")})
			if want := `{"time":"` + at.Format(time.RFC3339Nano) + `",`; err != nil || !strings.HasPrefix(out.String(), want) {
				t.Errorf("got %s, %v, want %s", out, err, want)
			}
		}
	}
}

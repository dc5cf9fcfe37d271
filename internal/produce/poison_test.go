package produce

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/row/content"
)

// TestCopiesInTheSameFormat copies bytes that can resemble text or a prefix to topics that have others of their kind.
func TestCopiesInTheSameFormat(t *testing.T) {
	random := rand.New(rand.NewPCG(8, 9))
	_, d := decoderOf(nil)
	for name, draw := range map[string]func() []byte{
		"int":  func() []byte { return binary.BigEndian.AppendUint32(nil, random.Uint32()) },
		"long": func() []byte { return binary.BigEndian.AppendUint64(nil, random.Uint64()>>random.IntN(64)) },
		"double": func() []byte {
			return binary.BigEndian.AppendUint64(nil, math.Float64bits(float64(random.IntN(1e5))/100))
		},
		"Protobuf": func() []byte {
			return fmt.Appendf(nil, "\n\x20%032x%s", random.Uint64(), []string{"", "\x10\x01", "\x10\x02"}[random.IntN(3)])
		},
	} {
		for range 300 {
			target := &Target{Topic: "t", Partitions: 1}
			for range 20 {
				target.Newest = append(target.Newest, content.Record{Key: draw(), Value: draw()})
			}
			m := membersOfRecord(t, d, content.Record{Topic: "source", Key: draw(), Value: draw()})
			if _, line, err := m.next(t, InputOptions{Target: target, Decoder: d}); err != nil {
				t.Fatalf("%s: %s: %v", name, line, err)
			}
			m = members{"value": "order-17 is paid"}
			if _, _, err := m.next(t, InputOptions{Target: target, Decoder: d}); err == nil && name != "Protobuf" {
				t.Fatalf("%s: text is accepted", name)
			}
		}
	}
}

func TestForeignTypeIsRefused(t *testing.T) {
	source := texts{"value", []string{lookAlikes()[0].schema, lookAlikes()[1].schema}}
	values, _ := decoderOf(source)
	line := printed(source, "\x00\x00\x00\x00\x01\x02")
	for _, line := range []string{line, strings.Replace(line, `"id":1`, `"id":2`, 1)} {
		o := InputOptions{Format: JSON, Target: &Target{Topic: "t", Partitions: 1}, Schemas: Schemas{Decoder: values}}
		if got := readAll(line, o, valueOf); !strings.Contains(got, "it is Avro shop.Paid, but the topic has Avro shop.Refunded") {
			t.Error(got)
		}
	}
}

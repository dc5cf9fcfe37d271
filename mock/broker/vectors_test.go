package broker_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/kscope/kscope/internal/protocol/batchvector"
	"github.com/kscope/kscope/mock/broker"
	"github.com/kscope/kscope/record"
)

// fetchBytes returns the records field of a fetch from an offset, and the whole response.
func (n node) fetchBytes(topic string, offset int64) (records []byte, response string) {
	n.Helper()
	response = n.call("Fetch@12", fmt.Sprintf(
		`{"isolationLevel":1,"topics":[{"topic":%q,"partitions":[{"fetchOffset":%d,"partitionMaxBytes":1048576}]}]}`, topic, offset))
	var decoded struct {
		Responses []struct {
			Partitions []struct{ Records []json.RawMessage }
		}
	}
	if err := json.Unmarshal([]byte(response), &decoded); err != nil {
		n.Fatal(err)
	}
	var entries []batchvector.Entry
	for _, e := range decoded.Responses[0].Partitions[0].Records {
		entries = append(entries, e)
	}
	records, err := batchvector.Encode(record.NewLayouts(), entries...)
	if err != nil {
		n.Fatal(err)
	}
	return records, response
}

func TestVectorsAreServedExactly(t *testing.T) {
	n := start(t, broker.Options{Vectors: true})
	for _, v := range batchvector.Served() {
		first, end := v.Offsets()
		got, response := n.fetchBytes(v.Topic(), first)
		if !bytes.Equal(got, v.Data) {
			t.Errorf("%s: the first response has %x, want %x", v.Name, got, v.Data)
		}
		expect(t, response, fmt.Sprintf(`"highWatermark":%d,"lastStableOffset":%[1]d,"logStartOffset":%d,`, end, first))
		for _, a := range v.Aborts() {
			expect(t, response, fmt.Sprintf(`{"producerId":%d,"firstOffset":%d}`, a.Producer, a.First))
		}
		for e := range v.Entries() {
			want := v.Log[e.Position:]
			if e.End() <= int64(len(v.Data)) {
				want = v.Data[e.Position:]
			}
			if got, _ := n.fetchBytes(v.Topic(), e.LastOffset); !bytes.Equal(got, want) {
				t.Errorf("%s: offset %d has %x, want %x", v.Name, e.LastOffset, got, want)
			}
		}
	}
}

func TestVectorsAreReadOnly(t *testing.T) {
	n := start(t, broker.Options{Vectors: true})
	expect(t, n.call("Produce@9", `{"acks":1,"topicData":[{"name":"batch-one","partitionData":[{"records":"`+encode(plain())+`"}]}]}`), `"errorCode":17`)
}

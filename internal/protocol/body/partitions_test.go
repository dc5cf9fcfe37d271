package body_test

import (
	"bytes"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/message"
)

// TestPartitions checks that Partitions have the same bytes as maps, in each version of their requests.
func TestPartitions(t *testing.T) {
	const id = "AAECAwQFBgcICQoLDA0-_w"
	codec := message.New(catalog.Builtin(), "")
	var names []string
	var values [][]int64
	var topics []any
	for i, name := range []string{"a", "orders", "ü"} {
		var partitions []any
		for index := range int64(1 + 100*i) {
			names = append(names, name)
			values = append(values, []int64{index, index, 5, -2, index << 33})
			partitions = append(partitions, map[string]any{
				"partition": index, "partitionIndex": index, "currentLeaderEpoch": 5, "timestamp": -2, "fetchOffset": index << 33,
			})
		}
		topics = append(topics, map[string]any{"name": name, "topic": name, "topicId": id, "partitions": partitions})
	}
	list := &body.Partitions{
		Keys: []string{"partition", "partitionIndex", "currentLeaderEpoch", "timestamp", "fetchOffset"}, Len: len(names),
		Topic:  func(i int) (string, string) { return names[i], id },
		Values: func(dst []int64, i int) []int64 { return append(dst, values[i]...) },
	}
	for _, name := range []string{"ListOffsets", "Fetch"} {
		api, err := codec.Catalog.APIByName(name, "")
		if err != nil {
			t.Fatal(err)
		}
		for version := range api.Request.Versions().Hi + 1 {
			spec, err := codec.Spec(name+"Request", version)
			if err != nil {
				t.Fatal(err)
			}
			encode := func(topics any) []byte {
				fields := map[string]any{"isolationLevel": 1, "topics": topics, "timeoutMs": 7, "rackId": "r"}
				data, err := body.Append(nil, codec.Catalog, spec, fields, message.Body, message.Header{})
				if err != nil {
					t.Fatal(err)
				}
				return data
			}
			if !bytes.Equal(encode(list), encode(topics)) {
				t.Errorf("%s: the encodings differ", spec)
			}
			if !bytes.Equal(encode(&body.Partitions{}), encode([]any{})) {
				t.Errorf("%s: the encodings without partitions differ", spec)
			}
		}
	}
}

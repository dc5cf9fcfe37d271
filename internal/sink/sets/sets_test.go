package sets_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/sink/column"
	"github.com/kscope/kscope/internal/sink/recordlist"
	"github.com/kscope/kscope/internal/sink/sets"
	"github.com/kscope/kscope/message"
)

func newDecoder() *content.Decoder {
	return content.NewDecoder(message.New(catalog.Builtin(), ""), nil, false)
}

func add(to recordlist.Collector, key string) error {
	return to.Add(to.Append(nil, column.Record{Record: &content.Record{Key: []byte(key)}}), 0)
}

func TestMemoryIsLimited(t *testing.T) {
	const memory = 1 << 20
	fields, _, _ := sets.ParsePairs("key")
	counts, err := sets.NewCounts(column.Options{Form: column.Table, Names: "key", Decoder: newDecoder()}, memory)
	if err != nil {
		t.Fatal(err)
	}
	for _, collector := range []recordlist.Collector{counts, sets.NewIndex(fields, newDecoder(), memory)} {
		var err error
		for i := 0; i < memory/sets.KeyBytes+1 && err == nil; i++ {
			err = add(collector, "same")
		}
		if err != nil {
			t.Errorf("%T needs memory for equal keys: %v", collector, err)
		}
		for i := 0; i < memory/sets.KeyBytes+1 && err == nil; i++ {
			err = add(collector, fmt.Sprint(i))
		}
		if err == nil || !strings.Contains(err.Error(), "do not fit into 1 MiB; raise --keep") {
			t.Errorf("%T: got %v", collector, err)
		}
	}
}

func TestKeysAreEqualInEachFormat(t *testing.T) {
	fields, _, _ := sets.ParsePairs("key")
	index := sets.NewIndex(fields, newDecoder(), 1<<20)
	for _, key := range []string{"1003", `{"a":1,"b":"x"}`, "\x01\xff\x00"} {
		if err := add(index, key); err != nil {
			t.Fatal(err)
		}
	}
	for key, want := range map[string]bool{
		`{"id":1003}`: false, `{"schema":{},"payload":{"id":1003.0}}`: false, "\x00\x00\x00\x00\x00\x00\x03\xeb": false, `{"b": "x", "a": 1}`: false,
		"\x01\xff\x00": false, "01003": true, "1003 ": true, `{"a":1,"b":"y"}`: true, "\x01\xff": true, "": true,
	} {
		if lacks, hasKey := index.Lacks(fields, &content.Record{Key: []byte(key)}); lacks != want || !hasKey {
			t.Errorf("%q: lacks %t, has a key %t", key, lacks, hasKey)
		}
	}
}

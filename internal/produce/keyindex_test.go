package produce

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
)

// evolvedKeys are schemas that have gained the field t, with the bytes of a key that has the default there.
var evolvedKeys = []struct {
	schemas       texts
	defaultOfT    string
	start, endOf2 string
	scale         int
}{
	{texts{"key", []string{first, strings.Replace(first, "]", `,{"name":"t","type":["null","string"],"default":null}]`, 1)}}, "null", "", "\x00", 2},
	{texts{"key", []string{first, strings.Replace(first, "]", `,{"name":"t","type":"string","default":"eu"}]`, 1)}}, `"eu"`, "", "\x04eu", 2},
	{texts{"key", []string{
		`syntax = "proto3"; message A { int32 n = 1; }`, `syntax = "proto3"; message A { int32 n = 1; string t = 2; }`,
	}}, `""`, "\x00\x08", "", 1},
}

// TestKeysAreFoundInEachVersion draws topics whose key schema has gained a field. An update from a line of text or JSON replaces
// the stored key or is an error, and a tombstone deletes it.
func TestKeysAreFoundInEachVersion(t *testing.T) {
	random := rand.New(rand.NewPCG(14, 15))
	values, d := decoderOf(nil)
	for i := range 600 {
		form, partitions := evolvedKeys[i/200], 1+random.IntN(2)
		if i%200 == 0 {
			values, d = decoderOf(form.schemas)
		}
		record := func(n, id int) content.Record {
			key := fmt.Appendf(nil, "\x00\x00\x00\x00%c%s%c%s", id, form.start, n*form.scale, []string{1: "", 2: form.endOf2}[id])
			return content.Record{Topic: "t", Partition: random.Int32N(int32(partitions)), Key: key, Value: []byte("v")}
		}
		newestID := 1 + random.IntN(2)
		stored, key, isOther := record(7, 1+random.IntN(2)), `{"n":7}`, false
		if newestID == 2 {
			variant := random.IntN(3)
			key, isOther = []string{key, `{"n":7,"t":` + form.defaultOfT + "}", `{"n":7,"t":"us"}`}[variant], variant == 2
		}
		o := InputOptions{Format: JSON, Target: compacted(partitions, stored, record(8, newestID)), Decoder: d, Note: func(string) {}}
		o.Schemas.Decoder = values
		kind := random.IntN(3)
		line := fmt.Sprintf([]string{`{"key":%s,"tombstone":true}`, `{"key":%s,"value":"w"}`, "%s|w"}[kind], key)
		if kind == 2 {
			o.Format, o.Separator = Lines, "|"
		}
		var r Record
		err := NewInput(strings.NewReader(line), o).Next(&r)
		isSame := bytes.Equal(r.Key, stored.Key) && r.Partition == stored.Partition
		isRight := err == nil && isSame || kind > 0 && !isSame && err != nil && strings.Contains(err.Error(), "would not replace it")
		if isOther {
			isRight = (err != nil) == (kind == 0)
		}
		if !isRight {
			t.Fatalf("%s: the topic has %q: got %q in %d, %v", line, stored.Key, r.Key, r.Partition, err)
		}
	}
}

func TestTextLinesMeetTheirKeys(t *testing.T) {
	// Java puts the key a into partition 4 of 6.
	for name, c := range map[string]struct {
		partitions       int
		partitioner      Partitioner
		key, lines, want string
		reads            int
		err              error
	}{
		"other partition":    {6, Automatic, "a", "a|w", "would not replace it; write it to t/0,", 1, nil},
		"new keys":           {6, Automatic, "b", "a|w\nc|w", "w|w|", 1, nil},
		"decided":            {6, ByKey, "a", "a|w", "w|", 0, nil},
		"one partition":      {1, Automatic, "a", "a|w", "w|", 1, nil},
		"other spelling":     {1, Automatic, `{"id": 1}`, `{"id":1}|w`, "in partition 0 with other bytes", 1, nil},
		"stored with quotes": {1, Automatic, `"a"`, "a|w", "in partition 0 with other bytes", 1, nil},
		"line with quotes":   {1, Automatic, "a", `"a"|w`, "in partition 0 with other bytes", 1, nil},
		"may not read":       {6, Automatic, "b", "a|w\nc|w", "cannot be read: denied|w|w|", 1, errors.New("denied")},
	} {
		target, reads := compacted(c.partitions, content.Record{Key: []byte(c.key), Value: []byte("v")}), 0
		scan := target.Scan
		target.Partitioner, target.Scan = c.partitioner, func(visit func(*content.Record)) error {
			reads++
			return errors.Join(scan(visit), c.err)
		}
		if got := readAll(c.lines, InputOptions{Separator: "|", Target: target}, valueOf); !strings.Contains(got, c.want) || reads != c.reads {
			t.Errorf("%s: got %q after %d reads, want %q after %d", name, got, reads, c.want, c.reads)
		}
	}
}

func TestUpdatesAreNeverUncheckedInSilence(t *testing.T) {
	record := func(key string) content.Record {
		return content.Record{Topic: "t", Key: []byte(key), Value: []byte("v")}
	}
	after := func(oldest string) *Target {
		return compacted(1, append([]content.Record{record(oldest)}, slices.Repeat([]content.Record{record("b")}, 20)...)...)
	}
	hidden := func(key string) *Target {
		target := compacted(6, record(key))
		target.Settings = map[string]string{}
		return target
	}
	long := func(target *Target) *Target {
		target.IsLong, target.Scan = true, nil
		return target
	}
	for name, c := range map[string]struct {
		target *Target
		want   string
	}{
		"hidden configs":       {hidden("a"), "line 1: the topic has this key in partition 0, so the record would not replace it if"},
		"hidden, new key":      {hidden("b"), "w|"},
		"hidden and long":      {long(hidden("a")), "line 1: the configs of the topic are unknown"},
		"older with quotes":    {after(`"a"`), "line 1: the topic has this key in partition 0 with other bytes"},
		"older with a schema":  {after("\x00\x00\x00\x00\x01\x02a"), "line 1: records may miss their keys, because some keys"},
		"older in a long log":  {long(after(`"a"`)), "line 1: only the newest keys of the topic are checked"},
		"older with that text": {after("a"), "w|"},
	} {
		if got := readAll("a|w", InputOptions{Separator: "|", Target: c.target}, valueOf); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestLargeNumberIsNoKeyWithASchemaID(t *testing.T) {
	target := compacted(1, content.Record{Topic: "t", Key: []byte{4: 1, 7: 5}, Value: []byte("v")})
	const line = `{"keyBase64":"AAAAAAIAAAU=","value":"w"}` // it begins like the id 2
	if got := readAll(line, InputOptions{Format: JSON, Target: target}, valueOf); !strings.HasSuffix(got, "w|") {
		t.Error(got)
	}
}

func TestKeyOfAnotherNumberTypeIsFound(t *testing.T) {
	o := InputOptions{Separator: ":", Target: compacted(1, content.Record{Topic: "t", Key: []byte{7: 5}, Value: []byte("v")})}
	o.Schemas.Decoder = value.NewDecoder(value.Options{Keys: load(t, "int")})
	if got := readAll("5:w", o, valueOf); !strings.Contains(got, "would not replace it") {
		t.Error(got)
	}
}

func TestRemovedValueIsNoCopy(t *testing.T) {
	_, d := decoderOf(nil)
	stored := content.Record{Topic: "t", Key: []byte("a"), Value: []byte(`{"n": 1}`)}
	m := membersOfRecord(t, d, stored)
	delete(m, "value")
	for _, deletes := range []bool{false, true} {
		if _, line, err := m.next(t, InputOptions{Target: compacted(1, stored), Decoder: d, Tombstones: deletes}); err == nil {
			t.Errorf("%s with Tombstones %v: %v", line, deletes, err)
		}
	}
}

func TestReadsForUpdatesAreLimited(t *testing.T) {
	var records []content.Record
	var lines string
	for i := range 2 * mostReads {
		records, lines = append(records, content.Record{Key: fmt.Appendf(nil, "old%d", i), Value: []byte("v")}), lines+fmt.Sprintf("new%d:w\n", i)
	}
	_, d := decoderOf(nil)
	in := NewInput(strings.NewReader(lines), InputOptions{Separator: ":", Target: compacted(2, records...), Decoder: d, Note: func(string) {}})
	in.index.room = 1
	var err error
	for err == nil {
		err = in.Next(new(Record))
	}
	if !strings.Contains(err.Error(), "too many keys") {
		t.Error(err)
	}
}

func TestEncodedKeyLeavesThePartitionOfItsPill(t *testing.T) {
	values, d := decoderOf(texts{"key", []string{first}})
	for partition := range int32(2) {
		target := &Target{Topic: "t", Partitions: 2, Partition: -1, Settings: map[string]string{"cleanup.policy": "delete"}}
		m := membersOfRecord(t, d, content.Record{Topic: "t", Partition: partition, Key: []byte(`{"n":1}`), Value: []byte("v")})
		r, _, err := m.next(t, InputOptions{Target: target, Decoder: d, Schemas: Schemas{Decoder: values}})
		if err != nil || !bytes.Equal(r.Key, withNumber(1, 1)) || r.Partition != target.partitionOf(r.Key) {
			t.Errorf("got %q in %d, %v", r.Key, r.Partition, err)
		}
	}
}

func TestFirstLineDoesNotVouchForOtherKeys(t *testing.T) {
	proven := kinship{isOwn: true, isProven: true}
	for name, c := range map[string]struct {
		origin
		partition        int32
		isLong, isMissed bool
	}{
		"short topic":         {origin{partition: 4, offset: 6, timestamp: 9}, 4, false, true},
		"long topic":          {origin{partition: 4, offset: 6, timestamp: 9}, 4, true, false},
		"former partition":    {origin{offset: 6, timestamp: 9}, 0, true, true},
		"without a partition": {origin{partition: -1, offset: 6, timestamp: 9}, 4, true, true},
		"without an offset":   {origin{partition: 4, offset: -1, timestamp: 9}, 4, true, true},
	} {
		_, d := decoderOf(nil)
		target := compacted(6)
		target.IsLong, c.kinship = c.isLong, proven
		in, r := NewInput(strings.NewReader(""), InputOptions{Format: JSON, Target: target, Decoder: d}), &Record{origin: &c.origin}
		target.mayCompact, r.Key, r.Value, r.Partition = true, []byte("a"), []byte("v"), c.partition
		if got := in.mayMissKey(r); got != c.isMissed {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestUpdateOfAKeyInTwoPartitionsHasANote(t *testing.T) {
	twin := func(partition int32) content.Record {
		return content.Record{Topic: "t", Partition: partition, Key: []byte("k"), Value: []byte("v")}
	}
	got := readAll("k:w", InputOptions{Separator: ":", Target: compacted(2, twin(0), twin(1))}, valueOf)
	if !strings.HasSuffix(got, "where this record does not replace it|w|") {
		t.Error(got)
	}
}

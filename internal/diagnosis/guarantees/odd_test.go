package guarantees_test

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/record"
)

// made is the timestamp of the records in these tests.
const made = 1700000000000

// batch returns one with a record at an offset, after an edit that may be nil.
func batch(offset uint64, edit func(b []byte)) []byte {
	b := append(record.AppendEmpty(nil), "\x10\x00\x00\x00\x02k\x02v\x00"...)
	be := binary.BigEndian
	be.PutUint64(b, offset)
	be.PutUint32(b[record.LengthAt:], uint32(len(b)-record.LogOverhead))
	be.PutUint32(b[record.LastOffsetDeltaAt:], 0)
	be.PutUint64(b[record.BaseTimestampAt:], made)
	be.PutUint64(b[record.MaxTimestampAt:], made)
	be.PutUint32(b[record.CountAt:], 1)
	if edit != nil {
		edit(b)
	}
	be.PutUint32(b[record.CRCAt:], record.Checksum(b))
	return b
}

func set32(at int, n int32) func([]byte) {
	return func(b []byte) { binary.BigEndian.PutUint32(b[at:], uint32(n)) }
}

func newest(millis uint64) func([]byte) {
	return func(b []byte) { binary.BigEndian.PutUint64(b[record.MaxTimestampAt:], millis) }
}

// legacy returns a message of magic 1 that is as long as the header of a batch.
func legacy(offset uint64, codec record.Codec) []byte {
	be := binary.BigEndian
	b := append(be.AppendUint64(nil, offset), 0, 0, 0, 0, 0, 0, 0, 0, 1, byte(codec))
	b = append(be.AppendUint64(b, made), "\xff\xff\xff\xff\x00\x00\x00\x28"+strings.Repeat("v", 0x28)...)
	be.PutUint32(b[record.LengthAt:], uint32(len(b)-record.LogOverhead))
	be.PutUint32(b[record.MessageCRCAt:], record.Checksum(b))
	return b
}

func fetching(data ...[]byte) string {
	const format = `app fetch orders/0=0 response={"responses":[{"topic":"orders","partitions":[{"highWatermark":9,"records":%q}]}]}`
	return fmt.Sprintf(format+"\n", base64.StdEncoding.EncodeToString(slices.Concat(data...)))
}

func producing(data []byte) string {
	const format = `app produce orders/0 request={"topicData":[{"name":"orders","partitionData":[{"records":%q}]}]}`
	return fmt.Sprintf(format+"\n", base64.StdEncoding.EncodeToString(data))
}

// TestOddBatches has those that scenes cannot describe.
func TestOddBatches(t *testing.T) {
	type counts struct{ delivered, again, corrupt, duplicated, lost, compacted, uncompared int64 }
	good, changed, short := batch(0, nil), legacy(0, record.None), batch(1, set32(record.LengthAt, 4))
	changed[len(changed)-1]++
	late := func(millis int) string { return fmt.Sprint("wait 1s\nw produce orders/0 offset=0 timestamp=", millis) }
	for _, test := range []struct {
		name, statements string
		want             counts
	}{
		{"a copy", fetching(good, batch(1, nil)), counts{delivered: 2, duplicated: 1}},
		{"no batch after one", fetching(good, []byte(strings.Repeat("x", 100))), counts{delivered: 1}},
		{"a size of 0", fetching(good, batch(1, set32(record.LengthAt, -record.LogOverhead))), counts{delivered: 1}},
		{"a size below that of the header", fetching(short), counts{delivered: 1, uncompared: 1}},
		{"no offsets", fetching(good, batch(5, set32(record.LastOffsetDeltaAt, -1))), counts{delivered: 1}},
		{"a newest timestamp before the first", fetching(batch(0, newest(made-5))) + fetching(batch(0, newest(made-5))), counts{delivered: 1, again: 1}},
		{"a write with another first timestamp", fetching(batch(0, newest(made+5))) + late(made+5), counts{delivered: 1, lost: 1}},
		{"a write with another last timestamp", fetching(batch(0, newest(made+5))) + late(made), counts{delivered: 1, lost: 1}},
		{"equal old messages", producing(legacy(0, record.None)) + producing(legacy(0, record.None)), counts{}},
		{"an old message that has changed", fetching(changed), counts{delivered: 1, corrupt: 1}},
		{"old messages in a compressed one", "w produce orders/0 n=5\n" + fetching(legacy(4, record.Gzip)), counts{delivered: 1}},
	} {
		book := play(t, guarantees.DefaultMemory, test.statements)
		l := book.Logs()[0]
		got := counts{book.Delivered, book.Again, l.Corrupt.Records, l.Duplicated.Records, l.Lost.Records, 0, book.Uncompared()}
		for _, r := range book.Readings() {
			got.compacted += r.Compacted.Records
		}
		if got != test.want {
			t.Errorf("%s: got %+v, want %+v", test.name, got, test.want)
		}
	}
}

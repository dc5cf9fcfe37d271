package model_test

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/record"
)

func TestElapsedDoesNotOverflow(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 6, time.UTC)
	for _, other := range []time.Time{{}, now.Add(1500 * time.Millisecond), now.AddDate(1000, 0, 0)} {
		if got := model.Elapsed(other, now); got != now.Sub(other) {
			t.Errorf("since %v: got %v, want %v", other, got, now.Sub(other))
		}
	}
}

func TestEvidenceCitesTheFirstExchangesInAnyOrder(t *testing.T) {
	var v model.Evidence
	for _, n := range []int{3, 9, 4, 5, 6, 1, 8} {
		v.Add(model.Seen{Exchange: n}, 1)
	}
	if want := []int{1, 3, 4, 5, 6}; !slices.Equal(v.Exchanges, want) {
		t.Errorf("got %v, want %v", v.Exchanges, want)
	}
}

func TestMayBeID(t *testing.T) {
	for name, want := range map[string]bool{"AAAAAAAAAAAAAAAAAAAAAQ": true, "payments": false, "eu.orders": false} {
		if model.MayBeID(name) != want {
			t.Errorf("%s: want %t", name, want)
		}
	}
}

// batchWith returns a transactional batch at an offset, with one record that has a key.
func batchWith(offset uint64, attributes uint16, key string) []byte {
	b := append(record.AppendEmpty(nil), byte(2*(6+len(key))), 0, 0, 0, byte(2*len(key)))
	b = append(append(b, key...), 0, 0)
	be := binary.BigEndian
	be.PutUint64(b, offset)
	be.PutUint32(b[record.LengthAt:], uint32(len(b)-record.LogOverhead))
	be.PutUint16(b[record.AttributesAt:], attributes|record.TransactionalFlag)
	be.PutUint32(b[record.LastOffsetDeltaAt:], 0)
	be.PutUint32(b[record.CountAt:], 1)
	be.PutUint32(b[record.CRCAt:], record.Checksum(b))
	return b
}

func TestOnlyAWholeMarkerAborts(t *testing.T) {
	const abort = "\x00\x00\x00\x00"
	var added model.Added
	c, marker := model.New(codec), batchWith(0, record.ControlFlag, abort)
	add := func(e *traffic.Event) { added = c.Add(e) }
	feed.Packets(t, codec, play(t, "app metadata"), traffic.Func{Need: traffic.Bodies | traffic.Messages, Do: add})
	if !added.IsAbort(marker) {
		t.Error("the marker does not abort")
	}
	for name, data := range map[string][]byte{
		"a part":      marker[:len(marker)-1],
		"a record":    batchWith(0, 0, abort),
		"a commit":    batchWith(0, record.ControlFlag, "\x00\x00\x00\x01"),
		"a short key": batchWith(0, record.ControlFlag, "\x00\x00"),
	} {
		if added.IsAbort(data) {
			t.Errorf("%s aborts", name)
		}
	}
}

func TestOnlyWholeBatchesFollowAMarker(t *testing.T) {
	const fetch = `app fetch orders/0 response={"responses":[{"topic":"orders","partitions":[{"highWatermark":3,"records":%q}]}]}`
	next, empty := batchWith(2, 0, "key"), batchWith(1, 0, "key")
	binary.BigEndian.PutUint32(empty[record.LengthAt:], 1<<32-record.LogOverhead)
	for name, rest := range map[string][]byte{"a part": next[:len(next)-1], "no batch": []byte(strings.Repeat("x", 100)), "a size of 0": empty} {
		data := slices.Concat(batchWith(0, 0, "key"), batchWith(1, record.ControlFlag, "\x00\x00\x00\x01"), rest)
		c := ingest(t, model.New(codec), play(t, fmt.Sprintf(fetch, base64.StdEncoding.EncodeToString(data))))
		t.Run(name, func(t *testing.T) { check(t, c, "unread(u, 0), unread(u, 1) => 0 2") })
	}
}

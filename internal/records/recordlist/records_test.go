package recordlist_test

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/records/recordlist"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/value/content"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

// shop records the traffic of clients of orders/0.
type shop struct {
	synth.Recorder
	t     testing.TB
	ports int
}

func (s *shop) client(id string) *synth.App {
	s.ports++
	return s.App(s.t, codec, id, fmt.Sprint("10.0.0.5:", 50000+s.ports), "10.0.0.9:9092")
}

// batch returns a batch with a record for each key. More has further members.
func batch(offset int, more string, keys ...string) string {
	var all []string
	for i, key := range keys {
		all = append(all, fmt.Sprintf(`{"offsetDelta":%d,"key":%q,"value":"e30="}`, i, base64.StdEncoding.EncodeToString([]byte(key))))
	}
	if more == "" {
		more = `"producerId":-1`
	}
	return fmt.Sprintf(`{"baseOffset":%d,"lastOffsetDelta":%d,"baseTimestamp":1000,%s,"records":[%s]}`, offset, len(keys)-1, more, strings.Join(all, ","))
}

func send(a *synth.App, acks int, batch string) {
	a.Request("Produce", 9, fmt.Sprintf(`{"acks":%d,"topicData":[{"name":"orders","partitionData":[{"records":[%s]}]}]}`, acks, batch))
}

func acknowledge(a *synth.App, code, offset int) {
	a.Respond(fmt.Sprintf(`{"responses":[{"name":"orders","partitionResponses":[{"errorCode":%d,"baseOffset":%d}]}]}`, code, offset))
}

func produce(a *synth.App, code, offset int, batch string) {
	send(a, -1, batch)
	acknowledge(a, code, offset)
}

func fetch(a *synth.App, offset int, batches ...string) {
	a.Call("Fetch", 12, fmt.Sprintf(`{"replicaId":-1,"topics":[{"topic":"orders","partitions":[{"fetchOffset":%d}]}]}`, offset),
		`{"responses":[{"topic":"orders","partitions":[{"records":[`+strings.Join(batches, ",")+`]}]}]}`)
}

func commit(a *synth.App, offset int) {
	a.Call("OffsetCommit", 8, fmt.Sprintf(`{"groupId":"billing","topics":[{"name":"orders","partitions":[{"committedOffset":%d}]}]}`, offset),
		`{"topics":[{"name":"orders","partitions":[{}]}]}`)
}

func join(a *synth.App, generation int) {
	a.Call("JoinGroup", 7, `{"groupId":"billing"}`, fmt.Sprintf(`{"generationId":%d,"memberId":%q}`, generation, a.ID))
	a.Call("OffsetFetch", 7, `{"groupId":"billing"}`, `{"topics":[{"name":"orders","partitions":[{"committedOffset":41}]}]}`)
}

// times matches what depends on the clock of the recorder.
var times = regexp.MustCompile(`\d\d:\d\d:\d\d\.\d+  | (after|in) [\d.]+ [µm]?s|, [\d.]+ [µm]?s after it was produced`)

func (s *shop) list(filter string, o recordlist.ListOptions) (*recordlist.List, string) {
	o.Decoder = content.NewDecoder(codec, nil, false)
	if filter != "" {
		var err error
		o.Filter, err = row.NewFilter(codec, filter)
		if err != nil {
			s.t.Fatal(err)
		}
	}
	var b strings.Builder
	l := recordlist.NewList(&b, codec, o)
	feed.Packets(s.t, codec, s.Packets, l)
	return l, times.ReplaceAllString(b.String(), "")
}

const inTransaction = `"producerId":7,"producerEpoch":0,"attributes":16`

// trails are traffic with the trail of the key a in it.
type trails map[string]struct {
	traffic func(*shop)
	want    string
}

func TestTrail(t *testing.T) {
	checkTrails(t, trails{
		"rebalance": {func(s *shop) {
			one, two := s.client("billing-1"), s.client("billing-2")
			join(one, 1)
			produce(s.client("checkout"), 0, 41, batch(0, "", "a", "b"))
			fetch(one, 41, batch(41, "", "a", "b"))
			join(two, 2)
			fetch(two, 41, batch(41, "", "a", "b"))
			commit(two, 42)
			commit(two, 43)
		}, `orders/0 at 41, key a
  value {}
  produced by checkout, acknowledged (exchange 3)
  fetched by billing-1 of group billing (exchange 4)
  fetched again by billing-2, after a rebalance (exchange 7)
  committed by group billing (exchange 8)`},
		"retry that a fetch overtakes": {func(s *shop) {
			checkout := s.client("checkout")
			produce(checkout, 6, -1, batch(0, "", "a"))
			send(checkout, -1, batch(0, "", "a"))
			fetch(s.client("audit"), 5, batch(5, "", "a"))
			acknowledge(checkout, 0, 5)
		}, `orders/0 at 5, key a
  value {}
  sent by checkout, refused with NOT_LEADER_OR_FOLLOWER (exchange 1)
  produced again by checkout, acknowledged (exchange 3)
  fetched by audit (exchange 2)
  the capture does not show a commit`},
		"duplicate": {func(s *shop) {
			checkout := s.client("checkout")
			produce(checkout, 7, -1, batch(0, "", "a"))
			produce(checkout, 0, 6, batch(0, "", "a"))
			fetch(s.client("audit"), 5, batch(5, "", "a"))
		}, `orders/0 at 6, key a
  value {}
  sent by checkout, failed with REQUEST_TIMED_OUT; the broker may have stored it (exchange 1)
  produced again by checkout, acknowledged (exchange 2)
  duplicate: the producer sent it again, and the broker also stored it at offset 5
  the capture does not show a consumer that fetched it

orders/0 at 5, key a
  value {}
  fetched by audit (exchange 3)
  duplicate: the producer sent it again, and the broker also stored it at offset 6
  the capture does not show a commit`},
		"truncated": {func(s *shop) {
			checkout := s.client("checkout")
			produce(checkout, 0, 5, batch(0, "", "x", "a"))
			produce(checkout, 0, 7, batch(0, "", "y"))
			produce(s.client("refunds"), 0, 5, batch(0, "", "a"))
		}, `orders/0 at 6, key a
  value {}
  produced by checkout, acknowledged (exchange 1)
  lost: the log was truncated, and no longer has the record

orders/0 at 5, key a
  value {}
  produced by refunds, acknowledged (exchange 3)
  it has got the offset of a record that was lost
  the capture does not show a consumer that fetched it`},
	})
}

func TestTrailOfTools(t *testing.T) {
	const offsets = `"topics":[{"name":"orders","partitions":[{"committedOffset":5}]}]`
	const want = `orders/0 at 5, key a
  value {}
  fetched by tool (exchange 2)
  the capture does not show who produced it
  the capture does not show a commit`
	asks := func(version int16, request, response string) func(*shop) {
		return func(s *shop) {
			tool := s.client("tool")
			tool.Call("OffsetFetch", version, request, response)
			fetch(tool, 5, batch(5, "", "a"))
		}
	}
	checkTrails(t, trails{
		"one group":      {asks(7, `{"groupId":"billing","topics":null}`, `{`+offsets+`}`), want},
		"several groups": {asks(8, `{"groups":[{"groupId":"billing","topics":null}]}`, `{"groups":[{"groupId":"billing",`+offsets+`}]}`), want},
	})
}

func TestTrailOfProducers(t *testing.T) {
	checkTrails(t, trails{
		"acks=0": {func(s *shop) {
			send(s.client("checkout"), 0, batch(0, "", "a"))
			fetch(s.client("audit"), 5, batch(5, "", "a"))
		}, `orders/0 at 5, key a
  value {}
  produced by checkout with acks=0, so without an acknowledgement (exchange 1)
  fetched by audit (exchange 2)
  the capture does not show a commit`},
		"refused": {func(s *shop) { produce(s.client("checkout"), 10, -1, batch(0, "", "a")) }, `orders/0 without an offset, key a
  value {}
  sent by checkout, refused with MESSAGE_TOO_LARGE (exchange 1)
  the capture does not show a retry that succeeded`},
		"aborted": {func(s *shop) {
			checkout := s.client("checkout")
			produce(checkout, 0, 5, batch(0, inTransaction, "a"))
			checkout.Call("EndTxn", 3, `{"transactionalId":"t1","producerId":7,"committed":false}`, `{}`)
		}, `orders/0 at 5, key a
  value {}
  produced by checkout, acknowledged (exchange 1)
  transaction t1 aborted by checkout; consumers with read_committed skip the record (exchange 2)
  the capture does not show a consumer that fetched it`},
		"late start": {func(s *shop) {
			one := s.client("billing-1")
			fetch(one, 5, batch(5, inTransaction, "a"), `{"baseOffset":6,"producerId":7,"attributes":48,"records":[{"key":"AAAAAQ==","value":"AAAAAAAA"}]}`)
			commit(one, 7)
		}, `orders/0 at 5, key a
  value {}
  fetched by billing-1 of group billing (exchange 1)
  transaction committed, according to its marker (exchange 1)
  committed by group billing (exchange 2)
  the capture does not show who produced it`},
	})
}

func TestTrailOfConsumers(t *testing.T) {
	checkTrails(t, trails{
		"skipped": {func(s *shop) {
			one := s.client("billing-1")
			one.Call("JoinGroup", 7, `{"groupId":"billing"}`, `{"generationId":1,"memberId":"m"}`)
			one.Call("OffsetFetch", 7, `{"groupId":"billing"}`, `{"topics":[{"name":"orders","partitions":[{"committedOffset":-1}]}]}`)
			produce(s.client("checkout"), 0, 5, batch(0, "", "a"))
			fetch(one, 6, batch(6, "", "b"))
			commit(one, 7)
		}, `orders/0 at 5, key a
  value {}
  produced by checkout, acknowledged (exchange 3)
  committed by group billing (exchange 5)
  the capture does not show a fetch by group billing, which began to read at offset 6`},
		"stuck": {func(s *shop) {
			audit := s.client("audit")
			for range 5 {
				fetch(audit, 5, batch(5, "", "a"))
			}
		}, `orders/0 at 5, key a
  value {}
  fetched by audit (exchange 1)
  fetched again by audit, 4 times (exchange 2)
  the capture does not show who produced it
  the capture does not show a commit`},
		"offset in a transaction": {func(s *shop) {
			one := s.client("billing-1")
			join(one, 1)
			for _, committed := range []string{"false", "true"} {
				fetch(one, 41, batch(41, "", "a"))
				one.Call("TxnOffsetCommit", 3, `{"transactionalId":"t1","groupId":"billing","producerId":7,"topics":[{"name":"orders","partitions":[{"committedOffset":42}]}]}`,
					`{"topics":[{"name":"orders","partitions":[{}]}]}`)
				one.Call("EndTxn", 3, `{"transactionalId":"t1","producerId":7,"committed":`+committed+`}`, `{}`)
			}
		}, `orders/0 at 41, key a
  value {}
  fetched by billing-1 of group billing (exchange 3)
  offset sent for group billing in transaction t1, which was aborted (exchange 4)
  fetched again by billing-1 (exchange 6)
  committed by group billing in transaction t1 (exchange 7)
  the capture does not show who produced it`},
		"share group": {func(s *shop) {
			const id = `"topicId":"AAAAAAAAAAAAAAAAAAAABw"`
			one := s.client("worker")
			one.Call("Metadata", 12, `{}`, `{"topics":[{"name":"orders",`+id+`}]}`)
			for i, kind := range []int{2, 1} {
				one.Call("ShareFetch", 1, `{"groupId":"jobs"}`, fmt.Sprintf(`{"responses":[{%s,"partitions":[{"records":[%s],
					"acquiredRecords":[{"firstOffset":5,"lastOffset":5,"deliveryCount":%d}]}]}]}`, id, batch(5, "", "a"), i+1))
				one.Call("ShareAcknowledge", 1, fmt.Sprintf(`{"groupId":"jobs","topics":[{%s,"partitions":[{"acknowledgementBatches":
					[{"firstOffset":5,"lastOffset":5,"acknowledgeTypes":[%d]}]}]}]}`, id, kind), `{}`)
			}
		}, `orders/0 at 5, key a
  value {}
  acquired by worker of share group jobs, delivery 1 (exchange 2)
  acknowledged by worker as released (exchange 3)
  acquired by worker of share group jobs, delivery 2 (exchange 4)
  acknowledged by worker as accepted (exchange 5)
  the capture does not show who produced it`},
	})
}

func checkTrails(t *testing.T, all trails) {
	for name, c := range all {
		s := &shop{t: t}
		c.traffic(s)
		if _, got := s.list(`key == "a"`, recordlist.ListOptions{Format: recordlist.Format{Trail: true}}); got != c.want+"\n" {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

// TestBounded checks that each record is listed once, and that a selected one keeps its trail, if the
// memory holds few of them.
func TestBounded(t *testing.T) {
	const n = 200
	s := &shop{t: t}
	checkout, audit := s.client("checkout"), s.client("audit")
	for i := range n {
		produce(checkout, 0, i, batch(0, "", fmt.Sprint("k", i)))
	}
	for i := range n {
		fetch(audit, i, batch(i, "", fmt.Sprint("k", i)))
	}
	o := recordlist.ListOptions{Options: recordlist.Options{Memory: 10_000}, Format: recordlist.Format{Output: recordlist.JSON}}
	l, text := s.list("", o)
	if strings.Count(text, "\n") != n || l.Early < n-30 || !strings.Contains(fmt.Sprint(l.Notes()), "had left the memory") {
		t.Errorf("%d lines, %d early, notes %q", strings.Count(text, "\n"), l.Early, l.Notes())
	}
	if _, text := s.list(`key == "k3"`, o); !strings.Contains(text, `"offset":3,"key":"k3","value":{},"valueFormat":"JSON","headers":[],"producer":"checkout","timestamp":1000,"exchanges":[4,204],"checksum":"fbbd83b0:297bd0aa:`) {
		t.Error(text)
	}
}

func TestDelays(t *testing.T) {
	s := &shop{t: t}
	checkout, billing := s.client("checkout"), s.client("billing-1")
	produce(checkout, 0, 0, batch(0, "", "skipped"))
	produce(checkout, 0, 1, batch(0, "", "a", "b"))
	send(checkout, -1, batch(0, "", "c"))
	for range 2 {
		fetch(billing, 1, batch(1, "", "a", "b"), batch(3, "", "c"))
		commit(billing, 2)
	}
	acknowledge(checkout, 0, 3)
	var d recordlist.Delays
	feed.Packets(t, codec, s.Packets, traffic.Func{Need: traffic.Bodies, Do: d.Add})
	var got []string
	for _, x := range d.All() {
		got = append(got, fmt.Sprint(x.Topic, " ", x.Group, " ", x.Count, x.Min > 0))
	}
	if want := "[orders  3 true orders billing 1 true]"; fmt.Sprint(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTwoClusters(t *testing.T) {
	s := &shop{t: t}
	for i, id := range []string{"east", "west"} {
		a := s.App(t, codec, "app", fmt.Sprint("10.0.0.5:", 50000+i), fmt.Sprintf("10.0.%d.9:9092", i))
		a.Call("Metadata", 9, `{}`, `{"clusterId":"`+id+`"}`)
		produce(a, 0, 7, batch(7, "", "a"))
		fetch(a, 7, batch(7, "", "a"))
	}
	l, text := s.list("", recordlist.ListOptions{Format: recordlist.Format{Trail: true}})
	if l.Count != 2 || strings.Contains(text, "again") || !strings.Contains(text, "orders/0 at 7, key a, in the cluster west\n") {
		t.Errorf("%d records:\n%s", l.Count, text)
	}
}

package recordlist_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/records/recordlist"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/value/content"
)

const endTxn = `{"transactionalId":"t1","producerId":7,"committed":true}`

func keysInCSV(t *testing.T) recordlist.ListOptions {
	o := recordlist.ListOptions{Format: recordlist.Format{Output: recordlist.CSV, Decoder: content.NewDecoder(codec, nil, false)}}
	if err := o.Choose("key", nil); err != nil {
		t.Fatal(err)
	}
	return o
}

func TestOnlyCommittedRecordsOfTraffic(t *testing.T) {
	for name, c := range map[string]struct {
		traffic func(*shop)
		keys    string
		omitted recordlist.Omitted
	}{
		"a consumer with read_committed, without markers": {func(s *shop) {
			batches := batch(5, inTransaction, "a") + "," + batch(6, `"producerId":8,"attributes":16`, "b")
			s.client("billing").Call("Fetch", 12, `{"replicaId":-1,"isolationLevel":1,"topics":[{"topic":"orders","partitions":[{"fetchOffset":5}]}]}`,
				`{"responses":[{"topic":"orders","partitions":[{"abortedTransactions":[{"producerId":8,"firstOffset":6}],"records":[`+batches+`]}]}]}`)
		}, "a", recordlist.Omitted{Aborted: 1}},
		"a producer": {func(s *shop) {
			checkout := s.client("checkout")
			produce(checkout, 0, 5, batch(0, inTransaction, "a"))
			checkout.Call("EndTxn", 3, endTxn, `{}`)
			produce(checkout, 0, 7, batch(0, inTransaction, "b"))
			produce(s.client("plain"), 10, -1, batch(0, "", "c"))
		}, "a", recordlist.Omitted{Open: 1, Refused: 1}},
	} {
		s := &shop{t: t}
		c.traffic(s)
		if l, got := s.list("", keysInCSV(t)); got != "key\n"+c.keys+"\n" || l.Omitted != c.omitted {
			t.Errorf("%s: got %q without %v", name, got, l.Omitted)
		}
	}
}

// ticking is a List whose traffic is live, with a tick after each exchange.
type ticking struct{ *recordlist.List }

func (l ticking) Add(e *traffic.Event) error {
	if err := l.List.Add(e); err != nil {
		return err
	}
	return l.Tick(&traffic.Summary{Info: traffic.Info{Live: true}, Now: time.Now()})
}

func TestLiveRecordWaitsForItsCommit(t *testing.T) {
	s := &shop{t: t}
	checkout := s.client("checkout")
	produce(checkout, 0, 5, batch(0, inTransaction, "a"))
	produce(s.client("plain"), 0, 6, batch(0, "", "b"))
	checkout.Call("EndTxn", 3, endTxn, `{}`)
	var b strings.Builder
	feed.Packets(t, codec, s.Packets, ticking{recordlist.NewList(&b, codec, keysInCSV(t))})
	if got := b.String(); got != "key\nb\na\n" {
		t.Errorf("got %q", got)
	}
}

func TestReleaseBeforeTheCommitIsAGap(t *testing.T) {
	s := &shop{t: t}
	checkout := s.client("checkout")
	produce(checkout, 0, 5, batch(0, inTransaction, "a", "b"))
	checkout.Call("EndTxn", 3, endTxn, `{}`)
	o := keysInCSV(t)
	o.Memory = 1
	if l, got := s.list("", o); got != "key\nb\n" || !strings.Contains(strings.Join(l.Gaps(), ""), "1 record had left the memory") {
		t.Errorf("got %q and the gaps %q", got, l.Gaps())
	}
}

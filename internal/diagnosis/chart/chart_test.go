package chart_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/diagnosis/chart"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

func record(t *testing.T, span time.Duration, statements string) *chart.Data {
	t.Helper()
	report := report.New(codec, "4.4")
	report.KeepChart(span)
	feed.Packets(t, codec, scene.Record(t, codec, statements).Packets, report)
	return report.Chart()
}

// TestSamples checks each sample against the times of the writes, also after the step has doubled and old samples were dropped.
func TestSamples(t *testing.T) {
	for _, span := range []time.Duration{0, time.Minute} {
		h := record(t, span, "repeat 400 every 1s\n shop produce orders/0\n end")
		written := h.Partitions[0].Lines[chart.Written].Offsets
		if length := h.End.Sub(h.Start); len(written) > 257 || length < time.Minute || h.IsCut != (length < 399*time.Second) || h.IsCut != (span > 0) {
			t.Errorf("span %v: %d samples in %v", span, len(written), length)
		}
		for i, got := range written[1 : len(written)-1] {
			left := h.End.Sub(h.Start.Add(time.Duration(i+1) * h.Step)) // each write takes some microseconds more
			if want := 400 - int64(left/time.Second) - 1; got != want && got != want+1 {
				t.Fatalf("span %v: sample %d is %d, want %d", span, i+1, got, want)
			}
		}
	}
}

func TestLinesEndWithTheirEvidence(t *testing.T) {
	h := record(t, 0, `
		shop produce orders/0 n=10
		app join billing assigned=orders/0
		wait 1s
		app fetch orders/0 n=10
		wait 1s
		app commit orders/0=4
		app leave
		app exit
		wait 8s
		shop produce orders/0,1 n=10`)
	var got []string
	for _, p := range h.Partitions {
		text := fmt.Sprint(p.Place, " ", p.Group)
		for _, l := range p.Lines {
			text += fmt.Sprint(" ", slices.Compact(l.Offsets), max(l.Until.Sub(h.Start), 0).Round(time.Second))
		}
		got = append(got, text)
	}
	want := []string{"orders/0 billing [-1 10 20] 10s [-1 10] 2s [-1 4] 2s", "orders/1  [-1 10] 10s [-1] 0s [-1] 0s"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A commit stays known while its consumer fetches, also if its last Fetch is still open.
func TestCommitLastsWithItsConsumer(t *testing.T) {
	h := record(t, 0, "write orders/0 n=9\n app commit orders/0=2\n wait 5s\n app fetch orders/0=2\n app fetch orders/0 lost")
	if until := h.Partitions[0].Lines[chart.Committed].Until; until.Sub(h.Start) < 5*time.Second {
		t.Errorf("the line ends after %v", until.Sub(h.Start))
	}
}

func TestTimeOfClients(t *testing.T) {
	h := record(t, 0, "shop produce orders/0 took=300ms\n shop produce orders/0 took=100ms\n app fetch orders/1 took=500ms")
	app, shop := chart.Sum(h.Clients[0].Steps), chart.Sum(h.Clients[1].Steps)
	got := []time.Duration{app.Delay(), app.Mean(chart.Waited), shop.Mean(chart.InBroker), shop.Longest}
	for i, want := range []time.Duration{0, 500, 200, 300} {
		if got[i].Round(time.Millisecond) != want*time.Millisecond {
			t.Errorf("time %d is %v, want %d ms", i, got[i], want)
		}
	}
}

func TestLimits(t *testing.T) {
	long := strings.Repeat("n", 1025)
	for _, test := range []struct {
		statements          string
		partitions, clients int
	}{
		{"shop produce orders/0-1099", 1000, 1},
		{"shop produce orders/0-999\nshop produce late/0 took=1s", 1000, 1},
		{"shop produce orders/0 " + long + "/0", 1, 1},
		{long + " metadata", 0, 0},
		{"repeat 501\nc{{i}} metadata\nend\nc0 metadata", 0, 500},
	} {
		h := record(t, 0, test.statements)
		if len(h.Partitions) != test.partitions || len(h.Clients) != test.clients || !h.IsFull {
			t.Errorf("%.40s: %d partitions, %d clients; full: %t", test.statements, len(h.Partitions), len(h.Clients), h.IsFull)
		}
		if test.clients == 500 && chart.Sum(h.Clients[0].Steps).Exchanges != 2 {
			t.Error("a known client is left out once the history is full")
		}
	}
}

// TestWhichLinesThereAre compares the group and the reader of each, its last offsets, and the end of the deliveries.
func TestWhichLinesThereAre(t *testing.T) {
	const described = `tool call ConsumerGroupDescribe@0 {} -> {"groups":[{"groupId":"billing","groupState":"Stable","members":` +
		`[{"memberId":"a","clientId":"far","assignment":{"topicPartitions":[{"topicName":"orders","partitions":[0]}]}}]}]}`
	for _, test := range []struct{ statements, want string }{
		{"app join assigned=orders/0", "/ 9 -1 -1 0s"},
		{"app fetch orders/0 n=2", "/app 9 2 -1 0s"},
		{"app fetch orders/0 n=2\nwait 1s\napp+b fetch orders/0 n=2", "/app 9 4 -1 1s"},
		{"app commit orders/0=3 unwritten/0=3", "billing/app 9 -1 3 0s"},
		{"tool committed orders/0=3", "billing/ 9 -1 3 0s"},
		{"app fetch orders/0 n=2\napp commit orders/0", "/app 9 2 -1 0s, billing/app 9 -1 2 0s"},
		{"app fetch orders/0 n=2\napp commit orders/0\napp fetch orders/0 n=2", "billing/app 9 4 2 0s"},
		{"app join assigned=orders/0\napp fetch orders/0\napp fetch orders/0\nwait 5s\napp fetch orders/0", "billing/app 9 9 -1 5s"},
		{described + "\napp commit orders/0=3\nwait 5s\napp fetch other/0 hw=-1", "billing/app 9 -1 3 0s"},
		{"app fetch orders/0 version=13\nwait 1s\napp metadata orders version=12", "/ 9 -1 -1 0s"},
	} {
		h := record(t, 0, "shop produce orders/0 n=2\nshop produce orders/0 n=2\nshop produce orders/0 n=5\n"+test.statements)
		var got []string
		for _, p := range h.Partitions {
			l := &p.Lines
			until := max(l[chart.Delivered].Until.Sub(h.Start), 0).Round(time.Second)
			got = append(got, fmt.Sprint(p.Group, "/", p.Reader, " ", l[chart.Written].Last(), l[chart.Delivered].Last(), l[chart.Committed].Last(), until))
		}
		if strings.Join(got, ", ") != test.want {
			t.Errorf("%s: got %q, want %s", test.statements, got, test.want)
		}
	}
}

func TestPartitionsLeaveWithTheirSamples(t *testing.T) {
	h := record(t, time.Minute, "shop produce old/0\nrepeat 20 every 10s\nshop produce orders/0\nend")
	if len(h.Partitions) != 1 || h.Partitions[0].Topic != "orders" {
		t.Errorf("%d partitions", len(h.Partitions))
	}
	h = record(t, time.Minute, "repeat 20 every 10s\nshop metadata\nend\nshop produce orders/0")
	if len(h.Partitions) != 1 || !h.IsCut {
		t.Errorf("%d partitions after the first samples were dropped: %t", len(h.Partitions), h.IsCut)
	}
}

func TestNetworkHasItsOwnPartOnceItWasMeasured(t *testing.T) {
	for statements, want := range map[string]bool{
		"hidden\napp connect\nend\napp metadata":                                                            false,
		"hidden\napp+b connect\nend\nnetwork trip=10ms\napp@1 metadata\nnetwork acks=false\napp+b metadata": true,
	} {
		if got := record(t, 0, statements).Clients[0].Divided; got != want {
			t.Errorf("%s: %t", statements, got)
		}
	}
}

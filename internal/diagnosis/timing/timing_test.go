package timing_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

var (
	codec  = message.New(catalog.Builtin(), "")
	broker = netip.MustParseAddrPort("10.0.0.9:9092")
)

// TestStates runs the files in testdata; package state describes the format.
func TestStates(t *testing.T) { state.Run(t, codec, "testdata", names) }

// names returns what expressions can use. The short ones are about app and broker 1.
func names(_ *testing.T, s state.State) map[string]any {
	a, b := s.Times, s.Times.Broker(broker)
	return map[string]any{
		"a": a, "b": b,
		"f": state.Last(a.Waiters(), func(f *timing.Waiter) bool { return f.Client.ID == "app" }),
		"p": state.Last(a.Paths(), func(p *timing.Path) bool { return p.Broker == broker }),
		"times": func(class string) *timing.Trend {
			return &b.Times[map[string]timing.Class{"write": timing.Write, "all": timing.ReplicatedWrite, "read": timing.Read, "lookup": timing.Lookup}[class]]
		},
		"transfers": func(p *timing.Path, way int) *timing.Trend { return &p.Ways[way].Transfers },
		"slow":      func(t timing.Trend) int64 { return t.Worst().Count },
	}
}

// observe returns the path after some intervals of the client.
func observe(intervals ...interval) *timing.Path {
	a, conn := timing.New(model.New(codec)), &capture.Conn{Number: 1, Broker: broker}
	for _, v := range intervals {
		a.Observed(&capture.Interval{Conn: conn, From: state.At(v.end - 1), To: state.At(v.end), Sent: [2]capture.Sending{v.Sending}})
	}
	return a.Paths()[0]
}

// interval is what the client has sent in the second before its end.
type interval struct {
	end int
	capture.Sending
}

func TestWorstLoss(t *testing.T) {
	lose := func(end, n int) interval { return interval{end, capture.Sending{Segments: 100, Lost: n}} }
	for _, test := range []struct {
		name      string
		intervals []interval
		want      int64
	}{
		{"near losses add up", []interval{lose(1, 5), lose(60, 2)}, 7},
		{"a lesser one leaves the worst", []interval{lose(1, 5), lose(100, 2)}, 5},
		{"a greater one replaces it", []interval{lose(1, 5), lose(100, 6)}, 6},
		{"so does any after an hour", []interval{lose(1, 5), lose(3700, 2)}, 2},
	} {
		if got := observe(test.intervals...).Loss().Count; got != test.want {
			t.Errorf("%s: %d lost, want %d", test.name, got, test.want)
		}
	}
}

func TestRoundTripIsTheShortest(t *testing.T) {
	trip := func(d time.Duration) interval { return interval{1, capture.Sending{Fastest: d}} }
	if got, ok := observe(trip(-1)).RoundTrip(); ok {
		t.Errorf("without a measurement: %v", got)
	}
	if got, ok := observe(trip(30), trip(20), trip(-1), trip(40)).RoundTrip(); got != 20 || !ok {
		t.Errorf("got %v, %v", got, ok)
	}
}

func TestStallsAreToldApartByTheirBeginning(t *testing.T) {
	stall := func(from, to int) interval {
		return interval{to, capture.Sending{Stall: capture.Stall{Span: capture.Span{From: state.At(from), To: state.At(to)}}}}
	}
	all := observe(stall(1, 2), stall(1, 4), stall(10, 11)).Stalls
	if len(all) != 2 || all[0].Length() != 3*time.Second || all[1].Length() != time.Second {
		t.Errorf("got %+v", all)
	}
}

func TestLargestSegmentSince(t *testing.T) {
	pass := func(end, size int) interval { return interval{end, capture.Sending{Largest: size}} }
	way := &observe(pass(2, 500), pass(4, 1400), pass(6, 100)).Ways[timing.FromClient]
	for since, want := range map[int]int{0: 1400, 4: 100, 6: 0} {
		if got := way.LargestSince(state.At(since)); got != want {
			t.Errorf("since second %d: %d bytes, want %d", since, got, want)
		}
	}
}

func TestSpells(t *testing.T) {
	acks := func(end, n, late int) interval {
		return interval{end, capture.Sending{Acks: n, Late: late, Delay: time.Duration(n) * time.Second, Longest: time.Second}}
	}
	for _, test := range []struct {
		name          string
		intervals     []interval
		samples, slow int64
	}{
		{"fast samples between slow ones belong to it", []interval{acks(1, 4, 4), acks(2, 1, 0), acks(3, 2, 2), acks(4, 1, 0)}, 7, 6},
		{"more fast ones end it", []interval{acks(1, 4, 4), acks(2, 5, 0), acks(3, 2, 2)}, 4, 4},
		{"a minority of slow ones begins none", []interval{acks(1, 9, 4)}, 0, 0},
		{"a minute without a slow one ends it", []interval{acks(1, 4, 4), acks(62, 2, 2)}, 4, 4},
		{"a longer one replaces it", []interval{acks(1, 4, 4), acks(62, 5, 5)}, 5, 5},
		{"so does any after an hour", []interval{acks(1, 4, 4), acks(3700, 2, 2)}, 2, 2},
	} {
		got := observe(test.intervals...).Ways[timing.FromClient].Acks.Worst()
		if got.N != test.samples || got.Count != test.slow {
			t.Errorf("%s: %d of %d are slow, want %d of %d", test.name, got.Count, got.N, test.slow, test.samples)
		}
	}
}

func TestOverlap(t *testing.T) {
	period := func(from, to int) model.Period { return model.Period{From: state.At(from), To: state.At(to)} }
	for other, want := range map[model.Period]bool{period(0, 2): false, period(0, 3): true, period(5, 9): true, period(6, 9): false} {
		if got := timing.Overlap(period(3, 5), other); got != want {
			t.Errorf("%v: got %v", other, got)
		}
	}
}

func TestConnectionOutlivesItsEvictedParties(t *testing.T) {
	c := model.New(codec)
	a := timing.New(c)
	feed.Packets(t, codec, scene.Record(t, codec, "app metadata\napp metadata").Packets, traffic.Func{Need: traffic.Bodies | traffic.Messages, Do: func(e *traffic.Event) {
		a.Add(e, timing.SenderOf(e, c.Add(e)))
		for i := 0; e.Number == 1 && i < 20_000; i++ {
			a.Observed(&capture.Interval{Conn: &capture.Conn{Number: 100 + i, Broker: netip.AddrPortFrom(netip.IPv6Loopback(), uint16(i))}})
		}
	}})
	if b := a.Broker(broker); b == nil || b.Times[timing.Lookup].All.N != 1 || a.Evicted() == nil {
		t.Errorf("the broker has %+v after the eviction of %v", b, a.Evicted())
	}
}

func TestConnectionsWaitSideBySide(t *testing.T) {
	wait := func(end int) interval {
		return interval{end, capture.Sending{Segments: 1, Lost: 1, Recovery: time.Second, Blocked: time.Second}}
	}
	p := observe(wait(1), wait(1), wait(1), wait(5))
	if blocked := p.Ways[timing.FromClient].Blocked.All.Total; blocked != 2*time.Second || p.Loss().Held != blocked {
		t.Errorf("blocked for %v and held up for %v, want 2s", blocked, p.Loss().Held)
	}
}

func TestPathsInUseStayWhenThereAreTooMany(t *testing.T) {
	c := model.New(codec)
	a := timing.New(c)
	round := func(second, from, to int) {
		c.Advance(state.At(second))
		for i := from; i < to; i++ {
			host := netip.AddrFrom4([4]byte{10, 1, byte(i >> 8), byte(i)})
			a.Observed(&capture.Interval{Conn: &capture.Conn{Number: i, Client: netip.AddrPortFrom(host, 1), Broker: broker}})
		}
	}
	for second := 0; second <= 120; second += 40 {
		round(second, 0, 10_005)
	}
	if n := a.Evicted()["accounts of time"]; n != 5 {
		t.Errorf("%d were dropped, want the 5 that do not fit", n)
	}
	round(200, 10_000, 10_001)
	if all := a.Paths(); all[len(all)-1].Host.String() != "10.1.39.16" {
		t.Errorf("an idle path has not made room: the last one is from %v", all[len(all)-1].Host)
	}
}

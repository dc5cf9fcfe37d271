package traffic_test

import (
	"testing"
	"time"

	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/source/packet"
	"github.com/kscope/kscope/internal/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
)

// TestTransportOnDemand checks that TCP is analyzed for a filter or a sink that needs it, and not otherwise.
func TestTransportOnDemand(t *testing.T) {
	const trip, exchanges = 200 * time.Millisecond, 20
	r := &synth.Recorder{Path: &synth.Path{RoundTrip: trip}}
	app := r.App(t, codec, "app", "10.0.0.5:40000", "10.0.0.9:9092")
	for range exchanges {
		app.Call("Heartbeat", 4, `{"groupId":"billing"}`, `{}`)
	}
	for _, c := range []struct {
		filter string
		need   traffic.Need
		want   int
	}{
		{`api == "Heartbeat"`, traffic.Bodies, 0},
		{`api == "Heartbeat"`, traffic.Transport, exchanges},
		{"networkMs > 100ms && brokerMs < 1ms", traffic.Bodies, exchanges},
	} {
		for processors := 1; processors <= 2; processors++ {
			filter, err := row.NewFilter(codec, c.filter)
			if err != nil {
				t.Fatal(err)
			}
			got := 0
			sink := traffic.Func{Need: c.need, Do: func(e *traffic.Event) {
				if e.RoundTrip.Round(time.Millisecond) == trip {
					got++
				}
			}}
			from := packet.Stream{Name: "trace.pcap", Source: synth.Source(r.Packets)}
			if _, err := traffic.Run(t.Context(), from, traffic.Options{Codec: codec, Filter: filter, Processors: processors}, sink); err != nil {
				t.Fatal(err)
			}
			if got != c.want {
				t.Errorf("%s, need %d, %d processors: %d exchanges have the round trip", c.filter, c.need, processors, got)
			}
		}
	}
}

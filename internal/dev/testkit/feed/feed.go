package feed

import (
	"testing"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/packet"
	"github.com/kscope/kscope/message"
)

// Packets passes packets to sinks, and closes them. An error ends the test.
func Packets(t testing.TB, c *message.Codec, packets []pcap.Packet, to ...traffic.Sink) *traffic.Summary {
	t.Helper()
	s, err := traffic.Run(t.Context(), packet.Stream{Name: "trace.pcap", Source: synth.Source(packets)}, traffic.Options{Codec: c}, to...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

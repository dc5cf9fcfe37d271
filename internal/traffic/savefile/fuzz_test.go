package savefile_test

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/marked"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/packet"
)

// Bits of the first byte of a step in the input of FuzzRedact.
const (
	fromBroker = 1 << iota
	lost
	truncated
)

// steps returns the packets for an input. Each step has flags, a length and the bytes to send.
func steps(input []byte) *synth.Recorder {
	r := &synth.Recorder{}
	c := r.Dial("10.0.0.5:50001", "10.0.0.9:9092")
	for len(input) >= 3 {
		flags, n, before := input[0], min(int(binary.BigEndian.Uint16(input[1:])), len(input)-3), len(r.Packets)
		c.Send(int(flags&fromBroker), input[3:3+n])
		switch input = input[3+n:]; {
		case flags&lost != 0:
			r.Packets = r.Packets[:before]
		case flags&truncated != 0:
			r.Packets = append(r.Packets[:before], synth.Snap(r.Packets[before:], 54+int(flags))...)
		}
	}
	c.Close()
	return r
}

// FuzzRedact passes any connection through the assembler and the redactor. The result keeps its
// sizes, and can be written and read.
func FuzzRedact(f *testing.F) {
	for _, s := range marked.Sessions(f, codec) {
		var input []byte
		for i, frame := range s {
			input = append(binary.BigEndian.AppendUint16(append(input, byte(i%2)), uint16(len(frame))), frame...)
		}
		f.Add(input)
	}
	redactor := exchange.NewRedactor(codec)
	redactor.Records = true
	f.Fuzz(func(t *testing.T, input []byte) {
		var file bytes.Buffer
		w, _ := capture.NewWriter(&file, "")
		feed.Packets(t, codec, steps(input).Packets, traffic.Func{Need: traffic.Bodies | traffic.Messages | traffic.Records, Do: func(e *traffic.Event) {
			x, before := *e.Exchange, e.Exchange.Clone()
			x.Exchange = *redactor.Redact(&x.Exchange)
			if !bytes.Equal(before.Request.Frame, e.Exchange.Request.Frame) || !bytes.Equal(before.Response.Frame, e.Exchange.Response.Frame) {
				t.Error("the original has changed")
			}
			if len(x.Request.Frame) != len(before.Request.Frame) || len(x.Response.Frame) != len(before.Response.Frame) {
				t.Error("the sizes differ")
			}
			if err := w.Write(&x); err != nil {
				t.Error(err)
			}
		}})
		r, err := pcap.NewReader(&file)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := traffic.Run(t.Context(), packet.Stream{Source: r}, traffic.Options{Codec: codec}); err != nil {
			t.Error(err)
		}
	})
}

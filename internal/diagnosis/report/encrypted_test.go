package report_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/message"
)

// TestEncrypted has busy connections without their handshakes, and a small one whose last request gets no response.
func TestEncrypted(t *testing.T) {
	r, codec := &synth.Recorder{Path: &synth.Path{}}, message.New(catalog.Builtin(), "")
	record := append([]byte{23, 3, 3, 0, 95}, make([]byte, 95)...)
	talk := func(port, turns int) *synth.Conn {
		before := len(r.Packets)
		c := r.Dial(fmt.Sprint("10.0.0.5:", port), "10.0.0.9:9093")
		r.Packets = r.Packets[:before]
		for range turns {
			r.Now = r.Now.Add(2 * time.Second)
			c.Send(synth.Client, record)
			c.Send(synth.Broker, record)
		}
		return c
	}
	for i := range 20 {
		talk(50000+i, 3).Close()
	}
	hung := talk(51000, 1)
	hung.Send(synth.Client, record)
	r.Now = r.Now.Add(30 * time.Second)
	hung.Close()

	diagnosis := report.New(codec, codec.Catalog.Latest())
	feed.Packets(t, codec, r.Packets, diagnosis)
	e := diagnosis.Encrypted()
	if e == nil || !strings.Contains(e.Title, "21 connections") || len(e.Table.Rows) != 15 {
		t.Fatalf("got %+v", e)
	}
	for i, want := range map[int]string{0: "300 B|300 B|3|2.0 s|client", 10: "200 B|100 B|1|30 s|broker"} {
		if got := strings.Join(e.Table.Rows[i][2:], "|"); got != want {
			t.Errorf("row %d: got %s, want %s", i, got, want)
		}
	}
}

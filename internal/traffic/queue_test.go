package traffic_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/source/packet"
	"github.com/kscope/kscope/internal/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
)

// readLate returns what a sink sees that reads each event as late as Event.More allows, and the most that it has kept.
func readLate(t *testing.T, r *synth.Recorder, o traffic.Options, others ...traffic.Sink) (lines []string, most int) {
	var kept []*traffic.Event
	sink := traffic.Func{Need: traffic.Bodies | traffic.Messages, Do: func(e *traffic.Event) {
		kept = append(kept, e)
		most = max(most, len(kept))
		if e.More {
			return
		}
		for _, e := range kept {
			lines = append(lines, fmt.Sprintln(e.Number, e.Exchange.Number, e.Topic, e.Partition, e.AllParts(), string(e.AppendSummary(nil)),
				e.Body(false).Get("GenerationId").Int()))
		}
		kept = nil
	}}
	o.Codec = codec
	if _, err := traffic.Run(t.Context(), packet.Stream{Source: synth.Source(r.Packets)}, o, append(others, sink)...); err != nil || kept != nil {
		t.Fatalf("error %v, and %d events wait for more", err, len(kept))
	}
	return lines, most
}

func beat(a *synth.App, times int) {
	for i := range times {
		a.Call("Heartbeat", 4, fmt.Sprintf(`{"groupId":"group-%d","generationId":%[1]d}`, i), `{}`)
	}
}

func TestQueuedEventsAreThoseOfOneProcessor(t *testing.T) {
	const (
		known, unknown = `"AAAAAAAAAAAAAAAAAAAABQ"`, `"AAAAAAAAAAAAAAAAAAAABg"`
		fetch          = `{"sessionId":1,"sessionEpoch":%d,"topics":[{"topicId":` + known + `,"partitions":[%s]}]}`
		response       = `{"sessionId":1,"responses":[{"topicId":` + unknown + `,"partitions":[{"errorCode":1}]}]}`
	)
	r := &synth.Recorder{}
	a := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	a.Call("Metadata", 12, `{}`, `{"topics":[{"name":"early","topicId":`+known+`}]}`)
	beat(a, 30)
	for epoch := range 3 {
		a.Call("Fetch", 13, fmt.Sprintf(fetch, epoch, fmt.Sprintf(`{"partition":%d}`, epoch)), response)
	}
	a.Call("Metadata", 12, `{}`, `{"topics":[{"name":"late","topicId":`+unknown+`}]}`)
	beat(a, 5)
	a.Call("Heartbeat", 4, `{"groupId":"`+strings.Repeat("g", 20_000)+`"}`, `{}`)
	beat(a, 5)
	for _, o := range []traffic.Options{{}, {Conn: 1}} {
		o.Processors = 1
		want, _ := readLate(t, r, o)
		o.Processors = 2
		got, most := readLate(t, r, o)
		if !slices.Equal(got, want) || len(got) != 46 {
			t.Errorf("%d events:\n%.200s\nwant\n%.200s", len(got), got, want)
		}
		if isSelected := o.Conn != 0; most > 1 == isSelected {
			t.Errorf("connection %d: %d events were valid at once", o.Conn, most)
		}
	}
}

func TestManyPartitionsEndTheQueue(t *testing.T) {
	r := &synth.Recorder{}
	a := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	beat(a, 2)
	a.Call("OffsetFetch", 7, `{"groupId":"g","topics":[{"name":"t","partitionIndexes":[`+strings.Repeat("1,", 2000)+`1]}]}`, `{}`)
	beat(a, 10)
	if lines, most := readLate(t, r, traffic.Options{Processors: 2}); len(lines) != 13 || most != 2 {
		t.Errorf("%d events, of which %d were valid at once", len(lines), most)
	}
}

func TestNoSinkLagsBehindAnother(t *testing.T) {
	r := &synth.Recorder{}
	beat(r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092"), 10)
	if lines, most := readLate(t, r, traffic.Options{Processors: 2}, &probe{}); len(lines) != 10 || most != 1 {
		t.Errorf("%d events, of which %d were valid at once", len(lines), most)
	}
}

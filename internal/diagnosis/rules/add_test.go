package rules_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/rules"
	"github.com/kscope/kscope/internal/source/packet"
	"github.com/kscope/kscope/internal/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
)

// count passes five heartbeats, a Fetch of a follower and a further heartbeat of one client to a counter.
func count(t *testing.T, processors int, counter func(number int, isOfNode bool)) error {
	r, report := &synth.Recorder{}, rules.New(codec, "4.4")
	a := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	for range 5 {
		a.Call("Heartbeat", 4, `{"groupId":"mail"}`, `{}`)
	}
	a.Call("Fetch", 12, `{"replicaId":2}`, `{}`)
	a.Call("Heartbeat", 4, `{"groupId":"mail"}`, `{}`)
	report.AddCounter(counter)
	_, err := traffic.Run(t.Context(), packet.Stream{Source: synth.Source(r.Packets)}, traffic.Options{Codec: codec, Processors: processors}, report)
	return err
}

func TestCountersDoNotSeeAhead(t *testing.T) {
	for _, processors := range []int{1, 2} {
		var ofNodes []int
		err := count(t, processors, func(number int, isOfNode bool) {
			if isOfNode {
				ofNodes = append(ofNodes, number)
			}
		})
		if err != nil || !slices.Equal(ofNodes, []int{6, 7}) {
			t.Errorf("%d processors: the exchanges of nodes are %v, error %v", processors, ofNodes, err)
		}
	}
}

func TestPanicInCounterNamesItsExchange(t *testing.T) {
	for _, processors := range []int{1, 2} {
		err := count(t, processors, func(number int, _ bool) {
			if number == 3 {
				panic("defect")
			}
		})
		if err == nil || !strings.HasPrefix(err.Error(), "exchange 3: internal error: defect") {
			t.Errorf("%d processors: error %v", processors, err)
		}
	}
}

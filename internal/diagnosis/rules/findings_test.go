package rules_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

// findingsOf returns the findings in recorded traffic.
func findingsOf(t *testing.T, r *synth.Recorder) []finding.Row {
	found := newReport()
	feed.Packets(t, codec, r.Packets, found)
	return found.Incidents().Rows()
}

// scene is the traffic of one client.
type scene struct {
	*synth.App
	r *synth.Recorder
	t *testing.T
}

const (
	clientAddr = "10.0.0.5:50001"
	brokerAddr = "10.0.0.9:9092"
)

func (s *scene) wait(d time.Duration) { s.r.Now = s.r.Now.Add(d) }

func (s *scene) heartbeats(n, error int, pause time.Duration) {
	s.t.Helper()
	for range n {
		s.Call("Heartbeat", 4, `{"groupId":"billing"}`, fmt.Sprintf(`{"errorCode":%d}`, error))
		s.wait(pause)
	}
}

const idempotent = `"producerId":7,"producerEpoch":0,"baseSequence":%d,`

// incidentsOf returns the incidents of some rows.
func incidentsOf(all []finding.Row) finding.Incidents {
	return slices.Compact(lists.Map(all, func(f finding.Row) *finding.Incident { return f.Of }))
}

// effectsIn returns the findings of an incident that are not on the way from its lead to its root.
func effectsIn(in *finding.Incident) []*finding.Finding {
	return lists.Where(slices.Collect(in.All()), func(f *finding.Finding) bool { return f != in.Lead() && !slices.Contains(in.Causes(), f) })
}

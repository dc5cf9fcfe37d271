package incident

import (
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/dev/testkit/variant"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

type variants = variant.Changes

func vary[R any](t *testing.T, reset func(), result func() R, unchanged string, all variants) {
	t.Helper()
	variant.Check(t, reset, result, unchanged, all)
}

// passAfter returns the input of the rules after some statements of package scene.
func passAfter(t *testing.T, statements ...string) *check.Pass {
	t.Helper()
	c := model.New(codec)
	q := &check.Pass{Cluster: c, Book: guarantees.New(codec, c), Times: timing.New(c), Codec: codec, Router: model.NewRouter()}
	r := synth.Recorder{Packets: state.Play(t, codec, strings.Join(statements, "\n"))}
	q.Summary = feed.Packets(t, codec, r.Packets, traffic.Func{
		Need: traffic.Bodies | traffic.Messages, Do: func(e *traffic.Event) { q.Book.Add(e, c.Add(e)) },
	})
	return q
}

// crowd is the traffic of twelve consumers that work.
const crowd = `repeat 12 as k
	write t{{k}}/0
	c{{k}} fetch t{{k}}/0
end`

// warning returns a finding of a rule that lasts from one second of the traffic to another.
func warning(rule string, from, to int) *item {
	return &item{
		Draft:   check.Draft{Rule: &check.Rule{Name: rule}, First: state.At(from), Last: state.At(to)},
		Outcome: check.Outcome{Severity: finding.Warning, Kind: finding.Problem},
	}
}

// outage returns a finding about a fault of broker 2 that lasts from the start of the traffic.
func outageBy(rule string) *item {
	f := warning(rule, 0, 0)
	f.Outage = &check.Disturbance{Outage: model.Period{From: f.First}.Outage(), Node: &model.Node{ID: 2, Addrs: []string{"10.0.0.10:9092"}}}
	return f
}

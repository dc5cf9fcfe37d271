package survey_test

import (
	"context"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/traffic"
)

// clock is a Report for which each round takes a second.
type clock struct {
	*report.Report
	round func() int
	now   time.Time
}

func (c *clock) next() time.Time {
	c.now = c.now.Add(time.Microsecond)
	return c.now.Add(time.Duration(c.round()) * time.Second)
}

func (c *clock) Add(e *traffic.Event) error {
	at := c.next()
	e.At, e.Exchange.Request.Last, e.Exchange.Response.Last = at, at, at
	return c.Report.Add(e)
}

func (c *clock) Round(r *traffic.Round, s *traffic.Summary) error {
	r.Ended = c.next()
	r.Began = r.Ended.Add(-time.Second / 2)
	return c.Report.Round(r, s)
}

// Tick hides the real time, which is an hour earlier and would lengthen the observation.
func (c *clock) Tick(s *traffic.Summary) error {
	own := *s
	own.Now = time.Time{}
	return c.Report.Tick(&own)
}

// TestTrends covers the problems that show over time. Producers write 100 records a second to orders/0.
func TestTrends(t *testing.T) {
	testsize.Computes(t)
	every := func(seconds int) func(*group, int, int64) {
		return func(g *group, round int, end int64) {
			if round%seconds == 2%seconds {
				g.offsets[0] = end - 5
			}
		}
	}
	for name, test := range testsize.SampleMap(map[string]struct {
		seconds int
		before  func(*group)
		step    func(g *group, round int, end int64)
		want    []string
	}{
		"healthy":                 {seconds: 20, step: every(5)},
		"healthy, briefly":        {seconds: 6, step: every(5)},
		"healthy, between rounds": {seconds: 11, step: every(5)},
		"catches up":              {seconds: 20, before: func(g *group) { g.offsets[0] = 0 }, step: func(g *group, _ int, end int64) { g.offsets[0] = min(g.offsets[0]+104, end) }},
		"streams":                 {seconds: 20, before: func(g *group) { g.kind = "streams" }, want: []string{"notice stalled: …Kafka Streams commits every 30 s…"}},
		"may commit rarely":       {seconds: 20, want: []string{"notice stalled: …once a minute…"}},
		"stuck": {seconds: 80, before: func(g *group) { g.offsets[0] = 95 }, step: func(g *group, _ int, _ int64) { g.offsets[0] = 100 }, want: []string{
			`warning stalled: Group "billing" makes no progress at orders/0, offset 100 (lag 8,000). …assigned to "billing-0"…`,
		}},
		"slow": {seconds: 20, step: func(g *group, _ int, _ int64) { g.offsets[0] += 20 }, want: []string{
			`warning uneven-partitions: Partition orders/0 gets 100…`,
			`effect lag-growing: Group "billing" falls behind on orders/0 (lag 1,600). …to 1,600 records in …20 records/s of orders, and 100/s arrive…`,
		}},
		"slow, briefly": {seconds: 12, step: func(g *group, _ int, _ int64) { g.offsets[0] += 20 }, want: []string{"warning uneven-partitions: …", "effect lag-growing: …"}},
		"starts late": {seconds: 20, before: func(g *group) { g.state, g.members = "Empty", nil }, step: func(g *group, round int, _ int64) {
			if round == 18 {
				g.state, g.members = "Stable", [][]any{{0, 1}}
			}
		}, want: []string{"notice stalled: …"}},
		"commits without members": {seconds: 20, before: func(g *group) { g.state, g.members = "Empty", nil }, step: every(5)},
		"idle member": {seconds: 3, before: func(g *group) { g.members = append(g.members, []any{}) }, step: every(1), want: []string{
			`notice idle-members: Consumer "billing-2" of group "billing" got no partition. The group has 3 members for the 2 partitions of "orders"…`,
		}},
		"rebalance": {seconds: 20, before: func(g *group) { g.state = "PreparingRebalance" }, want: []string{
			`warning long-rebalance: Group "billing" has been rebalancing for …PreparingRebalance…`, "effect stalled: …",
		}},
		"no commits": {seconds: 20, before: func(g *group) { g.offsets = nil }, want: []string{"notice no-commits: …orders/0 and orders/1. …counts from the start of the log…"}},
	}, 3) {
		t.Run(name, func(t *testing.T) {
			c, round := newCluster(t, ""), 0
			g, p, s := c.groups["billing"], c.topics["orders"][0], c.source()
			if test.before != nil {
				c.change(func() { test.before(g) })
			}
			s.Pause = func(context.Context) bool {
				if round == test.seconds {
					return false
				}
				round++
				c.change(func() {
					p.end += 100
					if test.step != nil {
						test.step(g, round, p.end)
					}
				})
				return true
			}
			report := &clock{Report: report.New(codec, "4.4"), round: func() int { return round }, now: time.Now().Add(time.Hour)}
			if _, err := traffic.Run(t.Context(), s, traffic.Options{Codec: codec}, report); err != nil {
				t.Fatal(err)
			}
			expect(t, summary(report.Report), test.want...)
		})
	}
}

package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// extent returns the part of the extent that the rule has stated.
func (f *item) extent() finding.Extent {
	topics := lists.Distinct(lists.Map(f.Places, func(p model.Place) string { return p.Topic }))
	e := finding.Extent{Topics: topics, Partitions: len(f.Places), Delay: inSeconds(f.Silence)}
	if f.Failure != nil {
		e.Error = f.Failure.Error
	}
	others := lists.Where(f.Others, func(c *model.Client) bool { return c != nil })
	e.Clients = lists.Map(others, func(c *model.Client) finding.Subject { return finding.Subject{Client: c.Name(), Host: c.Host} })
	return e
}

func inSeconds(d time.Duration) float64 { return float64(d.Milliseconds()) / 1e3 }

// Measure completes the extents of findings, and copies the figures of their flows from the judge.
func Measure(q *check.Pass, all finding.Incidents) {
	for f := range all.Findings() {
		if f.Count > 0 && f.Kind != finding.Advice && !q.Start.IsZero() {
			f.Extent.Period = inSeconds(q.Now.Sub(q.Start))
		}
		if f.Kind < finding.Harm {
			continue
		}
		if hasOwnPeak(f) {
			f.Flow.Peaks = f.Story.Peaks()
		}
		for _, s := range flowsOf(q, f) {
			f.Extent.Backlog = withFlow(f.Extent.Backlog, s)
			if p, ok := peakOf(f, s); ok {
				f.Flow.Peaks = append(f.Flow.Peaks, finding.FlowPeak{Group: s.Group.Name, Topic: s.Topic, Peak: finding.Peak(p)})
			}
		}
	}
}

// flowsOf returns the states of the group of a finding in its topics.
func flowsOf(q *check.Pass, f *finding.Finding) []*signs.Standing {
	g := q.Group(f.Subject.Group)
	topics := f.Topics()
	if g == nil {
		return nil
	}
	return lists.Where(signs.StandingsOf(q, g), func(s *signs.Standing) bool { return len(topics) == 0 || slices.Contains(topics, s.Topic) })
}

// peakOf returns the peak of a flow in the time of a finding, if the judge has a peak for that time.
func peakOf(f *finding.Finding, s *signs.Standing) (p consumerlag.Peak, ok bool) {
	if f.Kind == finding.Damage || hasOwnPeak(f) {
		return p, false
	}
	return s.Peak, f.Flow.IsState || !f.IsOver
}

// withFlow adds the present of a flow to a backlog, which may be nil. Baselines have only the partitions with an offset.
func withFlow(b *finding.Backlog, s *signs.Standing) *finding.Backlog {
	for _, u := range s.Cursors {
		if lag, ok := u.Lag(); ok && !u.FromStart {
			b = cmp.Or(b, &finding.Backlog{Members: len(s.Group.Members())})
			b.Lag = b.Lag + lag
			b.Committed = b.Committed + u.Committed.V
			b.Wait = max(b.Wait, inSeconds(s.Wait))
			b.AtLeast = b.AtLeast || s.AtLeast
		}
	}
	return b
}

// hasOwnPeak reports whether the episodes of a finding have its peak. Those of a backlog that goes on lack the time since the last commit.
func hasOwnPeak(f *finding.Finding) bool {
	return f.Story.Is(episode.Stop) || f.Story.Is(episode.Backlog) && f.Story.HasEnded()
}

package incident

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/lists"
)

// extent returns the part of the extent that the rule has stated.
func (f *item) extent() finding.Extent {
	topics := lists.Each(f.Places, func(p model.Place) string { return p.Topic })
	slices.Sort(topics)
	e := finding.Extent{Topics: slices.Compact(topics), Partitions: len(f.Places), Delay: inSeconds(f.Silence)}
	if f.Failure != nil {
		e.Error = f.Failure.Error
	}
	for _, c := range f.Others {
		if c != nil {
			e.Clients = append(e.Clients, finding.Subject{Client: c.Name(), Host: c.Host})
		}
	}
	return e
}

func inSeconds(d time.Duration) float64 { return float64(d.Milliseconds()) / 1e3 }

// Measure completes the extents of findings from the model.
func Measure(q *check.Pass, all []finding.Finding) {
	cursors := map[string][]*model.Cursor{}
	for _, u := range q.Cursors() {
		if u.Group != nil {
			cursors[u.Group.Name] = append(cursors[u.Group.Name], u)
		}
	}
	for i := range all {
		f := &all[i]
		if f.Count > 0 && f.Kind != finding.Advice && !q.Start.IsZero() {
			f.Extent.Period = inSeconds(q.Now.Sub(q.Start))
		}
		if f.Kind >= finding.Harm {
			f.Extent.Backlog = backlogIn(q, f.Topics(), cursors[f.Subject.Group])
		}
	}
}

// backlogIn returns the sum of the cursors of a group in some topics, or nil if no lag is known.
func backlogIn(q *check.Pass, topics []string, cursors []*model.Cursor) (b *finding.Backlog) {
	for _, u := range cursors {
		lag, ok := u.Lag()
		if !ok || len(topics) > 0 && !slices.Contains(topics, u.Partition.Topic) {
			continue
		}
		if b == nil {
			b = &finding.Backlog{Members: len(u.Group.Members())}
		}
		b.Lag += lag
		b.Committed += u.Committed.V
		wait := signs.WaitOf(q, u)
		if s := signs.StandingOf(q, u); s != nil {
			wait.Duration, wait.AtLeast = s.Wait, s.AtLeast
		}
		b.Wait, b.AtLeast = max(b.Wait, inSeconds(wait.Duration)), b.AtLeast || wait.AtLeast
	}
	return b
}

package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

func placeOf(p *model.Partition) model.Place { return p.Place }

// partitions returns the partitions for which a condition holds, in their order. There are none if
// the traffic has several clusters.
func (q *inquiry) partitions(holds func(*model.Partition) bool) []*model.Partition {
	if len(q.IDs) > 1 {
		return nil
	}
	all := where(q.Partitions(), func(p *model.Partition) bool { return q.report.covers(p.Topic) && holds(p) })
	slices.SortFunc(all, func(a, b *model.Partition) int { return comparePlaces(a.Place, b.Place) })
	return all
}

// about sets the subject to a partition, or to the topic of several.
func (f *entry) about(all []model.Place) *entry {
	if len(all) == 1 {
		return f.at(all[0])
	}
	if len(all) > 0 && !slices.ContainsFunc(all, func(p model.Place) bool { return p.Topic != all[0].Topic }) {
		f.Subject.Topic = all[0].Topic
	}
	return f
}

// during returns the evidence of a period of some partitions.
func during(all []*model.Partition, of func(*model.Partition) (model.Period, model.Seen)) *model.Evidence {
	v := &model.Evidence{}
	for _, p := range all {
		period, last := of(p)
		v.Add(model.Seen{At: period.From}, 0)
		if v.Add(model.Seen{At: period.Until(last.At)}, 0); period.To.IsZero() && len(v.Exchanges) == 0 {
			v.Add(last, 1)
		}
	}
	return v
}

// hasAll reports whether the cluster has all brokers with these ids.
func (q *inquiry) hasAll(ids []int32) bool {
	return !slices.ContainsFunc(ids, func(id int32) bool { return q.Node(id) == nil || !q.Node(id).Present() })
}

// isShrunk reports whether replicas of a partition are still missing. Clients may not ask for
// metadata again after a broker has returned.
func (q *inquiry) isShrunk(p *model.Partition) bool {
	since := p.InSync.At.Add(-5 * time.Second) // it needs some time to catch up
	return p.Shrunk.To.IsZero() && slices.ContainsFunc(p.Dropped, func(id int32) bool {
		n := q.Node(id)
		return n == nil || !slices.ContainsFunc(n.Silences, func(s model.Period) bool { return s.To.After(since) && q.Now.Sub(n.Fetched.At) < 2*time.Second }) &&
			!slices.ContainsFunc(n.Absences, func(a *model.Absence) bool { return a.To.After(since) && n.Present() })
	})
}

// moves returns the changes of leaders from the same broker at about the same time together.
func moves(c *model.Cluster) [][]model.LeaderChange {
	type wave struct {
		from  int32
		began time.Time
	}
	began := map[int32]time.Time{}
	return groupBy(where(c.LeaderChanges, func(x model.LeaderChange) bool { return x.To != model.NoLeader && x.From != model.NoLeader }), func(x model.LeaderChange) wave {
		if x.At.Sub(began[x.From]) > 10*time.Second {
			began[x.From] = x.At
		}
		return wave{x.From, began[x.From]}
	})
}

func moveText(same []model.LeaderChange) string {
	to := each(same, func(x model.LeaderChange) int32 { return x.To })
	slices.Sort(to)
	return fmt.Sprintf("the leader of %s moved from broker %d to broker %s",
		places(each(same, func(x model.LeaderChange) model.Place { return x.Place })), same[0].From, ids(slices.Compact(to)))
}

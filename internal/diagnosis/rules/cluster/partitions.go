package cluster

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

func placeOf(p *model.Partition) model.Place { return p.Place }

// during returns the evidence of a period of some partitions.
func during(all []*model.Partition, of func(*model.Partition) (model.Period, model.Seen)) *model.Evidence {
	v := &model.Evidence{}
	for _, p := range all {
		period, last := of(p)
		v.Add(model.Seen{At: period.From}, 0)
		v.Add(model.Seen{At: period.Until(last.At)}, 0)
		if period.To.IsZero() && len(v.Exchanges) == 0 {
			v.Add(last, 1)
		}
	}
	return v
}

// hasAll reports whether the cluster has all brokers with these ids.
func hasAll(q *check.Pass, ids []int32) bool {
	return !slices.ContainsFunc(ids, func(id int32) bool { return q.Node(id) == nil || !q.Node(id).Present() })
}

// failedPartition returns the first partition of a failure, of which nothing may be known.
func failedPartition(q *check.Pass, x *model.Failure) *model.Partition {
	if len(x.Partitions) == 0 {
		return &model.Partition{}
	}
	return cmp.Or(q.Partition(signs.FailedPlaces(x)[0]), &model.Partition{})
}

// leaderlessFor is how long a partition may lack a leader when it is created, or while its leader changes.
const leaderlessFor = 3 * time.Second

func lacksLeader(q *check.Pass, p *model.Partition) bool {
	switch period := p.Leaderless; {
	case period.From.IsZero():
		return false // it has always had one
	case period.Length(p.Leader.At) >= leaderlessFor:
		return true
	case !period.To.IsZero():
		return false // the next one was elected in time
	}
	return len(p.Dropped) > 0 || !hasAll(q, p.Replicas.V) // otherwise it is new
}

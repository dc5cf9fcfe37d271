package inventory

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

func topicsOf(m *model.Cluster, s *traffic.Survey, began time.Time) []*Topic {
	listed := lists.Where(m.Partitions(), func(p *model.Partition) bool { return p.Leader.Known() && s.Covers(p.Topic) })
	slices.SortFunc(listed, func(a, b *model.Partition) int {
		return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Index, b.Index))
	})
	all := []*Topic{}
	for _, same := range lists.GroupBy(listed, func(p *model.Partition) string { return p.Topic }) {
		t := &Topic{Name: same[0].Topic, Replicas: len(same[0].Replicas.V), Readers: []Reader{}, asked: same[0].End.At}
		t.Internal = strings.HasPrefix(t.Name, "__")
		if known := m.Topic(t.Name); known != nil {
			t.Settings = settingsOf(known.Settings)
		}
		t.Partitions = make([]Partition, 0, len(same))
		for _, p := range same {
			t.Partitions, t.Replicas = append(t.Partitions, partitionOf(m, p, began)), min(t.Replicas, len(p.Replicas.V))
		}
		t.Records = Sum(t.Partitions, func(p Partition) *int64 { return p.Records })
		t.Bytes = Sum(t.Partitions, func(p Partition) *int64 { return p.Bytes })
		all = append(all, t)
	}
	return all
}

func partitionOf(m *model.Cluster, of *model.Partition, began time.Time) Partition {
	current := func(offset model.Value[int64]) *int64 {
		if !offset.Known() || offset.At.Before(began) {
			return nil
		}
		return new(offset.V)
	}
	p := Partition{
		Index: of.Index, Replicas: slices.Clone(of.Replicas.V), InSync: append([]int32{}, of.InSync.V...), Behind: behind(of),
		Start: current(of.Start), End: current(of.End),
	}
	if of.Leader.V != model.NoLeader {
		p.Leader = new(of.Leader.V)
	}
	if p.Start != nil && p.End != nil {
		p.Records = new(max(*p.End-*p.Start, 0))
	}
	if size, ok := m.SizeOf(of); ok {
		p.Bytes = &size
	}
	return p
}

// behind returns the replicas that should be in sync, and are not.
func behind(p *model.Partition) []int32 {
	return lists.Where(p.Replicas.V, func(id int32) bool {
		return !slices.Contains(p.InSync.V, id) && !slices.Contains(p.Observers(), id)
	})
}

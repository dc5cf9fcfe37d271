package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

// Visited implements traffic.VisitSink.
func (r *Report) Visited(v traffic.Visit) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.result = nil
	r.cluster.Visited(v)
}

// covers reports whether a topic is among those that the source has selected.
func (r *Report) covers(topic string) bool { return r.summary.Topics == nil || r.summary.Topics[topic] }

// coveredGroups returns the groups that read such a topic.
func (r *Report) coveredGroups() []*model.Group {
	if r.summary.Topics == nil {
		return r.cluster.Groups()
	}
	reading := map[*model.Group]bool{}
	for _, u := range r.cluster.Cursors() {
		reading[u.Group] = reading[u.Group] || r.covers(u.Partition.Topic)
	}
	return where(r.cluster.Groups(), func(g *model.Group) bool { return reading[g] || slices.Contains(r.summary.Groups, g.Name) })
}

// askedIncidents is incidents without the groups that were not selected and the exchanges of kscope,
// and with the findings of the source.
func (q *inquiry) askedIncidents() []finding.Finding {
	covered := map[string]bool{"": true}
	for _, g := range q.report.coveredGroups() {
		covered[g.Name] = true
	}
	q.found = where(q.found, func(f *entry) bool { return covered[f.Subject.Group] || f.Unchecked != nil })
	for _, f := range q.found {
		f.Exchanges, f.Count = nil, 0
	}
	var list [][]finding.Finding // each cause with its effects
	for _, f := range slices.Concat(q.report.summary.Findings, q.incidents()) {
		if f.EffectOf == "" || list == nil {
			list = append(list, nil)
		}
		list[len(list)-1] = append(list[len(list)-1], f)
	}
	slices.SortStableFunc(list, func(a, b []finding.Finding) int { return cmp.Compare(b[0].Severity, a[0].Severity) })
	return slices.Concat(list...)
}

// atMost returns how long a problem must last: the usual time, or most of a shorter one for which
// the cluster was asked.
func (q *inquiry) atMost(usual time.Duration) time.Duration {
	if q.Asked {
		return min(usual, q.Watched()*6/10)
	}
	return usual
}

// askedCoverage is Coverage for the traffic of kscope itself.
func (r *Report) askedCoverage() Coverage {
	c := r.cluster
	partitions := where(c.Partitions(), func(p *model.Partition) bool { return p.Leader.Known() && r.covers(p.Topic) })
	all := Coverage{
		Checked: prose.List([]string{
			count(len(where(c.Nodes(), (*model.Node).Present)), "broker"), count(len(partitions), "partition"), count(len(r.coveredGroups()), "group"),
		}) + " in " + duration(c.Watched()),
		Unseen: append([]string{"the errors and settings of clients (they need a capture)"}, r.summary.Unseen...),
		Gaps:   slices.Clone(r.current().gaps),
	}
	if c.Watched() < trendTime {
		all.Unseen = append(all.Unseen, shortForTrends())
	}
	return all
}

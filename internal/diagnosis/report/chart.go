package report

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/chart"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// KeepChart lets Chart cover at least a time, or everything for 0. It must be called before the first event.
func (r *Report) KeepChart(span time.Duration) {
	r.recorder = chart.New(span)
	r.recorder.Clusters = append(r.recorder.Clusters, r.cluster)
}

// Chart returns the course of the partitions and clients. It is empty without KeepChart.
func (r *Report) Chart() *chart.Data {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.recorder == nil {
		return &chart.Data{Start: r.cluster.Start, End: r.cluster.Now}
	}
	if r.history != nil && r.history.IsCut() {
		return r.history.lines
	}
	if r.history != nil {
		return r.history.lines.Then(r.recorder.Data(nil))
	}
	return r.recorder.Data(r.router.IDs)
}

// PartitionsReadWith returns in how many partitions of its topic the group of a chart has offsets. A full chart lacks some.
func (r *Report) PartitionsReadWith(p *chart.Partition) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	part := r.parts[max(slices.Index(r.router.IDs, p.Cluster), 0)]
	return len(lists.Find(model.CursorsByReading.In(part.cluster), func(same []*model.Cursor) bool {
		return same[0].Group != nil && same[0].Group.Name == p.Group && same[0].Partition.Topic == p.Topic
	}))
}

// PastChart returns the partitions in the last history in the background, which has the onsets of incidents that are older
// than Chart. It is nil without such a history.
func (r *Report) PastChart() *chart.Data {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.recorder == nil {
		return nil
	}
	return r.recorder.Past
}

// chartRound adds the end of a round to the chart.
func (r *Report) chartRound(x *traffic.Round) {
	if r.recorder == nil {
		return
	}
	r.recorder.EndPoll(x.Ended, func() map[string]bool {
		troubled := map[string]bool{}
		for f := range finding.Unfolded(r.current().incidents).Incidents.Findings() {
			troubled[f.Subject.Group] = troubled[f.Subject.Group] || f.Severity > finding.Notice
		}
		return troubled
	})
}

// record adds an exchange to the Report of its cluster, and to the history.
func (r *Report) record(part *Report, x *traffic.Event) {
	for _, p := range r.parts[len(r.recorder.Clusters):] {
		r.recorder.Clusters = append(r.recorder.Clusters, p.cluster)
	}
	before := part.times.Totals
	r.recorder.Advance(x.End())
	client := r.begin(part, x).Sender
	r.catchUp()
	r.recorder.Spend(client, x.End(), &before, &part.times.Totals)
}

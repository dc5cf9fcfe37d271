package report

import (
	"cmp"

	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// keepReplaysOpen takes the end from the incidents of groups that have gone back, and still have records to read again. The
// episode of a rewind ends at once, but its duplicates only come afterwards, and can still be prevented.
func (r *Report) keepReplaysOpen(all finding.Incidents) {
	if !r.cluster.Asked || r.history != nil && r.history.IsCut() {
		return
	}
	for _, in := range all {
		lead := in.Lead()
		if !in.IsOver() || !lead.Story.Is(episode.Rewind) {
			continue
		}
		left := r.leftToRepeat(lead.Story.Episodes)
		if left == 0 {
			continue
		}
		t := in.Triage
		t.State = finding.Ongoing
		t.Reason = "The group has not reached its former offsets."
		in.SetTriage(t)
		in.Course.End = episode.Time{}
		lead.IsOver = false
		lead.Headline.Now = cmp.Or(lead.Headline.Now, lead.Text) + ", and still has " + words.Number(left) + " to read again"
	}
}

// leftToRepeat returns the number of offsets between a group with members and those from which it has gone back.
func (r *Report) leftToRepeat(rewinds []episode.Episode) (left int64) {
	highest := map[places.Place]int64{}
	for _, e := range rewinds {
		at := places.Of(e.Topic, e.Partition)
		highest[at] = max(highest[at], e.Offset)
	}
	for at, former := range highest {
		u := r.cluster.CursorOf(rewinds[0].Group, at)
		if u != nil && u.Committed.Known() && u.Group != nil && len(u.Group.Members()) > 0 {
			left += max(min(former, u.Partition.End.V)-u.Committed.V, 0)
		}
	}
	return left
}

package incident

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Keep removes the incidents whose times a function rejects. Incidents about checks that were not possible stay.
func (s *Store) Keep(accepts func(model.Period) bool) {
	s.incidents = slices.DeleteFunc(s.incidents, func(in *finding.Incident) bool {
		return in.Root().Unchecked == nil && !accepts(periodOf(s.entriesIn(in)))
	})
}

// Forget removes the incidents that were over before a time. The present can recall such incidents from beyond a history.
func (s *Store) Forget(before time.Time) {
	matters := func(e *entry) bool {
		last := model.Later(e.Last, e.seen)
		return !e.isOver() || last.IsZero() || !last.Before(before)
	}
	s.incidents = slices.DeleteFunc(s.incidents, func(in *finding.Incident) bool { return !slices.ContainsFunc(s.entriesIn(in), matters) })
}

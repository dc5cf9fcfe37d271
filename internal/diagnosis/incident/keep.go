package incident

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Keep removes the incidents whose times a function rejects. Those about checks that were not possible stay.
func (s *Store) Keep(accepts func(model.Period) bool) {
	isDropped := map[*episode]bool{}
	for _, in := range s.incidents() {
		isDropped[in[0]] = in[0].Unchecked == nil && !accepts(periodOf(in))
	}
	s.all = slices.DeleteFunc(s.all, func(e *episode) bool { return isDropped[e.root()] })
}

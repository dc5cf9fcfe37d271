package survey

import (
	"maps"
	"slices"
	"time"
)

// leastSilence is the age of its newest record from which the transactional producer of a topic is looked up.
const leastSilence = 5 * time.Second

func (s *survey) lacksTopic(name string) bool { return s.topics[name] == nil }

// findAbsentTopics asks by name for the topics of active groups that Metadata lacks. Only that distinguishes them
// from topics that the user may not see.
func (s *survey) findAbsentTopics() {
	names := map[string]bool{}
	for r := range s.commits {
		if s.active[r.group] && s.isSelected(r.topic) && s.lacksTopic(r.topic) {
			names[r.topic] = true
		}
	}
	inBatches(s, slices.Sorted(maps.Keys(names)), func(some []string) {
		codes := s.topicErrors(some...)
		for _, name := range some {
			if code := codes[name]; code == "UNKNOWN_TOPIC_OR_PARTITION" {
				s.tails.absent = append(s.tails.absent, name)
			} else if isDenied(code) { // Read would include Describe
				s.unreadable[name] = true
			}
		}
	})
}

// findSuccessors describes the transactional ids that have written last to silent topics, if a producer has started
// with them since. They only explain a silence, so an error is no gap.
func (s *survey) findSuccessors() {
	var silent []any
	for _, t := range s.tails.found {
		if t.Shape.Transactional && s.now().Sub(t.Pace.Last) >= leastSilence {
			silent = append(silent, t.Shape.Producer)
		}
	}
	if silent == nil {
		return
	}
	s.each(func(n *node) {
		r, _, _ := s.call(n, "ListTransactions", object{"stateFilters": []any{"Empty"}, "producerIdFilters": silent})
		var ids []any
		for t := range r.Get("TransactionStates").Elements() {
			ids = append(ids, t.Get("TransactionalId").Text())
		}
		inBatches(s, ids, func(some []any) {
			if _, x, why := s.call(n, "DescribeTransactions", object{"transactionalIds": some}); why == nil {
				s.out.exchange(x)
			}
		})
	})
}

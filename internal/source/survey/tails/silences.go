package tails

import (
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/node/obstacle"
	"github.com/kscope/kscope/internal/source/survey/brokers"
	"github.com/kscope/kscope/internal/traffic"
)

// leastSilence is the age of its newest record from which the transactional producer of a topic is looked up.
const leastSilence = 5 * time.Second

// absentTopics returns the topics of active groups that do not exist. Only a request by name distinguishes them
// from topics that the user may not see.
func (s *sampling) absentTopics() (absent []string) {
	var names []string
	for _, g := range s.Polled {
		if g.IsActive() {
			names = append(names, lists.Where(g.Topics, func(topic string) bool { return s.IsSelected(topic) && s.Lacks(topic) })...)
		}
	}
	brokers.InBatches(s.pool, lists.Distinct(names), func(some []string) {
		codes := s.logs.TopicErrors(some...)
		for _, name := range some {
			if code := codes[name]; code == "UNKNOWN_TOPIC_OR_PARTITION" {
				absent = append(absent, name)
			} else if obstacle.IsDenied(code) { // Read would include Describe
				s.logs.NoteUnreadable(name)
			}
		}
	})
	return absent
}

// findSuccessors describes the transactional ids that have written last to silent topics, if a producer has started
// with them since. They only explain a silence, so an error is no gap.
func (s *sampling) findSuccessors(all []traffic.Tail) {
	var silent []any
	for _, t := range all {
		if t.Shape.Transactional && s.pool.Now().Sub(t.Pace.Last) >= leastSilence {
			silent = append(silent, t.Shape.Producer)
		}
	}
	if silent == nil {
		return
	}
	s.pool.Each(func(n *brokers.Broker) {
		r, _, _ := s.pool.Call(n, "ListTransactions", map[string]any{"stateFilters": []any{"Empty"}, "producerIdFilters": silent})
		var ids []any
		for t := range r.Get("TransactionStates").Elements() {
			ids = append(ids, t.Get("TransactionalId").Text())
		}
		brokers.InBatches(s.pool, ids, func(some []any) {
			if _, x, why := s.pool.Call(n, "DescribeTransactions", map[string]any{"transactionalIds": some}); why == nil {
				s.pool.Pass(x)
			}
		})
	})
}

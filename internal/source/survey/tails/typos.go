package tails

import (
	"maps"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/source/survey/brokers"
	"github.com/kscope/kscope/internal/source/survey/gaps"
	"github.com/kscope/kscope/internal/source/survey/inventory"
	"github.com/kscope/kscope/tape"
)

// unreadTopics returns the topics that resemble the selected topics and grow, if no group reads them. The feed does not get these
// exchanges, because it would take the groups for selected groups.
func (s *sampling) unreadTopics(wanted map[string]interest) []string {
	unread := lists.Where(s.Related.Alike, func(topic string) bool { return wanted[topic].growth > 0 })
	if len(s.Groups) == 0 || unread == nil || s.pool.Gaps.Has(gaps.Groups, "") {
		return nil
	}
	isRead := map[string]bool{}
	isKnown := true
	s.InBatches(s.pool, func(inventory.Group) bool { return true }, func(n *brokers.Broker, kind group.Kind, names []string) {
		ask := func(api string, request map[string]any) tape.Value {
			response, _, why := s.pool.Call(n, api, request)
			isKnown = isKnown && why == nil
			return response
		}
		q := brokers.OffsetsQuestion{Broker: n, API: kind.OffsetsAPI(), Groups: names, TopicsOf: s.TopicsOf}
		q.Send = func(request map[string]any, _ ...string) tape.Value { return ask(q.API, request) }
		s.pool.Together(func() {
			response := ask(kind.DescribeAPI(), map[string]any{"groups": brokers.List(names), "groupIds": brokers.List(names)})
			for _, g := range s.pool.GroupReader().Described(kind, response) {
				maps.Copy(isRead, lists.Set(g.Topics()))
			}
		}, func() {
			s.pool.EachOffsets(q, func(all group.Offsets) {
				for o := range all.All() {
					isRead[o.Topic] = true
				}
			})
		})
	})
	if !isKnown {
		return nil
	}
	return lists.Where(unread, func(topic string) bool { return !isRead[topic] })
}

package survey

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/lockstep"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/text/prose/near"
	"github.com/kscope/kscope/tape"
)

// resemblesSelection reports whether a topic and a selected topic differ by a typo, so that either topic can get the records
// of the other.
func (s *survey) resemblesSelection(topic string) bool {
	l := &s.likeness
	if l.selected != len(s.selected) { // the selection only grows
		*l = likeness{len(s.selected), map[string]bool{}}
	}
	resembles, isKnown := l.resembles[topic]
	if !isKnown && l.selected > 0 {
		resembles = isMisspelling(topic, s.selected)
		l.resembles[topic] = resembles
	}
	return resembles
}

// likeness keeps the results of resemblesSelection, because each round would compare all names again.
type likeness struct {
	selected  int // the number of topics
	resembles map[string]bool
}

func isMisspelling(topic string, names map[string]bool) bool {
	for name := range names {
		if near.IsMisspelling(topic, name) || near.IsMisspelling(name, topic) {
			return true
		}
	}
	return false
}

// findUnread asks all groups whether they read the topics that resemble the selected topics and are of interest. The feed
// does not get these exchanges, because it would take the groups for selected groups.
func (s *survey) findUnread(wanted map[string]interest) {
	isWanted := func(topic string) bool { return wanted[topic].growth > 0 }
	unread := lists.Where(s.related.alike, isWanted)
	if len(s.Groups) == 0 || unread == nil || s.gaps.has(allGroups, "") {
		return
	}
	read := func(topic string) {
		unread = slices.DeleteFunc(unread, func(name string) bool { return name == topic })
	}
	isKnown := true
	s.each(func(n *node) {
		ask := func(api string, request object) tape.Value {
			response, _, why := s.call(n, api, request)
			isKnown = isKnown && why == nil
			return response
		}
		lockstep.Each(&s.waves, lists.GroupBy(s.listed[n], func(g knownGroup) group.Kind { return g.kind }), func(same []knownGroup) {
			inBatches(s, lists.Map(same, func(g knownGroup) string { return g.name }), func(names []string) {
				s.eachTopicOf(n, same[0].kind, names, ask, read)
			})
		})
	})
	if isKnown {
		s.tails.unread = unread
	}
}

// eachTopicOf calls a function for the topics that some groups of one kind subscribe to, or have offsets in.
func (s *survey) eachTopicOf(n *node, kind group.Kind, names []string, ask func(api string, request object) tape.Value, use func(string)) {
	s.waves.Together(func() {
		response := ask(kind.DescribeAPI(), object{"groups": elements(names), "groupIds": elements(names)})
		for _, g := range s.groupReader().Described(kind, response) {
			for _, topic := range g.Topics() {
				use(topic)
			}
		}
	}, func() {
		api := kind.OffsetsAPI()
		topicsOf := func(name string) []string { return s.known[name].topics }
		s.eachOffsets(n, api, names, topicsOf, func(request object, _ ...string) tape.Value { return ask(api, request) }, func(all group.Offsets) {
			for o := range all.All() {
				use(o.Topic)
			}
		})
	})
}

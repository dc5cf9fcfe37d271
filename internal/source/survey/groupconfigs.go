package survey

import (
	"github.com/kscope/kscope/internal/group"
)

var groupSettings = &check{words: "the configs of groups", operation: "DescribeConfigs"}

// describeGroupConfigs asks each coordinator for the configs of its groups, once until the next renewal. Classic groups are
// left out: no config applies to them, and brokers before Kafka 4 log an error for such a request.
func (s *survey) describeGroupConfigs() {
	if !s.GroupConfigs {
		return
	}
	if s.configured == nil {
		s.configured = map[string]bool{}
	}
	s.each(func(n *node) {
		var names []string
		for _, g := range s.listed[n] {
			if g.kind != group.Classic && s.isSelectedGroup(g.name) && !s.configured[g.name] {
				names = append(names, g.name)
			}
		}
		var refused *obstacle
		inBatches(s, names, func(some []string) {
			if why := s.describeConfigsOfGroups(n, some); why != nil {
				refused = why
			}
		})
		if refused != nil { // after all batches, because each success withdraws a refusal
			s.stock(n, groupSettings, nil, refused)
		}
	})
}

// describeConfigsOfGroups passes on the configs of some groups, and returns why any are missing.
func (s *survey) describeConfigsOfGroups(n *node, names []string) *obstacle {
	const groupResource = 32
	response, x, why := s.describeConfigs(n, groupResource, names...)
	if why != nil {
		return why
	}
	s.stock(n, groupSettings, x, nil)
	for result := range response.Get("Results").Elements() {
		s.configured[result.Get("ResourceName").Text()] = true
		if code := s.errorIn(result); code != "" {
			why = new(refusal(groupSettings, n, code))
		}
	}
	return why
}

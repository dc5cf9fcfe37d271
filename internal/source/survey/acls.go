package survey

import (
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/traffic"
)

var accessRules = &check{words: "ACLs"}

// acls asks for all ACLs. They only explain other problems, so their lack is no finding.
func (s *survey) acls() {
	const anything = 1
	n := s.any()
	if s.OnlyPlacement || !n.isReady() {
		return
	}
	r, x, why := s.try(n, "DescribeAcls", object{
		"resourceTypeFilter": anything, "resourceNameFilter": nil, "patternTypeFilter": anything,
		"principalFilter": nil, "hostFilter": nil, "operation": anything, "permissionType": anything,
	})
	if code := s.errorIn(r); code != "" {
		why = new(refusal(accessRules, n, code))
	}
	s.unseenACLs = nil
	switch {
	case why == nil:
		s.out.exchange(x)
	case why.code == "SECURITY_DISABLED", why.kind == traffic.NotSent: // the cluster has no ACLs
	default:
		s.unseenACLs = []string{accessRules.words + " (" + why.reason + ")"}
	}
}

// tryOwnGroup asks whether the user may see the group of its own settings. Every broker checks that first.
func (s *survey) tryOwnGroup() {
	if s.OwnGroup == "" {
		return
	}
	s.hidesOwnGroup = isDenied(s.refusalOf(s.OwnGroup)) // other errors show in the rounds
}

// refusals returns the topics that the user may not read, and whether brokers hide the user's own group.
func (s *survey) refusals() *traffic.Refusals {
	return &traffic.Refusals{OwnGroup: s.OwnGroup, HidesOwnGroup: s.hidesOwnGroup, Topics: slices.Sorted(maps.Keys(s.unreadable))}
}

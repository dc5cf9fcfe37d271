package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// longestLoad is the time after which a group without a coordinator counts as gone. Other programs than Kafka may never
// report that a group does not exist.
const longestLoad = 15 * time.Minute

// findUnlisted adds the groups that exist although no broker has listed them: old brokers list groups only for
// administrators, Event Hubs omits groups without members, and a new coordinator omits groups that it has yet to load. It looks
// for the groups that the user has named, and for the groups of the last round, which stay known until their coordinator
// denies them. It asks each broker, because FindCoordinator can create a topic.
func (s *survey) findUnlisted(ctx context.Context) {
	missing := map[string]knownGroup{}
	for _, name := range s.namedGroups() {
		missing[name] = knownGroup{name: name}
	}
	maps.Copy(missing, s.known)
	s.known = map[string]knownGroup{}
	for _, list := range s.listed {
		for _, g := range list {
			s.found(g, missing)
		}
	}
	gone := map[string]bool{}
	s.each(func(n *node) {
		absent := s.findDescribed(ctx, n, missing)
		s.findCommitted(ctx, n, missing)
		for _, name := range absent {
			gone[name] = gone[name] || n.isReady()
		}
	})
	maps.DeleteFunc(missing, func(name string, g knownGroup) bool { return gone[name] || g.kind == "" })
	s.keepMissing(ctx, missing)
}

// keepMissing keeps the groups for which no coordinator has responded, and notes that they were not checked.
func (s *survey) keepMissing(ctx context.Context, missing map[string]knownGroup) {
	why := obstacle{kind: traffic.Unreachable, node: -1, reason: "no broker responds as the coordinator"}
	isExplained := s.gaps.has(allGroups, "")
	for name, g := range missing {
		if !isExplained {
			g.missed = cmp.Or(g.missed, time.Now())
			s.skip(ctx, members, why, name)
			s.skip(ctx, lag, why, name)
		}
		if g.missed.IsZero() || time.Since(g.missed) < longestLoad {
			s.known[name] = g
		}
	}
}

// hasGroup implements traffic.Round.HasGroup.
func (s *survey) hasGroup(name string) bool { return s.known[name].kind != "" }

func (s *survey) found(g knownGroup, missing map[string]knownGroup) {
	delete(missing, g.name)
	if s.isSelectedGroup(g.name) || g.isConnect {
		s.known[g.name] = g
	}
}

// foundAt adds a group to the list of a node, if it was missing.
func (s *survey) foundAt(n *node, g knownGroup, missing map[string]knownGroup) {
	if _, ok := missing[g.name]; ok {
		s.listed[n] = append(s.listed[n], g)
		s.found(g, missing)
	}
}

// search is call for a request that is not part of the diagnosis. Without a response, a group can be missing.
func (s *survey) search(ctx context.Context, n *node, api string, fields object) tape.Value {
	r, _, why := s.call(n, api, fields)
	if why != nil && why.kind != traffic.NotSent {
		s.skip(ctx, allGroups, *why)
	}
	return r
}

// findDescribed adds the missing knownGroups that a node describes. It returns the groups that the node has denied to have or to show.
func (s *survey) findDescribed(ctx context.Context, n *node, missing map[string]knownGroup) (absent []string) {
	denied := map[string]bool{}
	for _, kind := range group.Kinds() {
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(missing)), func(name string) bool {
			return denied[name] || cmp.Or(missing[name].kind, kind) != kind
		})
		inBatches(s, elements(names), func(some []any) {
			response := s.search(ctx, n, kind.DescribeAPI(), object{"groups": some, "groupIds": some})
			for _, g := range s.groupReader().Described(kind, response) {
				code := s.errorName(g.Code)
				if code == "" && !g.IsDead() {
					s.foundAt(n, know(g), missing)
				} else if code == "" || code == "GROUP_ID_NOT_FOUND" || isDenied(code) {
					absent = append(absent, g.Name)
					denied[g.Name] = isDenied(code)
				}
			}
		})
	}
	return absent
}

// findCommitted adds the missing knownGroups for which a node has offsets.
func (s *survey) findCommitted(ctx context.Context, n *node, missing map[string]knownGroup) {
	ask := func(request object, _ ...string) tape.Value { return s.search(ctx, n, "OffsetFetch", request) }
	anyTopic := func(string) []string { return slices.Sorted(maps.Keys(s.topics)) }
	inBatches(s, slices.Sorted(maps.Keys(missing)), func(names []string) {
		s.eachOffsets(n, "OffsetFetch", names, anyTopic, ask, func(o group.Offsets) {
			topics := topicsWithOffsets(o)
			if o.Code == 0 && topics != nil {
				s.foundAt(n, knownGroup{name: o.Group, kind: cmp.Or(missing[o.Group].kind, group.Classic), topics: topics}, missing)
			}
		})
	})
}

func topicsWithOffsets(all group.Offsets) (names []string) {
	for o := range all.All() {
		if o.Value >= 0 {
			names = append(names, o.Topic)
		}
	}
	return slices.Compact(names)
}

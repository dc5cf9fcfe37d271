package survey

import (
	"context"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/lockstep"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// batch is the number of groups, topics or transactional ids in a request. The largest response decides the size of the process.
const batch = 100

// knownGroup is a group that a broker has listed or described.
type knownGroup struct {
	name      string
	kind      group.Kind // "" while no broker has shown a group that the user has named
	isConnect bool       // the members of the group are Kafka Connect workers
	topics    []string   // the topics of the group's offsets, if only the offsets have shown the group
	missed    time.Time  // since when all brokers respond, but none as the group's coordinator
}

func know(g group.Group) knownGroup {
	return knownGroup{name: g.Name, kind: g.Kind, isConnect: g.Protocol == "connect"}
}

// groupReader returns the reader of the responses about groups.
func (s *survey) groupReader() group.Reader { return group.Reader{Codec: s.codec} }

// listGroups asks each broker for the groups that it coordinates.
func (s *survey) listGroups(ctx context.Context) {
	s.listed = map[*node][]knownGroup{}
	s.each(func(n *node) {
		list, _ := group.Listed(s.ask(ctx, n, allGroups, "ListGroups", nil)) // ask has noted the error
		s.listed[n] = lists.Map(list, know)
	})
	if s.hasOffline("__consumer_offsets") {
		s.skip(ctx, allGroups, obstacle{kind: traffic.Unreachable, node: -1, reason: "some groups have no coordinator"})
	}
	s.findUnlisted(ctx)
}

// elements returns a list as package body takes it.
func elements[T any](list []T) []any {
	all := make([]any, len(list))
	for i, v := range list {
		all[i] = v
	}
	return all
}

func (s *survey) isSelectedGroup(name string) bool {
	isNamed := len(s.Groups) == 0 || slices.Contains(s.Groups, name)
	return isNamed && (s.WantsGroup == nil || s.WantsGroup(name))
}

// groups asks for the members and offsets of the selected groups.
func (s *survey) groups(ctx context.Context) {
	s.active, s.polled, s.commits = map[string]bool{}, map[string]bool{}, map[reading][]int32{}
	s.queues.polled = nil
	s.pass++
	withWorkers := s.wantsTasks()
	s.each(func(n *node) {
		wanted := lists.Where(s.listed[n], func(g knownGroup) bool { return s.isSelectedGroup(g.name) || withWorkers && g.isConnect })
		lockstep.Each(&s.waves, lists.GroupBy(wanted, func(g knownGroup) group.Kind { return g.kind }), func(same []knownGroup) {
			inBatches(s, lists.Map(same, func(g knownGroup) string { return g.name }), func(names []string) {
				s.waves.Together(func() { s.describe(ctx, n, same[0].kind, names) }, func() { s.committed(ctx, n, same[0].kind, names) })
			})
		})
	})
	s.describeGroupConfigs()
}

func (s *survey) describe(ctx context.Context, n *node, kind group.Kind, names []string) {
	list := elements(names)
	request := object{"groups": list, "groupIds": list, "includeAuthorizedOperations": true}
	response := s.ask(ctx, n, members, kind.DescribeAPI(), request, names...)
	for _, g := range s.groupReader().Described(kind, response) {
		atWork, _ := g.AtWork()
		s.active[g.Name] = len(atWork.Members) > 0
		s.recall.noteConduct(&g)
		s.tracing.noteMembers(&g)
		if s.errorName(g.Code) == "GROUP_ID_NOT_FOUND" || s.failedWith(ctx, n, members, g.Code, g.Name) {
			continue
		}
		for _, topic := range g.Topics() {
			s.noteTopic(g.Name, topic)
		}
	}
}

// refusalOf returns the name of the error with which any broker responds to a description of a group, or "".
func (s *survey) refusalOf(name string) string {
	response, _, _ := s.call(s.any(), group.Classic.DescribeAPI(), object{"groups": []any{name}})
	all := s.groupReader().Described(group.Classic, response)
	if len(all) == 0 {
		return ""
	}
	return s.errorName(all[0].Code)
}

// followsGroups reports whether the topics of the groups are the selected topics.
func (s *survey) followsGroups() bool { return len(s.Groups) > 0 && len(s.Topics) == 0 }

// noteTopic notes that a group should read a topic.
func (s *survey) noteTopic(name, topic string) {
	if s.selected != nil && s.followsGroups() {
		s.selected[topic] = true
	}
	if r := (reading{name, topic}); s.commits[r] == nil {
		s.commits[r] = []int32{}
	}
}

// committed asks for the offsets of groups of one kind.
func (s *survey) committed(ctx context.Context, n *node, kind group.Kind, names []string) {
	api := kind.OffsetsAPI()
	ask := func(request object, names ...string) tape.Value { return s.ask(ctx, n, lag, api, request, names...) }
	topicsOf := func(name string) []string { return s.known[name].topics }
	s.eachOffsets(n, api, names, topicsOf, ask, func(o group.Offsets) { s.noteOffsets(ctx, n, o) })
}

// eachOffsets asks for all offsets of some groups in as few requests as a node allows, and passes on the part for each. A broker
// that cannot list groups only serves ordinary clients, which name their topics.
func (s *survey) eachOffsets(
	n *node, api string, names []string, topicsOf func(name string) []string, ask func(object, ...string) tape.Value, use func(group.Offsets),
) {
	const batched = 8 // the first version for several groups
	about := func(id string) object {
		fields := object{"groupId": id, "memberId": nil, "topics": nil}
		if s.version(n.link, "ListGroups") < 0 {
			fields["topics"] = elements(lists.Map(topicsOf(id), func(name string) object {
				return object{"name": name, "partitionIndexes": elements(lists.Map(s.topics[name], func(p leader) int32 { return p.index }))}
			}))
		}
		return fields
	}
	if api == "OffsetFetch" && s.version(n.link, api) < batched {
		lockstep.Each(&s.waves, names, func(name string) {
			for _, o := range s.groupReader().Offsets(ask(about(name), name)) {
				o.Group = name
				use(o)
			}
		})
		return
	}
	list := elements(lists.Map(names, about))
	for _, o := range s.groupReader().Offsets(ask(object{"groups": list}, names...)) {
		if s.errorName(o.Code) != "GROUP_ID_NOT_FOUND" {
			use(o)
		}
	}
}

// noteOffsets notes the topics, errors and positions in the offsets of a group.
func (s *survey) noteOffsets(ctx context.Context, n *node, all group.Offsets) {
	name := all.Group
	if s.failedWith(ctx, n, lag, all.Code, name) {
		return
	}
	s.polled[name] = true
	for o := range all.All() {
		s.noteTopic(name, o.Topic)
		s.tracing.noteOffset(name, o)
		switch {
		case s.failedWith(ctx, n, lag, o.Code, name):
		case o.IsStart:
			s.noteQueue(name, o)
		default:
			s.noteCommit(name, position{partition{o.Topic, o.Index}, o.Value})
		}
	}
}

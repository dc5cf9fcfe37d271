package survey

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/lockstep"
	"github.com/kscope/kscope/internal/protocol/membership"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// batch is the number of groups, topics or transactional ids in a request. The largest response decides the size of the process.
const batch = 100

// group is a group with the API that describes it.
type group struct {
	name, api string
	isConnect bool      // its members are workers
	topics    []string  // with its offsets, if only these have shown the group
	missed    time.Time // since when all brokers respond, but none as its coordinator
}

// listGroups asks each broker for the groups that it coordinates.
func (s *survey) listGroups(ctx context.Context) {
	s.listed = map[*node][]group{}
	s.each(func(n *node) {
		var list []group
		r := s.ask(ctx, n, allGroups, "ListGroups", nil)
		for g := range r.Get("Groups").Elements() {
			api := "DescribeGroups"
			if kind := strings.ToLower(g.Get("GroupType").Text()); slices.Contains([]string{"consumer", "share", "streams"}, kind) {
				api = strings.ToUpper(kind[:1]) + kind[1:] + "GroupDescribe"
			}
			list = append(list, group{name: g.Get("GroupId").Text(), api: api, isConnect: g.Get("ProtocolType").Text() == "connect"})
		}
		s.listed[n] = list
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
	s.pass++
	withWorkers := s.wantsTasks()
	s.each(func(n *node) {
		wanted := lists.Where(s.listed[n], func(g group) bool { return s.isSelectedGroup(g.name) || withWorkers && g.isConnect })
		lockstep.Each(&s.waves, lists.GroupBy(wanted, func(g group) string { return g.api }), func(same []group) {
			inBatches(s, lists.Each(same, func(g group) string { return g.name }), func(names []string) {
				s.waves.Together(func() { s.describe(ctx, n, same[0].api, names) }, func() { s.committed(ctx, n, same[0].api, names) })
			})
		})
	})
	s.noteUncommitted()
	s.forgetBacklogs()
}

func (s *survey) describe(ctx context.Context, n *node, api string, names []string) {
	list := elements(names)
	request := object{"groups": list, "groupIds": list, "includeAuthorizedOperations": true}
	for g := range s.ask(ctx, n, members, api, request, names...).Get("Groups").Elements() {
		name := g.Get("GroupId").Text()
		s.active[name] = g.Get("Members").Len() > 0
		s.recall.noteConduct(name, g)
		if s.errorIn(g) == "GROUP_ID_NOT_FOUND" || s.failed(ctx, n, members, g, name) {
			continue
		}
		for _, topic := range s.topicsIn(g) {
			s.noteTopic(name, topic)
		}
	}
}

// topicsIn returns the topics that the members of a described group subscribe to, or have partitions of.
func (s *survey) topicsIn(g tape.Value) (topics []string) {
	add := func(list tape.Value, field string) {
		for v := range list.Elements() {
			if field != "" {
				v = v.Get(field)
			}
			topics = append(topics, v.Text())
		}
	}
	for m := range g.Get("Members").Elements() {
		add(m.Get("SubscribedTopicNames"), "")
		add(m.Get("Assignment").Get("TopicPartitions"), "TopicName")
		if g.Get("ProtocolType").Text() == "consumer" {
			topics = append(topics, membership.Subscription(m.Get("MemberMetadata").Bytes())...)
			assignment := membership.Assignment(s.codec, &tape.Tape{}, m.Get("MemberAssignment").Bytes(), nil)
			add(assignment.Get("AssignedPartitions"), "Topic")
		}
	}
	for part := range g.Get("Topology").Get("Subtopologies").Elements() {
		add(part.Get("SourceTopics"), "")
		add(part.Get("RepartitionSourceTopics"), "Name")
	}
	return topics
}

// followsGroups reports whether the topics of the groups are the selected ones.
func (s *survey) followsGroups() bool { return len(s.Groups) > 0 && len(s.Topics) == 0 }

// noteTopic notes that a group should read a topic.
func (s *survey) noteTopic(group, topic string) {
	if s.selected != nil && s.followsGroups() {
		s.selected[topic] = true
	}
	if r := (reading{group, topic}); s.commits[r] == nil {
		s.commits[r] = []int32{}
	}
}

// committed asks for the offsets of groups that an API describes.
func (s *survey) committed(ctx context.Context, n *node, describedBy string, names []string) {
	api := "OffsetFetch"
	if describedBy == "ShareGroupDescribe" {
		api = "DescribeShareGroupOffsets"
	}
	ask := func(request object, names ...string) tape.Value { return s.ask(ctx, n, lag, api, request, names...) }
	topicsOf := func(name string) []string { return s.known[name].topics }
	s.eachOffsets(n, api, names, topicsOf, ask, func(name string, g tape.Value) { s.offsetsIn(ctx, n, name, g) })
}

// eachOffsets asks for all offsets of some groups in as few requests as a node allows, and passes on the part for each. A broker
// that cannot list groups only serves ordinary clients, which name their topics.
func (s *survey) eachOffsets(
	n *node, api string, names []string, topicsOf func(group string) []string, ask func(object, ...string) tape.Value, use func(string, tape.Value),
) {
	const batched = 8 // the first version for several groups
	about := func(group string) object {
		fields := object{"groupId": group, "memberId": nil, "topics": nil}
		if s.version(n.link, "ListGroups") < 0 {
			fields["topics"] = elements(lists.Each(topicsOf(group), func(name string) object {
				return object{"name": name, "partitionIndexes": elements(lists.Each(s.topics[name], func(p leader) int32 { return p.index }))}
			}))
		}
		return fields
	}
	if api == "OffsetFetch" && s.version(n.link, api) < batched {
		lockstep.Each(&s.waves, names, func(name string) { use(name, ask(about(name), name)) })
		return
	}
	list := elements(lists.Each(names, about))
	for g := range ask(object{"groups": list}, names...).Get("Groups").Elements() {
		if s.errorIn(g) != "GROUP_ID_NOT_FOUND" {
			use(g.Get("GroupId").Text(), g)
		}
	}
}

// offsetsIn reads the topics and errors in the offsets of a group.
func (s *survey) offsetsIn(ctx context.Context, n *node, name string, g tape.Value) {
	if !g.Exists() || s.failed(ctx, n, lag, g, name) {
		return
	}
	s.polled[name] = true
	for t := range g.Get("Topics").Elements() {
		topic := t.Get("Name").Text() + t.Get("TopicName").Text()
		s.noteTopic(name, topic)
		for p := range t.Get("Partitions").Elements() {
			if !s.failed(ctx, n, lag, p, name) {
				s.noteCommit(name, topic, p)
			}
		}
	}
}

package survey

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/node/reach"
	"github.com/kscope/kscope/internal/source/topic"
	"github.com/kscope/kscope/internal/text/prose/near"
	"github.com/kscope/kscope/internal/traffic"
)

// permissions notes the kinds of resources that the user may not see completely.
func (s *survey) permissions(ctx context.Context) {
	hides := func(c *check, code string) {
		if isDenied(code) { // other errors show in the rounds
			s.skip(ctx, c, refusal(c, nil, code))
		}
	}
	tasks := []func(){
		s.tryOwnGroup,
		func() {
			r, _, _ := s.call(s.any(), "DescribeTransactions", object{"transactionalIds": []any{finding.Absent}})
			hides(hiddenTxnIDs, s.errorIn(r.Get("TransactionStates").Index(0)))
		},
	}
	if len(s.Topics) == 0 {
		tasks = append(tasks, func() { hides(hiddenTopics, s.topicErrors(finding.Absent)[finding.Absent]) })
	}
	if len(s.Groups) == 0 {
		tasks = append(tasks, func() { hides(hiddenGroups, s.refusalOf(finding.Absent)) })
	}
	s.waves.Together(tasks...)
}

// topicErrors returns the errors for the offsets of some topics that Metadata lacks, which show whether they are missing or
// hidden. Some brokers create each topic that Metadata is asked for.
func (s *survey) topicErrors(names ...string) map[string]string {
	partitions := map[string][]int32{}
	codes := map[string]string{}
	for _, name := range names {
		partitions[name] = []int32{0}
	}
	r, _, _ := s.call(s.any(), "ListOffsets", reach.OffsetsRequest(partitions).Fields) // an error confirms nothing
	for p, v := range entriesOf(r.Get("Topics"), "Name") {
		codes[p.topic] = s.errorIn(v)
	}
	return codes
}

// unknown returns the error for a name that the cluster does not have.
func unknown(kind, name string, names []string) error {
	slices.Sort(names)
	return fmt.Errorf("the cluster has no %s %q%s", kind, name, near.Hint(near.Some(name, names, 3)...))
}

// unknownGroup is like unknown. Without a similar name, it says how an application can lack its group.
func unknownGroup(name string, names []string) error {
	err := unknown("group", name, names)
	if len(near.Some(name, names, 1)) > 0 {
		return err
	}
	return fmt.Errorf("%w; a consumer that cannot connect, log in or join leaves none, so check its log with kscope doctor ADDR app.log", err)
}

// expandTopics replaces the lists and patterns among the topics with their matches.
func (s *survey) expandTopics() error {
	if !slices.ContainsFunc(s.Topics, topic.IsSelection) {
		return nil
	}
	var all []string
	for text := range strings.SplitSeq(strings.Join(s.Topics, ","), ",") {
		text = strings.TrimSpace(text)
		names := []string{text}
		if topic.IsSelection(text) {
			names = lists.Where(slices.Sorted(maps.Keys(s.topics)), func(name string) bool { return topic.Selects(text, name) })
		}
		if names == nil {
			return fmt.Errorf("no topic matches %q", text)
		}
		all = append(all, names...)
	}
	slices.Sort(all)
	s.Topics = slices.Compact(all)
	return nil
}

// selectTopics checks the topics that the user has named.
func (s *survey) selectTopics(ctx context.Context) error {
	if len(s.Topics) > 0 {
		s.selected = map[string]bool{}
	}
	for _, name := range s.Topics {
		s.selected[name] = true
	}
	for _, name := range s.Topics {
		if s.topics[name] != nil || s.gaps.has(leaders, name) {
			continue
		}
		code := s.topicErrors(name)[name]
		if !isDenied(code) {
			return unknown("topic", name, slices.Collect(maps.Keys(s.topics)))
		}
		s.skip(ctx, leaders, refusal(leaders, nil, code), name)
	}
	return nil
}

// groupNames returns the groups that brokers have listed. Complete reports that there are no others
// that the user may see.
func (s *survey) groupNames() (names []string, complete bool) {
	for _, list := range s.listed {
		for _, g := range list {
			names = append(names, g.name)
		}
	}
	return names, !s.gaps.has(allGroups, "")
}

// complaints returns the group of the settings, unless the user has selected something else, or only watches.
func (s *survey) complaints() []string {
	if s.OwnGroup == "" || s.Watch || len(s.Groups)+len(s.Topics) > 0 {
		return nil
	}
	return []string{s.OwnGroup}
}

// namedGroups returns the groups that the user asks about.
func (s *survey) namedGroups() []string { return slices.Concat(s.Groups, s.complaints()) }

// selectGroups checks the groups that the user has named, and selects their topics.
func (s *survey) selectGroups(ctx context.Context) error {
	names, complete := s.groupNames()
	isKnown := true
	for _, name := range s.Groups {
		if slices.Contains(names, name) {
			continue
		}
		code := s.refusalOf(name) // the lists are enough
		switch {
		case isDenied(code):
			s.denied[name] = refusal(members, nil, code)
		case complete && s.Missing != nil && s.HasLog:
			s.Missing(unknown("group", name, names))
			s.absent = append(s.absent, name)
		case complete && s.Missing != nil && names == nil && s.topics["__consumer_offsets"] == nil: // no group has ever worked
			s.Missing(unknownGroup(name, names))
			s.absent = append(s.absent, name)
		case complete:
			return unknownGroup(name, names)
		default:
			isKnown = false // the problem can be in any topic
		}
	}
	if isKnown && s.followsGroups() {
		s.selected = map[string]bool{}
		s.groups(ctx)
	}
	return nil
}

// narrow selects the topics of the named groups, if their coordinators were away at first and have returned.
func (s *survey) narrow() {
	isMissing := func(name string) bool { return !s.polled[name] }
	if s.selected != nil || !s.followsGroups() || slices.ContainsFunc(s.Groups, isMissing) {
		return
	}
	s.selected = map[string]bool{}
	for r := range s.commits {
		s.selected[r.topic] = true
	}
}

// missingGroups notes the groups that the user has named, but that no broker has listed.
func (s *survey) missingGroups(ctx context.Context) {
	names, complete := s.groupNames()
	for _, name := range s.Groups {
		why, isDenied := s.denied[name]
		if slices.Contains(names, name) || complete && !isDenied { // then the group has just been deleted
			continue
		}
		if !isDenied {
			why = obstacle{kind: traffic.Unreachable, node: -1, reason: "the group does not exist, or its coordinator could not be asked"}
		}
		s.skip(ctx, members, why, name)
		s.skip(ctx, lag, why, name)
	}
}

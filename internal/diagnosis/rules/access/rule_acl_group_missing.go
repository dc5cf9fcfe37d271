package access

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/acl"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var GroupMissing = &check.Rule{
	Name:     "acl-group-missing",
	Title:    "A reader of a topic may join no group",
	Severity: check.Warning,
	Cause:    "group-acl",
	Needs:    check.ACLs | check.Members | check.Offsets,
	State:    check.OfClients,
	Doc: check.Doc("A topic gets records, and a user has an ACL to read it, but may join no consumer group. " +
		"Brokers do not create a group for such a consumer, so nothing else shows it."),
	Cases: []*check.Case{caseOtherReaders, caseUnusedGroups},
	Find:  findGroupMissing,
}

var (
	caseOtherReaders = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The topic is empty or can have other readers, and the user may need no group."),
	}
	caseUnusedGroups = &check.Case{
		Title:    "A reader of a topic may only join groups that do not exist",
		Severity: check.Notice,
		When:     check.Doc("No group reads the topic, and the user may only join groups that do not exist."),
	}
)

func findGroupMissing(q *check.Pass) {
	p := permissionsOf.Of(q)
	if p == nil {
		return // the ACLs are unknown
	}
	for _, in := range lists.Where(signs.Inflows.Of(q), lists.With(q, isUnread)) {
		if len(consumersOf(p, in.Topic)) > 0 {
			signs.AwaitRecords(q, in.Topic, 1)
		}
	}
	isTold := map[string]bool{}
	all := lists.Where(signs.Inflows.Of(q), func(in *signs.Inflow) bool { return in.Writes > 0 || isSelected(q, in.Topic) })
	for _, in := range append(lists.Where(all, lists.With(q, isUnread)), all...) { // the worse finding about a user is first
		for _, user := range consumersOf(p, in.Topic) {
			if !isTold[user] && !isLockedOut(q, user) {
				isTold[user] = checkGroups(q, p, user, in)
			}
		}
	}
}

// isUnread reports whether it is certain that no group has offsets for a topic, or subscribes to it.
func isUnread(q *check.Pass, in *signs.Inflow) bool {
	_, hasGroup := readers.Of(q)[in.Topic]
	return !hasGroup && q.Summary.Groups == nil && !q.Summary.CanLackGroups()
}

// consumersOf returns the users that were given Read on a topic. The operation All can be meant for a producer.
func consumersOf(p *permissions, name string) (users []string) {
	for _, a := range p.meant.On(topic(name)) {
		isConsumer := a.Operation == acl.Read && !a.Denies && isUser(a.Principal)
		if isConsumer && !a.IsWildcard() {
			users = lists.AppendNew(users, a.Principal)
		}
	}
	return users
}

// checkGroups reports whether it has added a finding about a user of a topic.
func checkGroups(q *check.Pass, p *permissions, user string, in *signs.Inflow) bool {
	if granted := p.granted(user, acl.Read, acl.Group); granted != nil {
		return checkUnusedGroups(q, user, in, granted)
	}
	wanted := acl.Request{Resource: group("GROUP"), Principal: user, Operation: acl.Read}
	attempts := p.meantFor(user, acl.Group)
	if attempts != nil && !attempts[0].IsWildcard() {
		wanted.Name = attempts[0].Name
	}
	r := p.refusalOf(wanted)
	if r == nil || p.isDoubtful(r) {
		return false // it can be allowed in another way
	}
	f := q.Report(signs.Throughout(q), nil, "%s may read topic %s, but the ACLs let it join no consumer group",
		userName(user), words.Quoted(in.Topic))
	f.Subject.Topic, f.Subject.User = in.Topic, user[len(acl.UserType):]
	if r.isExplained() || wanted.Name != "GROUP" {
		p.explain(q, f, r)
	} else {
		f.Say("A consumer needs Read on its group as well, unless it assigns its partitions itself and commits nothing")
		allowGroup(q, f, user, p.unclaimedGroups(q, in.Topic))
	}
	isMissed := isUnread(q, in) && in.Offsets > 0
	if isMissed {
		f.Say("The topic has records, and no group reads it")
	}
	if !r.isExplained() && !isMissed {
		f.Is(caseOtherReaders)
	}
	return true
}

// unclaimedGroups returns the groups that stand still in a topic, and whose names no ACL gives to a user. Those that
// have certainly stopped take precedence.
func (p *permissions) unclaimedGroups(q *check.Pass, name string) []*stoppedGroup {
	all := lists.Where(standstills.Of(q), func(s *stoppedGroup) bool {
		named, _ := p.grantees(acl.Read, group(s.Name))
		return named == nil && slices.Contains(s.topics, name)
	})
	return lists.Or(lists.Where(all, func(s *stoppedGroup) bool { return s.isStopped }), all)
}

// allowGroup adds the command that lets a user join its group, which has a name if only one group can be meant.
func allowGroup(q *check.Pass, f *check.Draft, user string, candidates []*stoppedGroup) {
	if len(candidates) != 1 {
		f.Remedy = "Add an ACL for the {group.id} of the application, in place of GROUP."
		allow(q, f, user, acl.Read, group("GROUP"))
		return
	}
	g := candidates[0].Group
	f.Note("Brokers do not report the user of a member, but %s stands still in that topic, and no ACL names it", words.GroupName(g))
	f.Remedy = "Add the missing ACL, if the group belongs to that user."
	allow(q, f, user, acl.Read, group(g.Name))
}

// checkUnusedGroups is checkGroups for a user that may join some groups.
func checkUnusedGroups(q *check.Pass, user string, in *signs.Inflow, granted []acl.Pattern) bool {
	isUsed := func(pattern acl.Pattern) bool {
		return pattern.IsWildcard() || slices.ContainsFunc(q.Groups(), func(g *model.Group) bool { return pattern.Selects(g.Name) })
	}
	if !isUnread(q, in) || in.Offsets == 0 || slices.ContainsFunc(granted, isUsed) {
		return false // no record is missed, or the application works
	}
	f := q.Report(signs.Throughout(q), nil, "no group reads topic %s, and its reader %s may only join groups that do not exist",
		words.Quoted(in.Topic), userName(user))
	f.Subject.Topic, f.Subject.User = in.Topic, user[len(acl.UserType):]
	f.Is(caseUnusedGroups)
	f.Say("Its ACLs are for %s", words.Some(lists.Map(granted, patternName)))
	f.Remedy = "If the application runs, compare its {group.id} with these names, and add an ACL for it in place of GROUP."
	allow(q, f, user, acl.Read, group("GROUP"))
	return true
}

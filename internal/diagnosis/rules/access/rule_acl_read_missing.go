package access

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/acl"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// mostRefusals is the number of resources that a finding explains.
const mostRefusals = 4

var ReadMissing = &check.Rule{
	Name:     "acl-read-missing",
	Title:    "The ACLs lock a group out",
	Severity: check.Warning,
	Cause:    "topic-acl",
	Needs:    check.ACLs | check.Members | check.Commits | check.Offsets,
	State:    check.OfClients,
	Doc: check.Doc("A group makes no progress, and the ACLs let none of its users read both the group and its topics. " +
		"Its users are those whose ACLs name the group, or else those who may read any group or its topics."),
	Cases: []*check.Case{caseGroupRefused, caseMayPause, caseDoubtful},
	Find:  findReadMissing,
}

var (
	caseGroupRefused = &check.Case{
		Cause: "group-acl",
		When:  check.Doc("The permission on the group is missing."),
	}
	caseMayPause = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The group has no members, and its ACLs can have been removed on purpose."),
	}
)

func findReadMissing(q *check.Pass) {
	p := permissionsOf.Of(q)
	for _, l := range lockouts.Of(q) {
		first := l.refusals[0]
		who := "its user"
		if isUser(first.Principal) {
			who = userName(first.Principal)
		}
		what := words.Some(lists.Map(l.refusals, func(r *refusal) string { return resourceName(r.Resource) }))
		f := q.Report(l.evidence(), nil, "%s cannot consume", words.GroupName(l.Group))
		f.In(l.Group).Explain("the ACLs do not let %s read %s", who, what)
		if len(l.topics) == 1 {
			f.About(lists.Map(l.cursors, signs.CursorPlace))
		}
		for _, r := range l.refusals[:min(len(l.refusals), mostRefusals)] {
			own := *r
			if !isUser(r.Principal) {
				own.Principal = anyUser // the command must not allow everybody
			}
			p.explain(q, f, &own)
		}
		sayUsers(f, l)
		if first.Kind == acl.Group {
			f.Is(caseGroupRefused)
		}
		if !l.hasMembers && !l.isStopped && !first.isExplained() {
			f.Is(caseMayPause)
		}
		if hasOtherRights(p, l) {
			f.Is(caseDoubtful)
		}
	}
}

func sayUsers(f *check.Draft, l *lockout) {
	names := words.Some(lists.Map(l.users, userName))
	if l.isNamed {
		f.Note("Brokers do not report the user of a member. The ACLs of the group name %s", names)
	} else {
		f.Note("Brokers do not report the user of a member. By the ACLs of groups and topics, it can be %s", names)
	}
	f.Note("ACLs do not apply to super.users")
}

// hasOtherRights reports whether something suggests that the refusals do not apply to the members.
func hasOtherRights(p *permissions, l *lockout) bool {
	first := l.refusals[0]
	switch {
	case first.Kind == acl.Group && l.hasMembers:
		return first.deny == nil // their heartbeats need that permission
	case l.isUnassigned():
		return false // the ACLs also explain why they do not see the topic
	case first.Kind == acl.Topic && !l.isNamed && !first.isExplained():
		return l.hasOffsets || p.isDoubtful(first) // such a user can be a tool
	}
	return !slices.ContainsFunc(l.refusals, func(r *refusal) bool { return !p.isDoubtful(r) })
}

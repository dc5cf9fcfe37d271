package portrait

import (
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/acl"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// addAccess adds who may use the groups and topics, if the cluster has ACLs. It returns the principals of the application, as
// far as the ACLs show them.
func (t *sheet) addAccess() (users []string) {
	list := t.q.ACLs.V
	if list == nil || len(list.All()) == 0 {
		return nil
	}
	for _, g := range t.Groups {
		users = append(users, t.addUsers(list, acl.Resource{Kind: acl.Group, Name: g.Name}, acl.Read, "use group")...)
	}
	for _, name := range t.Topics {
		topic := acl.Resource{Kind: acl.Topic, Name: name}
		t.addUsers(list, topic, acl.Read, "read")
		writers := t.addUsers(list, topic, acl.Write, "write to")
		if t.Groups == nil {
			users = append(users, writers...)
		}
	}
	for _, user := range lists.Distinct(users) {
		t.addOutputs(list, user)
	}
	return users
}

// addUsers adds who may do something with a resource, and returns these principals.
func (t *sheet) addUsers(list *acl.List, r acl.Resource, op acl.Operation, verb string) (allowed []string) {
	var denied []string
	for _, a := range lists.Where(list.On(r), func(a *acl.ACL) bool { return a.Covers(op) }) {
		request := acl.Request{Resource: r, Principal: a.Principal, Operation: op}
		switch {
		case a.Denies:
			denied = lists.AppendNew(denied, principalAt(a))
		case list.Allows(request):
			allowed = lists.AppendNew(allowed, a.Principal)
		}
	}
	if allowed == nil {
		isNeeded := (op == acl.Write) == (t.Groups == nil) // by the subject; the other side can be a super user
		t.add(Access, weightIf(isNeeded && !t.Onset.IsZero(), Odd), "No ACL lets anyone %s %s", verb, words.Name(r.Name))
	} else {
		t.add(Access, Ordinary, "%s may %s %s", words.Some(allowed), verb, words.Name(r.Name))
	}
	if denied != nil {
		t.add(Access, Odd, "An ACL denies %s to %s %s", words.Some(denied), verb, words.Name(r.Name))
	}
	return allowed
}

func principalAt(a *acl.ACL) string {
	if a.Host == acl.Wildcard {
		return a.Principal
	}
	return a.Principal + " at " + a.Host
}

// addOutputs adds the topics and the transactional ids of a user who writes.
func (t *sheet) addOutputs(list *acl.List, user string) {
	topics, ids := list.Granted(user, acl.Write, acl.Topic), list.Granted(user, acl.Write, acl.TransactionalID)
	switch {
	case topics == nil && ids == nil:
		t.add(Access, Ordinary, "%s may write to no topic", user)
	case ids == nil:
		t.add(Access, weightIf(!t.Onset.IsZero(), Odd), "%s may write to %s, but no ACL gives it a transactional id", user, namesOf(topics))
	case topics == nil:
		t.add(Access, Odd, "%s may use the transactional id %s, but write to no topic", user, namesOf(ids))
	default:
		t.add(Access, Ordinary, "%s may write to %s, with the transactional id %s", user, namesOf(topics), namesOf(ids))
	}
}

func namesOf(all []acl.Pattern) string {
	return words.Some(lists.Map(all, func(p acl.Pattern) string {
		if p.Prefixed && !strings.HasSuffix(p.Name, "*") {
			return words.Name(p.Name) + "…"
		}
		return words.Name(p.Name)
	}))
}

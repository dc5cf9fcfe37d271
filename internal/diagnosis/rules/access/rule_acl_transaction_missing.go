package access

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/acl"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var TransactionMissing = &check.Rule{
	Name:     "acl-transaction-missing",
	Title:    "The ACLs lock a transactional producer out",
	Severity: check.Warning,
	Cause:    "transaction-acl",
	Needs:    check.ACLs | check.Members | check.Commits | check.Offsets,
	State:    check.OfClients,
	Doc: check.Doc("A topic gets no records or a group stands still, and its user may use no transactional id, or may use one " +
		"but write to no topic. Its other ACLs or the last records of the topic show that it needs transactions."),
	Cases: []*check.Case{caseNoOutput, caseMayNeedNone},
	Find:  findTransactionMissing,
}

var (
	caseNoOutput = &check.Case{
		Cause: "topic-acl",
		When:  check.Doc("The user has a transactional id, but no topic."),
	}
	caseMayNeedNone = &check.Case{
		Severity: check.Notice, Role: check.RoleAside,
		When: check.Doc("The topics of the user have never had a record, and nothing shows whether it needs transactions."),
	}
)

func findTransactionMissing(q *check.Pass) {
	p := permissionsOf.Of(q)
	if p == nil {
		return // the ACLs are unknown
	}
	isTold := map[string]bool{}
	for _, s := range standstills.Of(q) {
		users, isNamed := p.usersOf(s)
		if !isNamed || len(users) > 1 || isLockedOut(q, users[0]) {
			continue // its user is unknown, or fails earlier
		}
		if s.hasOffsets && !s.isStopped {
			continue // its next commit may still come
		}
		if f := checkProcessor(q, p, users[0], s); f != nil {
			isTold[users[0]] = true
			f.In(s.Group)
			f.Say("%s of that user makes no progress", words.Capital(words.GroupName(s.Group)))
		}
	}
	for _, in := range silentTopics.Of(q) {
		users, _ := p.grantees(acl.Write, topic(in.Topic))
		if len(users) != 1 || isTold[users[0]] {
			continue // any of several producers can be the one that pauses
		}
		if p.refusalOf(acl.Request{Resource: topic(in.Topic), Principal: users[0], Operation: acl.Write}) != nil {
			continue // it may not write at all
		}
		if f := checkIDs(q, p, users[0], signs.ProfileOf(q, in.Topic).Shape.Transactional); f != nil {
			isTold[users[0]] = true
			saySilence(q, f, in)
		}
	}
}

// checkProcessor returns the finding about the user of a group that stands still, or nil.
func checkProcessor(q *check.Pass, p *permissions, user string, s *stoppedGroup) *check.Draft {
	ids := p.granted(user, acl.Write, acl.TransactionalID)
	hasOutput := p.granted(user, acl.Write, acl.Topic) != nil
	isOwn := len(p.meantFor(user, acl.TransactionalID)) > 0
	isStreams := signs.Roles.Of(q).Group(s.Group).Is("streams")
	switch {
	case !hasOutput && ids != nil && isOwn:
		f := report(q, user, "may use a transactional id, but the ACLs let it write to no topic").Is(caseNoOutput)
		f.Remedy = "Add an ACL for each topic that the application writes to, in place of TOPIC."
		allow(q, f, user, acl.Write, topic("TOPIC"))
		return f
	case !hasOutput:
		return nil // it only consumes
	case isStreams && slices.Equal(ids, []acl.Pattern{{Resource: transactionalID(s.Name)}}):
		f := report(q, user, "may not use the transactional ids of its Kafka Streams application")
		f.Say("Its ACL is for the literal name %s, but the ids only begin with that", words.Quoted(s.Name))
		addIDs(q, f, user, acl.Pattern{Resource: transactionalID(s.Name + "-"), Prefixed: true})
		return f
	}
	return checkIDs(q, p, user, false)
}

// checkIDs returns the finding about a producer that may use no transactional id, or nil.
func checkIDs(q *check.Pass, p *permissions, user string, wasTransactional bool) *check.Draft {
	wanted := acl.Pattern{Resource: transactionalID("ID")}
	attempts := p.meantFor(user, acl.TransactionalID)
	attempts = lists.Where(attempts, func(a *acl.ACL) bool { return !a.IsWildcard() || a.Covers(acl.Write) }) // tools describe all ids
	if attempts != nil {
		wanted = attempts[0].Pattern
	}
	r := p.refusalOf(acl.Request{Resource: wanted.Resource, Principal: user, Operation: acl.Write})
	if r == nil || p.isDoubtful(r) || p.granted(user, acl.Write, acl.TransactionalID) != nil {
		return nil
	}
	isNeeded := attempts != nil || wasTransactional
	if !isNeeded && producers.Of(q)[user] {
		return nil // it works without transactions
	}
	f := report(q, user, "may write to topics, but the ACLs let it use no transactional id")
	switch {
	case r.isExplained():
		p.explain(q, f, r)
		return f
	case attempts != nil:
		p.sayMissing(f, r)
	case wasTransactional:
		f.Say("The last records of its topic were written in a transaction")
	default:
		f.Is(caseMayNeedNone)
		f.Say("That only matters if it sets transactional.id, or processing.guarantee=exactly_once_v2")
	}
	addIDs(q, f, user, wanted)
	return f
}

func transactionalID(name string) acl.Resource {
	return acl.Resource{Kind: acl.TransactionalID, Name: name}
}

func report(q *check.Pass, user, text string) *check.Draft {
	f := q.Report(signs.Throughout(q), nil, "%s %s", userName(user), text)
	f.Subject.User = user[len(acl.UserType):]
	return f
}

func addIDs(q *check.Pass, f *check.Draft, user string, ids acl.Pattern) {
	f.Remedy = "Add an ACL with Write for the {transactional.id} of the application, or for its prefix."
	add(q, f, &acl.ACL{Pattern: ids, Principal: user, Host: acl.Wildcard, Operation: acl.Write})
}

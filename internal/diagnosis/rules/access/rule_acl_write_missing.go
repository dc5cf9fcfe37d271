package access

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/acl"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var WriteMissing = &check.Rule{
	Name:     "acl-write-missing",
	Title:    "The ACLs lock a producer out",
	Severity: check.Warning,
	Cause:    "topic-acl",
	Needs:    check.ACLs | check.Members | check.Offsets,
	State:    check.OfClients,
	Doc: check.Doc("A topic gets no records, and a DENY or a mistake cancels the ACL of each user that should write to it. "+
		"That only counts if members wait for the topic or you select it, and if it is empty or silent for %v.", leastSilence),
	Cases: []*check.Case{caseNoWriter},
	Find:  findWriteMissing,
}

var caseNoWriter = &check.Case{
	Severity: check.Notice,
	When:     check.Doc("No ACL is meant for a producer of the topic, which is empty or selected."),
}

func findWriteMissing(q *check.Pass) {
	p := permissionsOf.Of(q)
	if p == nil {
		return // the ACLs are unknown
	}
	for _, in := range silentTopics.Of(q) {
		users := lists.Or(p.grantees(acl.Write, topic(in.Topic)))
		all := lists.Map(users, func(user string) *refusal {
			return p.refusalOf(acl.Request{Resource: topic(in.Topic), Principal: user, Operation: acl.Write})
		})
		if all == nil {
			addNoWriter(q, p, in)
		} else if !slices.Contains(all, nil) {
			f := q.Report(signs.Throughout(q), nil, "the ACLs do not let %s write to topic %s", userName(users[0]), words.Quoted(in.Topic))
			saySilence(q, f, in)
			p.explain(q, f, all[0])
		}
	}
}

func addNoWriter(q *check.Pass, p *permissions, in *signs.Inflow) {
	r := p.refusalOf(acl.Request{Resource: topic(in.Topic), Principal: anyUser, Operation: acl.Write})
	isOfInterest := in.Offsets == 0 || isSelected(q, in.Topic) && q.Summary.Groups == nil
	if r == nil || p.isDoubtful(r) || !isOfInterest {
		return // its producers can be allowed in another way, and pause
	}
	f := q.Report(signs.Throughout(q), nil, "no ACL lets an application write to topic %s", words.Quoted(in.Topic))
	f.Is(caseNoWriter)
	saySilence(q, f, in)
	f.Remedy = "Unless its producer is an administrator or in super.users, add an ACL with its user in place of NAME."
	allow(q, f, anyUser, acl.Write, r.Resource)
}

package acl

import (
	"cmp"
	"slices"
)

// List is a set of ACLs. It never changes.
type List struct {
	all         []*ACL
	byPattern   map[Pattern][]*ACL
	byPrincipal map[string][]*ACL
}

// NewList returns the list of some ACLs, which the caller must not change afterwards.
func NewList(all []*ACL) *List {
	l := &List{slices.SortedStableFunc(slices.Values(all), compare), map[Pattern][]*ACL{}, map[string][]*ACL{}}
	for _, a := range l.all {
		l.byPattern[a.Pattern] = append(l.byPattern[a.Pattern], a)
		l.byPrincipal[a.Principal] = append(l.byPrincipal[a.Principal], a)
	}
	return l
}

// compare fixes an order, because that of a response depends on hashes.
func compare(a, b *ACL) int {
	return cmp.Or(cmp.Compare(a.Principal, b.Principal), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name),
		cmp.Compare(a.Operation, b.Operation), cmp.Compare(a.Host, b.Host))
}

// All returns the ACLs in the order of their principals. The caller must not change them.
func (l *List) All() []*ACL { return l.all }

// Of returns the ACLs that apply to a principal.
func (l *List) Of(principal string) []*ACL {
	if principal == Everyone {
		return l.byPrincipal[Everyone]
	}
	return slices.Concat(l.byPrincipal[principal], l.byPrincipal[Everyone])
}

// On returns the ACLs that apply to a resource, from the narrowest pattern to the widest. The result is not nil.
func (l *List) On(r Resource) []*ACL {
	all := append([]*ACL{}, l.byPattern[Pattern{Resource: r}]...)
	for n := len(r.Name); n > 0; n-- {
		all = append(all, l.byPattern[Pattern{Resource{r.Kind, r.Name[:n]}, true}]...)
	}
	if r.Name != Wildcard {
		all = append(all, l.byPattern[Pattern{Resource: Resource{r.Kind, Wildcard}}]...)
	}
	return all
}

// Request is something that a client wants to do.
type Request struct {
	Resource
	Principal string
	Host      string // see ACL.IsFrom
	Operation Operation
}

// Verdict is the result of a Request.
type Verdict int

// The verdicts.
const (
	Allowed     Verdict = iota
	Denied              // by a DENY
	NotAllowed          // the resource has ACLs, but none applies
	Unprotected         // the resource has no ACLs, so brokers refuse the request unless allow.everyone.if.no.acl.found is true
)

// Decide returns the verdict on a request, with the ACL that allows or denies it, or nil.
func (l *List) Decide(r Request) (Verdict, *ACL) {
	verdict, reason := Unprotected, (*ACL)(nil)
	for _, a := range l.On(r.Resource) {
		applies := a.IsFor(r.Principal) && a.IsFrom(r.Host) && a.Covers(r.Operation)
		switch {
		case applies && a.Denies:
			return Denied, a
		case reason != nil:
		case applies:
			verdict, reason = Allowed, a
		default:
			verdict = NotAllowed
		}
	}
	return verdict, reason
}

// Allows reports whether an ACL allows a request, and none denies it.
func (l *List) Allows(r Request) bool {
	verdict, _ := l.Decide(r)
	return verdict == Allowed
}

// Granted returns the patterns in which a principal may use at least one resource of a kind, from some host.
func (l *List) Granted(principal string, op Operation, kind Kind) (all []Pattern) {
	for _, a := range l.Of(principal) {
		grants := a.Kind == kind && !a.Denies && a.Covers(op)
		if !grants || slices.Contains(all, a.Pattern) {
			continue
		}
		example := a.Resource
		if a.Prefixed {
			example.Name += "\x00" // a DENY for the prefix as a literal name leaves the longer ones
		}
		if a.IsFrom("") && l.Allows(Request{example, principal, "", op}) {
			all = append(all, a.Pattern)
		}
	}
	return all
}

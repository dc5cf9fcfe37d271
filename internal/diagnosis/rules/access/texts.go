package access

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/acl"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// anyUser stands for a principal that is unknown.
const anyUser = "User:NAME"

var caseDoubtful = &check.Case{
	Severity: check.Notice, Role: check.RoleAside,
	When: check.Doc("The application can have another user, or be allowed without an ACL."),
}

// flawTexts continue the description of an ACL.
var flawTexts = map[acl.Flaw]string{
	acl.StarInPrefix:  "in a prefixed pattern, * is an ordinary character",
	acl.StarInLiteral: "* is only a wildcard if it is the whole name",
	acl.PaddedName:    "the quotes or spaces are part of the name",
	acl.PaddedUser:    "the quotes or spaces are part of the principal",
	acl.UserTypeCase:  "the type of a principal is User, in this case",
	acl.DoubleType:    "the principal has its type twice",
	acl.StarInUser:    "only User:* is a wildcard for principals",
	acl.SpacedSubject: "brokers write the subject of a certificate without spaces after its commas",
	acl.HostIsName:    "its host is no IP address",
	acl.ShortAddress:  "brokers compare IPv6 addresses as texts, in lower case and without ::",
}

func resourceName(r acl.Resource) string { return r.Kind.String() + " " + words.Quoted(r.Name) }

func patternName(p acl.Pattern) string {
	if p.Prefixed {
		return "the prefixed " + resourceName(p.Resource)
	}
	return resourceName(p.Resource)
}

// userName returns a principal as it is, unless that would hide a part of it.
func userName(principal string) string {
	if quoted := words.Quoted(principal); strings.Contains(principal, " ") || quoted != `"`+principal+`"` {
		return quoted
	}
	return principal
}

// aclName returns `Read on topic "orders" for User:app`.
func aclName(a *acl.ACL) string {
	text := fmt.Sprintf("%v on %s for %s", a.Operation, patternName(a.Pattern), userName(a.Principal))
	if a.Host != acl.Wildcard {
		text += " from " + words.Quoted(a.Host)
	}
	return text
}

func (m *mistake) say(f *check.Draft) {
	noun := "ACL"
	if m.given.Denies {
		noun = "DENY"
	}
	f.Say("The %s with %s has no effect: %s", noun, aclName(m.given), flawTexts[m.Flaw])
}

// explain adds the reason for a refusal, and the commands that end it.
func (p *permissions) explain(q *check.Pass, f *check.Draft, r *refusal) {
	needed := acl.ACL{Pattern: acl.Pattern{Resource: r.Resource}, Principal: r.Principal, Host: acl.Wildcard, Operation: r.Operation}
	switch elsewhere := p.fromOtherHosts(r); {
	case r.deny != nil:
		f.Say("A DENY of %s overrides every ALLOW", aclName(r.deny))
		f.Remedy = "If the DENY is not meant for this application, remove it, or replace it with a narrower one."
		change(q, f, "--remove", r.deny, "lifts the DENY of "+scope(r.deny, "for"))
		return
	case r.mistake != nil:
		r.mistake.say(f)
		f.Remedy = "Add the ACL as it was meant, and remove the one that has no effect."
		r.mistake.repair(q, f, r.Host)
		return
	case elsewhere != nil:
		f.Say("The ACL with %s on %s only applies from %s, and the client is at %s",
			r.Operation, resourceName(r.Resource), words.Some(elsewhere), r.Host)
		needed.Host = r.Host
	default:
		p.sayMissing(f, r)
	}
	f.Remedy = cmp.Or(f.Remedy, "Add the missing ACL.")
	add(q, f, &needed)
}

// fromOtherHosts returns the hosts from which a request would be allowed.
func (p *permissions) fromOtherHosts(r *refusal) (hosts []string) {
	for _, a := range p.given.On(r.Resource) {
		isMatch := a.IsFor(r.Principal) && a.Covers(r.Operation)
		if isMatch && !a.Denies && r.Host != "" {
			hosts = append(hosts, words.Quoted(a.Host))
		}
	}
	return hosts
}

// sayMissing adds what the ACLs of a resource allow in place of a request.
func (p *permissions) sayMissing(f *check.Draft, r *refusal) {
	allows := lists.Where(p.given.On(r.Resource), func(a *acl.ACL) bool { return !a.Denies })
	own := lists.Where(allows, func(a *acl.ACL) bool { return a.IsFor(r.Principal) })
	twin := slices.IndexFunc(allows, func(a *acl.ACL) bool {
		return strings.EqualFold(a.Principal, r.Principal) && a.Covers(r.Operation)
	})
	switch name := resourceName(r.Resource); {
	case twin >= 0:
		f.Say("The ACL with %s is for another user, because the case of a principal matters", aclName(allows[twin]))
	case own != nil:
		operations := lists.Map(own, func(a *acl.ACL) string { return a.Operation.String() })
		f.Say("On %s, its ACLs allow %s, but not %v", name, words.Some(operations), r.Operation)
	case r.verdict == acl.Unprotected:
		f.Say("No ACL matches %s, so brokers refuse it unless allow.everyone.if.no.acl.found is true", name)
	default:
		f.Say("No ACL allows it %v on %s", r.Operation, name)
	}
}

// repair adds the commands that replace an ACL with the one that was meant. The host of its client can be "".
func (m *mistake) repair(q *check.Pass, f *check.Draft, host string) {
	meant := *m.meant
	if m.Flaw == acl.StarInUser {
		meant.Principal = anyUser
	}
	if meant.Host == acl.Wildcard && m.given.Host != acl.Wildcard { // the wildcard would allow more than was meant
		meant.Host = cmp.Or(host, "ADDRESS")
	}
	add(q, f, &meant)
	change(q, f, "--remove", m.given, "removes the ACL that has no effect")
}

// allow adds the command that allows an operation from all hosts.
func allow(q *check.Pass, f *check.Draft, user string, op acl.Operation, r acl.Resource) {
	add(q, f, &acl.ACL{Pattern: acl.Pattern{Resource: r}, Principal: user, Host: acl.Wildcard, Operation: op})
}

// add adds the command that adds an ACL.
func add(q *check.Pass, f *check.Draft, a *acl.ACL) {
	verb := "grants "
	if a.Denies {
		verb = "denies "
	}
	change(q, f, "--add", a, verb+scope(a, "to"))
}

// scope is like aclName, but spells out wildcards and prefixes, whose reach is the risk of a change.
func scope(a *acl.ACL, preposition string) string {
	resources, users := resourceName(a.Resource), userName(a.Principal)
	switch {
	case a.Kind == acl.Cluster:
		resources = "the cluster"
	case a.Prefixed:
		resources = a.Kind.String() + "s starting with " + words.Quoted(a.Name)
	case a.Name == acl.Wildcard:
		resources = "all " + a.Kind.String() + "s"
	}
	if a.Principal == acl.UserType+acl.Wildcard {
		users = "all users"
	}
	if a.Host != acl.Wildcard {
		users += " from " + words.Quoted(a.Host)
	}
	return fmt.Sprintf("%v on %s %s %s", a.Operation, resources, preposition, users)
}

// change adds the command that adds or removes an ACL. An administrator has to run it.
func change(q *check.Pass, f *check.Draft, action string, a *acl.ACL, risk string) {
	permission := "--allow"
	if a.Denies {
		permission = "--deny"
	}
	command := []string{
		"kafka-acls.sh", "--bootstrap-server=" + cmp.Or(signs.BrokerAddress.Of(q), "ADDR"), "--command-config=admin.properties",
		action, permission + "-principal=" + a.Principal,
	}
	if a.Host != acl.Wildcard {
		command = append(command, permission+"-host="+a.Host)
	}
	command = append(command, "--operation="+a.Operation.String())
	switch a.Kind {
	case acl.Cluster:
		command = append(command, "--cluster")
	case acl.Topic, acl.Group, acl.TransactionalID:
		command = append(command, "--"+strings.ReplaceAll(a.Kind.String(), " ", "-")+"="+a.Name)
	default:
		return // the options of other kinds differ between releases
	}
	if a.Prefixed {
		command = append(command, "--resource-pattern-type=prefixed")
	}
	if isReachable(a) {
		f.Repair(risk, command...)
	}
}

// isReachable reports whether kafka-acls.sh can name an ACL. It trims its arguments, and would change another one.
func isReachable(a *acl.ACL) bool {
	return !slices.ContainsFunc([]string{a.Name, a.Principal, a.Host}, func(s string) bool { return s != strings.TrimSpace(s) })
}

package signs

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/framework"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Clients returns the clients for which a condition holds, without nodes.
func Clients(q *check.Pass, holds func(*model.Client) bool) []*model.Client {
	return lists.Where(q.Clients(), func(c *model.Client) bool { return !c.IsNode && holds(c) })
}

// LibraryOf returns the library of a client, which may be nil.
func LibraryOf(q *check.Pass, c *model.Client) cause.Library {
	if c == nil {
		return cause.Unknown
	}
	l := cmp.Or(q.Causes.Detect(c.Software, c.ID), q.Causes.DetectAssignor(c.Assignor))
	if l == cause.Java && Roles.Of(q).Client(c).Is(string(cause.Spring)) {
		return cause.Spring
	}
	return l
}

// LibraryIn is LibraryOf for a client in a group, either of which can be absent. Most libraries do not name themselves
// to a coordinator, but a log of the group shows them. Without a client, all members of the group must have the same.
func LibraryIn(q *check.Pass, group string, c *model.Client) cause.Library {
	own, logged := LibraryOf(q, c), q.Libraries[group]
	if g := q.Group(group); c == nil && g != nil {
		all := slices.Compact(lists.Map(Members(g), func(m *model.Member) cause.Library { return LibraryOf(q, m.Client) }))
		if len(all) == 1 {
			own = all[0]
		}
	}
	if g := q.Group(group); g != nil {
		own = cmp.Or(own, q.Causes.DetectAssignor(g.Assignor.V))
	}
	if own == cause.Java && logged == cause.Spring {
		return logged
	}
	return cmp.Or(own, logged)
}

// HasDefaultID reports whether a client has the id that its library or tool has chosen.
func HasDefaultID(q *check.Pass, c *model.Client) bool {
	return c.ID == "" || c.ID == ConsoleConsumer || q.Causes.Detect("", c.ID) != cause.Unknown
}

// Roles has the parts that clients, groups and transactions play in frameworks.
var Roles = check.NewSign(func(q *check.Pass) *model.Roles { return q.Roles() })

// RoleOf returns the role of the client of a finding, or else that of its transactional id or its group.
func RoleOf(q *check.Pass, f *check.Draft) framework.Role {
	all := Roles.Of(q)
	return cmp.Or(all.Client(f.Client), all.Transaction(q.Transaction(f.Subject.Transaction)),
		all.Group(q.Group(f.Subject.Group)))
}

// ConsoleConsumer is the client id of kafka-console-consumer.sh.
const ConsoleConsumer = "console-consumer"

// Matches reports whether one of some names fits a pattern of package path, in which a slash is not special.
func Matches(pattern string, names []string) bool {
	withoutSlashes := func(text string) string { return strings.ReplaceAll(text, "/", "\uffff") }
	return slices.ContainsFunc(names, func(name string) bool {
		ok, _ := path.Match(withoutSlashes(pattern), withoutSlashes(name)) // a name can be an invalid pattern
		return ok || name == pattern
	})
}

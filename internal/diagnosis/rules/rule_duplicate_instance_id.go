package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var duplicateInstanceID = &rule{
	name:     "duplicate-instance-id",
	severity: failure,
	cause:    "duplicate-instance-id",
	needs:    traffic.Bodies,
	errors:   []string{"FENCED_INSTANCE_ID", "UNRELEASED_INSTANCE_ID"},
	doc:      doc("A static member is fenced, or replaced while it runs, or cannot join because its instance id is in use."),
	find:     findDuplicateInstanceID,
}

func findDuplicateInstanceID(q *inquiry) {
	for _, all := range groupBy(q.failures(), func(x *model.Failure) string { return x.Group }) {
		v := &model.Evidence{}
		for _, x := range all {
			v.Merge(&x.Evidence)
		}
		x := all[0]
		clients, instance := each(all, func(x *model.Failure) string { return x.Client.Name() }), ""
		if g := q.Group(x.Group); g != nil {
			for _, m := range members(g) {
				if m.Client == x.Client {
					instance = cmp.Or(m.Instance, instance)
				}
			}
			instance = cmp.Or(g.Fenced, instance)
			clients = append(clients, each(where(members(g), func(m *model.Member) bool { return m.Instance == instance && m.Client != nil }), (*model.Member).Name)...)
		}
		f := q.add(v, x.Client, "two consumers of group %s have the same %s", x.Group, strings.TrimSpace("group.instance.id "+instance))
		f.Subject.Group = x.Group
		f.say("The coordinator refused one of them %s with %s. The clients are %s", howOften(v), x.Error, some(clients))
		if x.Error == "UNRELEASED_INSTANCE_ID" && x.Recovered && x.Longest < lasting {
			f.Severity = notice // the last instance had not left yet
		}
	}
	for _, g := range q.Groups() {
		oustedMembers(q, g)
	}
}

// oustedMembers finds static members that replace each other. Requests in versions without the
// instance id only get UNKNOWN_MEMBER_ID, after which the client takes its place back.
func oustedMembers(q *inquiry, g *model.Group) {
	all := where(g.Former, func(m *model.Member) bool { return m.Left.Ousted && m.Left.Returned })
	if len(all) == 0 || slices.ContainsFunc(q.failures(), func(x *model.Failure) bool { return x.Group == g.Name }) {
		return
	}
	v, m := seenAt(each(all, leftSeen)...), all[0]
	f := q.add(v, m.Client, "two consumers of group %s have the same group.instance.id %s", g.Name, m.Instance).in(g)
	same := where(members(g), func(o *model.Member) bool { return o.Instance == m.Instance })
	f.say("One fenced the other %s, which got UNKNOWN_MEMBER_ID and joined again. The clients are %s", howOften(v), memberNames(same))
}

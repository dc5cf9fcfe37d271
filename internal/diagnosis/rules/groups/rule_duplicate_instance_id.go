package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// releaseTime is for how long a new instance may wait until the last one has left.
const releaseTime = 8 * time.Second

var DuplicateInstanceID = &check.Rule{
	Name:     "duplicate-instance-id",
	Title:    "Consumers share an instance id",
	Severity: check.Error,
	Cause:    "duplicate-instance-id",
	Needs:    check.Outcomes,
	OrNeeds:  check.Members,
	Errors:   []string{"FENCED_INSTANCE_ID", "UNRELEASED_INSTANCE_ID"},
	Doc: check.Doc("A static member is fenced, or replaced while it runs, or cannot join because its instance id is in " +
		"use."),
	Cases: []*check.Case{caseReleased, caseSameClient},
	Find:  findDuplicateInstanceID,
}

var caseReleased = &check.Case{
	Severity: check.Notice,
	When:     check.Doc("The id is released within %v.", releaseTime),
}

var caseSameClient = &check.Case{
	Severity: check.Warning,
	When:     check.Doc("The coordinator lists one member after the other for the id, which can be restarts."),
}

func findDuplicateInstanceID(q *check.Pass) {
	refused := map[string]bool{}
	for _, all := range lists.GroupBy(signs.Failures(q), failedGroup) {
		x, g := all[0], groupNamed(q, all[0].Group)
		refused[g.Name] = true
		v := check.Merged(all, func(x *model.Failure) *model.Evidence { return &x.Evidence })
		instance := g.Fenced
		for _, m := range lists.Where(signs.Members(g), func(m *model.Member) bool { return m.Client == x.Client }) {
			instance = cmp.Or(instance, m.Instance) // old versions of requests lack it
		}
		f := sharedInstance(q, v, g, instance, lists.Map(all, func(x *model.Failure) *model.Client { return x.Client }))
		f.Say("The coordinator refused one of them %s with %s", words.HowOften(v), x.Error)
		if x.Error == "UNRELEASED_INSTANCE_ID" && x.Recovered && x.Longest < releaseTime {
			f.Is(caseReleased) // the last instance had not left yet
		}
	}
	// Requests in versions without the instance id only get UNKNOWN_MEMBER_ID, after which the client takes its place back.
	for _, g := range q.Groups() {
		takeTurns(q, g)
		all := lists.Where(g.Former, func(m *model.Member) bool { return m.Left.Ousted && m.Left.Returned })
		if len(all) > 0 && !refused[g.Name] {
			v := check.SeenAt(lists.Map(all, leftSeen)...)
			f := sharedInstance(q, v, g, all[0].Instance, []*model.Client{all[0].Client})
			f.Say("One fenced the other %s, which got UNKNOWN_MEMBER_ID and joined again", words.HowOften(v))
		}
	}
}

// sharedInstance adds a finding about clients that were refused for an instance id, which is "" if it is unknown.
func sharedInstance(q *check.Pass, v *model.Evidence, g *model.Group, instance string, refused []*model.Client) *check.Draft {
	f := q.Report(v, refused[0], "two consumers of %s {have|had} the same group.instance.id", words.GroupName(g)).In(g)
	names := lists.Map(refused, func(c *model.Client) string { return words.Quoted(c.Name()) })
	if instance != "" {
		f.Say("That id is %s", words.Quoted(instance))
		names = append(names,
			lists.Map(lists.Where(signs.Members(g), func(m *model.Member) bool { return m.Instance == instance }),
				words.MemberName)...)
	}
	if slices.ContainsFunc(names, func(name string) bool { return name != names[0] }) {
		f.Say("The clients are %s", words.Some(names))
	}
	signs.SeeMembers(f, g)
	return f
}

// takeTurns adds the instance ids for which the coordinator keeps listing new members.
func takeTurns(q *check.Pass, g *model.Group) {
	static := lists.Where(signs.Members(g), func(m *model.Member) bool { return m.Lineage != 0 && m.Instance != "" })
	for _, same := range lists.GroupBy(static, func(m *model.Member) string { return m.Instance }) {
		replaced := lists.Where(same, func(m *model.Member) bool { return m.Left.How == model.Replaced })
		turns := slices.Compact(lists.Map(same, identity))
		hasReturned := len(turns) > len(lists.GroupBy(same, identity))
		if n := len(lists.Where(replaced, isFleeting)); n == 0 || n == 1 && !hasReturned {
			continue // each restart replaces a static member
		}
		v := check.SeenAt(lists.Map(replaced, leftSeen)...)
		f := sharedInstance(q, v, g, same[0].Instance, []*model.Client{same[0].Client})
		f.Say("A new member took it over %s, from %s", words.HowOften(v),
			words.Some(lists.Map(same, func(m *model.Member) string { return m.Client.Host })))
		if !hasReturned {
			f.Is(caseSameClient)
			f.Retitle("%s, or one {keeps|kept} restarting", f.Text)
		}
	}
}

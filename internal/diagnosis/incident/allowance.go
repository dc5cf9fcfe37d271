package incident

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// AnyRule is the rule of an Allowance for all findings about a subject.
const AnyRule = "*"

// Allowance accepts the findings of a rule.
type Allowance struct {
	Rule    string
	Subject string // a pattern for any name in a finding, or OnlyGroup and a pattern for its group; "" for all findings
}

// OnlyGroup begins a subject that no topic or client of the same name matches.
const OnlyGroup = "group="

// String returns RULE or RULE:SUBJECT.
func (a Allowance) String() string { return strings.TrimSuffix(a.Rule+":"+a.Subject, ":") }

// Accepts reports whether the allowance names a finding.
func (a Allowance) Accepts(f *finding.Finding) bool {
	if a.Rule != f.Rule && a.Rule != AnyRule {
		return false
	}
	if group, ok := strings.CutPrefix(a.Subject, OnlyGroup); ok && signs.Matches(group, []string{f.Subject.Group}) {
		return f.Subject.Group != ""
	}
	return a.Subject == "" || signs.Matches(a.Subject, f.Subject.Names())
}

// Narrowest returns the allowance for a finding that accepts the fewest others in a later run.
func Narrowest(f *finding.Finding) Allowance {
	a := Allowance{Rule: f.Rule}
	group := f.Subject.Group
	switch {
	case group == "":
		a.Subject = cmp.Or(f.Subject.Names()...)
	case slices.Contains(f.Topics(), group): // the name alone would accept all readers of that topic
		a.Subject = OnlyGroup + group
	default:
		a.Subject = signs.GeneratedID().ReplaceAllString(group, "*")
	}
	if a.Subject == "*" {
		a.Subject = group // nothing of the name would be left
	}
	return a
}

// allowanceFor returns the allowance for a finding, or nil. An effect has the allowance of its cause, unless it is damage, or the
// cause is about another group.
func allowanceFor(f *finding.Finding, allowed []Allowance) *Allowance {
	if i := slices.IndexFunc(allowed, func(a Allowance) bool { return a.Accepts(f) }); i >= 0 {
		return &allowed[i]
	}
	if f.Parent == nil || f.Kind == finding.Damage || !agree(f.Parent.Subject.Group, f.Subject.Group) {
		return nil
	}
	return allowanceFor(f.Parent, allowed)
}

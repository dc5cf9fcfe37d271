package report

import (
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/incident"
	"github.com/kscope/kscope/internal/diagnosis/rules"
)

// Description describes a rule.
type Description struct {
	Name     string
	Title    string
	Severity finding.Severity
	Kind     finding.Kind
	Cause    string // id in package cause; "" if it depends on the error
	Evidence string
	Cases    []CaseDescription // later cases take precedence
	Needs    check.Facts
	OrNeeds  check.Facts
	Follows  []string
	Limits   []string // the limits of the triage, in sentences
}

// CaseDescription describes a case of a rule. Empty fields are inherited from the rule, or from an earlier case that holds.
type CaseDescription struct {
	When     string `json:"when"`
	Severity string `json:"severity,omitempty"`
	Cause    string `json:"cause,omitempty"`
}

// Descriptions returns all rules, causes before their effects.
func Descriptions() []Description {
	return lists.Map(incident.InOrder(rules.All()), func(r *check.Rule) Description {
		return Description{
			Name: r.Name, Title: r.Title, Severity: r.Severity.After(finding.Notice), Kind: r.Kind, Cause: r.Cause,
			Evidence: r.Doc.String(), Cases: lists.Map(r.Cases, describeCase),
			Needs: r.Needs, OrNeeds: r.OrNeeds, Follows: incident.CausesOf(r.Name), Limits: incident.LimitsOf(r),
		}
	})
}

func describeCase(c *check.Case) CaseDescription {
	d := CaseDescription{When: c.When.String(), Severity: c.Severity.String(), Cause: c.Cause}
	if c.Role&check.RoleNeedsHarm != 0 {
		d.Severity = "notice if records flow as usual"
	}
	if c.Role&check.RoleSuspect != 0 {
		d.Severity = "notice, unless its group or topic is named"
	}
	return d
}

// String returns the condition, followed by what it changes.
func (c CaseDescription) String() string {
	var changes []string
	if c.Severity != "" {
		changes = append(changes, c.Severity)
	}
	if c.Cause != "" {
		changes = append(changes, "cause "+c.Cause)
	}
	return c.When + inParentheses(strings.Join(changes, ", "))
}

// Source is an input of the diagnosis.
type Source struct {
	Name, Phrase string
	Facts        check.Facts
}

var sources = []Source{
	{"traffic", "traffic", check.InTraffic},
	{"tables", "the tables of -o parquet", check.InTables},
	{"cluster", "a running cluster", check.InRounds},
	{"history", "the history of a cluster", check.InHistory},
}

// Sources returns the sources that have the facts which the rule needs.
func (d Description) Sources() []Source {
	return lists.Where(sources, func(s Source) bool { return s.Facts.Suffice(d.Needs, d.OrNeeds) })
}

package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

// rule describes a problem.
type rule struct {
	name     string
	severity finding.Severity // of its findings, unless they have reasons for another one
	cause    string           // id in package cause, unless the finding has a better one
	about    string           // the evidence, for the documentation
	rows     bool             // it needs no messages, and so also works with tables
	follows  []string         // earlier rules of which it can be an effect
	errors   []string         // it explains these errors, which failing-requests then leaves out

	// A rule either asks the model, or counts exchanges.
	find  func(*inquiry)
	count *counter
}

const (
	notice  = finding.Notice
	warning = finding.Warning
	failure = finding.Error
)

// table returns all rules. Causes come before their effects.
func table() []*rule {
	return slices.Concat(connectionRules(), clusterRules(), accessRules(), producerRules(), groupRules(), consumerRules(), describedRules(), requestRules(), tuningRules())
}

// Description describes a rule.
type Description struct {
	Name     string
	Severity finding.Severity
	Cause    string // id in package cause; "" if it depends on the error
	Evidence string
	Needs    traffic.Need
	Follows  []string
}

// Descriptions returns all rules, causes before their effects.
func Descriptions() (all []Description) {
	for _, r := range table() {
		d := Description{r.name, r.severity, r.cause, r.about, traffic.Bodies, r.follows}
		if !r.rows {
			d.Needs |= traffic.Messages
		}
		all = append(all, d)
	}
	return all
}

package rules

import (
	"fmt"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// rule describes a problem. See the documentation of the package for its file.
type rule struct {
	name     string
	title    string           // what it means, in a few words
	severity finding.Severity // of its findings, unless they have reasons for another one
	kind     finding.Kind
	cause    string       // id in package cause, unless the finding has a better one
	needs    traffic.Need // with Bodies alone, it also works with tables
	asked    scope        // whether it applies to a cluster that kscope asks
	follows  []*rule      // earlier rules of which it can be an effect
	doc      description
	// remainder is set for what an account has left over, whatever the cause. It can follow any rule.
	remainder bool
	// timeless reports that the fault delays nothing, so that it cannot explain a remainder.
	timeless bool

	// errors are those that it explains, and that failing-requests therefore leaves out. If explains
	// is not nil, that is only the case for the failures that it selects.
	errors   []string
	explains func(*inquiry, *model.Failure) bool

	// A rule either asks the model, or counts exchanges.
	find  func(*inquiry)
	count *counter
}

const (
	notice  = finding.Notice
	warning = finding.Warning
	failure = finding.Error
)

// scope is what a rule describes in a cluster that kscope asks. Rules without one need the requests of
// clients, and would only describe kscope itself.
type scope int

const (
	aboutNodes   scope = iota + 1 // brokers and replicas
	aboutClients                  // groups and transactions
)

// description is the evidence that a rule needs, with its thresholds.
type description struct {
	format     string
	thresholds []any
}

// doc returns a description. Each %v in the format stands for a constant that the rule uses.
func doc(format string, thresholds ...any) description { return description{format, thresholds} }

func (d description) String() string {
	values := each(d.thresholds, func(v any) any {
		switch v := v.(type) {
		case time.Duration:
			return strings.Replace(duration(v), ".0 ", " ", 1)
		case int:
			return number(v)
		}
		return v
	})
	return fmt.Sprintf(d.format, values...)
}

// percent is a threshold for a share.
type percent int64

func (p percent) String() string { return fmt.Sprintf("%d %%", int64(p)) }

// reached reports whether a part is at least this share of a whole.
func (p percent) reached(part, whole int64) bool {
	return float64(part)*100 >= float64(whole)*float64(p)
}

// Description describes a rule.
type Description struct {
	Name     string
	Title    string
	Severity finding.Severity
	Kind     finding.Kind
	Cause    string // id in package cause; "" if it depends on the error
	Evidence string
	Needs    traffic.Need
	Asked    bool // it also applies to a cluster that kscope asks
	Follows  []string
}

// Descriptions returns all rules, causes before their effects.
func Descriptions() []Description {
	return each(table(), func(r *rule) Description {
		follows := each(r.follows, func(cause *rule) string { return cause.name })
		return Description{r.name, r.title, r.severity, r.kind, r.cause, r.doc.String(), r.needs | traffic.Bodies, r.asked != 0, follows}
	})
}

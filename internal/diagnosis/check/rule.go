package check

import (
	"fmt"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// Rule describes a problem. Package rules describes the form of its file.
type Rule struct {
	Name     string
	Title    string // what it means, in a few words
	Severity Level  // unless a case has another one
	Kind     finding.Kind
	Fate     string // of the records, if the kind is Damage; see [finding.Toll]
	Cause    string // id in package cause; the same applies
	Role     Role
	Cases    []*Case // later ones take precedence
	Needs    Facts
	OrNeeds  Facts       // other facts that show the same, or 0
	Traits   model.Trait // without which it does not apply to a cluster
	State    Scope
	Doc      Text

	// Errors are those that it explains, and that failing-requests therefore leaves out. If explains
	// is not nil, that is only the case for the failures that it selects.
	Errors   []string
	Explains func(*Pass, *model.Failure) bool

	// IsCorrected is for a mistake of a program that shows only now and then. A watch keeps its warning until it holds.
	IsCorrected func(*Pass, *finding.Finding) bool

	// A rule either asks the model, or counts exchanges. One with both counts only those of clients. One with
	// neither needs Quorum, and the source has its findings.
	Find  func(*Pass)
	Count *Counter
}

// Scope is the part of a cluster whose state a rule describes. Its findings hold until the state changes. Rules without
// one describe events, and their findings are over when these stop.
type Scope int

const (
	OfNodes   Scope = iota + 1 // brokers and replicas
	OfClients                  // groups and transactions
)

// Text is the evidence that a rule needs, with its thresholds.
type Text struct {
	format     string
	thresholds []any
}

// Doc returns a description. Each %v in the format stands for a constant that the rule uses.
func Doc(format string, thresholds ...any) Text { return Text{format, thresholds} }

// String returns the form for sentences.
func (d Text) String() string {
	values := lists.Map(d.thresholds, func(v any) any {
		switch v := v.(type) {
		case time.Duration:
			return strings.Replace(words.Duration(v), ".0 ", " ", 1)
		case int:
			return words.Number(v)
		}
		return v
	})
	return fmt.Sprintf(d.format, values...)
}

// Percent is a threshold for a share.
type Percent int64

// String returns the form for sentences.
func (p Percent) String() string { return fmt.Sprintf("%d %%", int64(p)) }

// Reached reports whether a part is at least this share of a whole.
func (p Percent) Reached(part, whole int64) bool {
	return float64(part)*100 >= float64(whole)*float64(p)
}

package incident

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// Accept returns findings in which the incidents that the user knows are usual. The baseline may be nil.
func Accept(all []finding.Finding, allowed []Allowance, b *Baseline) []finding.Finding {
	if len(allowed) == 0 && b == nil {
		return all
	}
	all = slices.Clone(all)
	for _, in := range finding.Split(all) {
		acceptIncident(in, allowedIn(in, allowed), b)
	}
	return finding.SortIncidents(all)
}

func acceptIncident(in []finding.Finding, allowed []*Allowance, b *Baseline) {
	known, isOpen := make([]bool, len(in)), false
	for i := range in {
		f := &in[i]
		if allowed[i] != nil {
			f.Accepted = finding.Acceptance{By: finding.ByAllowance, Severity: f.Severity.String()}
			continue
		}
		var change string
		known[i], change = b.covers(f)
		if change != "" && f.Severity > finding.Notice {
			f.Evidence = f.Evidence.With(finding.Supporting, "This is worse than in the baseline, where "+change+".")
		}
		matters := i == 0 || f.Severity > finding.Notice || isLossOfRecords(f)
		isOpen = isOpen || matters && !known[i]
	}
	if isOpen {
		lowerAllowed(in, allowed)
		return
	}
	t := finding.Triage{State: finding.Usual, Folded: true, Reason: "The baseline has it.", Label: "Known from the baseline"}
	if allowed[0] != nil {
		t.Reason, t.Label = allowed[0].reason(), "Allowed"
	}
	for i := range in {
		f := &in[i]
		if known[i] {
			f.Accepted = finding.Acceptance{By: finding.ByBaseline, Severity: f.Severity.String()}
		}
		f.Accepted.Folds = f.IsAccepted() && !f.Triage.Folded
		f.Triage, f.Explains = t, false
		weigh(f, folding(t))
	}
}

func (a Allowance) reason() string { return "It is accepted by --allow " + a.String() + "." }

// lowerAllowed lowers the allowed findings of an incident that stays. The first one has the severity of the incident,
// so it keeps that of the others.
func lowerAllowed(in []finding.Finding, allowed []*Allowance) {
	rest := finding.Notice
	for i, a := range slices.Backward(allowed) {
		switch {
		case a == nil:
			rest = max(rest, in[i].Severity)
		case i == 0:
			weigh(&in[i], allowedUpTo(rest, a))
		default:
			weigh(&in[i], allowedUpTo(finding.Notice, a))
		}
	}
}

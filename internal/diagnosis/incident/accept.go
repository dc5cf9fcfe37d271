package incident

import "github.com/kscope/kscope/internal/diagnosis/finding"

// Accept makes the incidents usual that the user knows, and sorts all again. The baseline may be nil.
func Accept(all finding.Incidents, allowed []Allowance, b *Baseline) finding.Incidents {
	if len(allowed) == 0 && b == nil {
		return all
	}
	for _, in := range all {
		accept(in, allowed, b)
	}
	return all.Sorted()
}

func accept(in *finding.Incident, allowed []Allowance, b *Baseline) {
	known := map[*finding.Finding]bool{}
	isOpen := false
	for f := range in.All() {
		if allowanceFor(f, allowed) != nil {
			f.Accepted = finding.Acceptance{By: finding.ByAllowance, Severity: f.Severity.String()}
			continue
		}
		var change string
		known[f], change = b.covers(f)
		if change != "" && f.Severity > finding.Notice {
			f.Evidence = f.Evidence.With(finding.Supporting, "This is worse than in the baseline, where "+change+".")
		}
		matters := f == in.Root() || f.Severity > finding.Notice || isLossOfRecords(f)
		isOpen = isOpen || matters && !known[f]
	}
	if isOpen {
		lowerAllowed(in, allowed)
		return
	}
	t := finding.Triage{State: finding.Usual, Folded: true, Reason: "The baseline has it.", Label: "Known from the baseline"}
	if a := allowanceFor(in.Root(), allowed); a != nil {
		t.Reason = a.reason()
		t.Label = "Allowed"
	}
	for f := range in.All() {
		if known[f] {
			f.Accepted = finding.Acceptance{By: finding.ByBaseline, Severity: f.Severity.String()}
		}
		f.Accepted.Folds = f.IsAccepted() && !in.Triage.Folded
		f.Explains = false
		weigh(f, folding(t))
	}
	in.SetTriage(t)
}

func (a Allowance) reason() string { return "It is accepted by --allow " + a.String() + "." }

// lowerAllowed lowers the allowed findings of an incident that stays. The root has the severity of the incident, so it keeps
// the highest severity of the findings that are not allowed.
func lowerAllowed(in *finding.Incident, allowed []Allowance) {
	rest := finding.Notice
	for f := range in.All() {
		if a := allowanceFor(f, allowed); a == nil {
			rest = max(rest, f.Severity)
		} else if f != in.Root() {
			weigh(f, allowedUpTo(finding.Notice, a))
		}
	}
	if a := allowanceFor(in.Root(), allowed); a != nil {
		weigh(in.Root(), allowedUpTo(rest, a))
	}
}

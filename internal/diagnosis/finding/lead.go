package finding

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
)

// Lead returns the finding that people notice of an incident: the worst damage, or else the only harm. A cause that harms
// many is the better title, and so is the state of a group, or a headline with the cause.
func (in *Incident) Lead() *Finding {
	root := in.Root()
	var damage *Finding
	var harms []*Finding
	for _, f := range in.findings {
		switch {
		case f.Severity == Notice, f.IsRepair && f != root:
		case f.Kind == Harm:
			harms = append(harms, f)
		case f.Kind == Damage && (damage == nil || isWorse(f, damage)):
			damage = f
		}
	}
	isHarmWithEffect := len(harms) == 2 && harms[0] == root
	if isHarmWithEffect && root.Subject.Group == "" && harms[1].Flow.IsState {
		harms = harms[1:] // the group suffers, and the other one is its cause
	}
	isLossLeft := root.IsOver && damage != nil && damage.isBlamedLoss() // the state has ended, and the loss stays
	leads := root.Leads || root.Flow.IsState && !isLossLeft || root.NamesCause
	hasGraveDamage := damage != nil && damage.Severity >= Error
	if leads && (!hasGraveDamage || len(harms) > 1) {
		return root
	}
	isOfOneGroup := !slices.ContainsFunc(harms, func(f *Finding) bool { return f.Subject.Group != root.Subject.Group })
	if i := slices.IndexFunc(harms, func(f *Finding) bool { return f.NamesCause }); i >= 0 && isOfOneGroup && !hasGraveDamage {
		return harms[i]
	}
	switch {
	case damage != nil:
		return damage
	case len(harms) == 1:
		return harms[0]
	}
	return root
}

// isWorse reports whether some damage is more severe than other damage, or far larger.
func isWorse(f, other *Finding) bool {
	const far = 100
	return f.Severity > other.Severity || other.Records > 0 && f.Records/far >= other.Records
}

// Causes returns the way from the direct cause of the lead to the root.
func (in *Incident) Causes() []*Finding { return in.told().causes }

// telling is an incident as people are told about it: from what they suffer back to its cause.
type telling struct {
	*Incident
	lead   *Finding
	causes []*Finding // from the direct cause of lead to the first one
	// origin is the finding that has the cause, which can be lead itself.
	origin *Finding
}

func (in *Incident) told() *telling {
	t := &telling{Incident: in, lead: in.Lead()}
	t.origin = t.lead
	for f := t.lead; f != in.Root(); f = f.Parent {
		if f != t.lead && f.Parent.Rule == f.Rule {
			break // that is the same problem of another client or topic
		}
		t.causes = append(t.causes, f.Parent)
	}
	if n := len(t.causes); n > 0 && !t.lead.NamesCause && t.causes[n-1].Rule != t.lead.Rule { // otherwise it is the same symptom elsewhere
		t.origin = t.causes[n-1]
	}
	return t
}

// effects returns the findings that are not on the way from the lead to the root.
func (t *telling) effects() []*Finding {
	return lists.Where(t.findings, func(f *Finding) bool { return f != t.lead && !slices.Contains(t.causes, f) })
}

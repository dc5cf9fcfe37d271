package finding

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
)

// Lead returns the finding of an incident that people notice, from which its title is made. That is the first of these:
//
//  1. The root, if it makes a good title. Damage that is an error overrides that, unless there are several harms.
//  2. The first harm that names its cause, if all harms are about the group of the root, and no damage is an error.
//  3. The worst damage.
//  4. The only harm.
//  5. The root.
func (in *Incident) Lead() *Finding {
	root := in.Root()
	damage, harms := in.damageAndHarms()
	hasGraveDamage := damage != nil && damage.Severity >= Error
	yieldsToDamage := hasGraveDamage && len(harms) <= 1
	if isGoodTitle(root, damage) && !yieldsToDamage {
		return root
	}
	harmWithCause := lists.Find(harms, func(f *Finding) bool { return f.NamesCause })
	isOfOneGroup := !slices.ContainsFunc(harms, func(f *Finding) bool { return f.Subject.Group != root.Subject.Group })
	switch {
	case harmWithCause != nil && isOfOneGroup && !hasGraveDamage:
		return harmWithCause
	case damage != nil:
		return damage
	case len(harms) == 1:
		return harms[0]
	}
	return root
}

// damageAndHarms returns the candidates for the lead among the warnings and errors: the worst damage or nil, and the harms.
func (in *Incident) damageAndHarms() (damage *Finding, harms []*Finding) {
	root := in.Root()
	for _, f := range in.findings {
		switch {
		case f.Severity == Notice:
		case f.IsRepair && f != root: // a repair is how the incident ended, not what it was
		case f.Kind == Harm:
			harms = append(harms, f)
		case f.Kind == Damage && (damage == nil || isWorse(f, damage)):
			damage = f
		}
	}
	isHarmWithEffect := len(harms) == 2 && harms[0] == root
	if isHarmWithEffect && root.Subject.Group == "" && harms[1].Flow.IsState {
		harms = harms[1:] // the group suffers, and the root is only the cause of the harm
	}
	return damage, harms
}

// isGoodTitle reports whether the root of an incident says enough by itself: it is marked to lead, names its cause, or is
// the state of a group. damage is the worst damage of the incident, or nil.
func isGoodTitle(root, damage *Finding) bool {
	if root.Leads || root.NamesCause {
		return true
	}
	isLossLeft := root.IsOver && damage != nil && damage.isBlamedLoss() // the state has ended, and the loss stays
	return root.Flow.IsState && !isLossLeft
}

// isWorse reports whether some damage is more severe than other damage, or far larger.
func isWorse(f, other *Finding) bool {
	const far = 100
	return f.Severity > other.Severity || other.Records > 0 && f.Records/far >= other.Records
}

// Causes returns the way from the direct cause of the lead to the root.
func (in *Incident) Causes() []*Finding { return in.told().causes }

// telling is an incident in the order in which it is printed: from the harm back to the cause.
type telling struct {
	*Incident
	lead   *Finding
	causes []*Finding // the chain from the direct cause of lead to the first cause
	// origin is the finding that has the cause, which can be lead itself.
	origin *Finding
}

func (in *Incident) told() *telling {
	t := &telling{Incident: in, lead: in.Lead()}
	t.origin = t.lead
	for f := t.lead; f != in.Root(); f = f.Parent {
		if f != t.lead && f.Parent.Rule == f.Rule {
			break // the parent is the same problem of another client or topic
		}
		t.causes = append(t.causes, f.Parent)
	}
	if len(t.causes) == 0 || t.lead.NamesCause {
		return t
	}
	first := t.causes[len(t.causes)-1]
	if first.Rule != t.lead.Rule { // a finding of the same rule is only the same symptom elsewhere
		t.origin = first
	}
	return t
}

// effects returns the findings that are not on the way from the lead to the root.
func (t *telling) effects() []*Finding {
	return lists.Where(t.findings, func(f *Finding) bool { return f != t.lead && !slices.Contains(t.causes, f) })
}

package incident

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// Of weighs the findings of the rules, links them, and gives each incident its state.
// It returns the most severe incidents first. The findings of the source about the quorum are among them.
func Of(q *check.Pass, drafts []check.Draft) (all finding.Incidents) {
	found := lists.Where(lists.Each(drafts, newItem), lists.With(q, isUnusual))
	slices.SortStableFunc(found, func(a, b *item) int {
		return cmp.Or(cmp.Compare(rankOf(a.Rule), rankOf(b.Rule)), cmp.Compare(b.Count, a.Count),
			a.First.Compare(b.First), cmp.Compare(a.Text.Now, b.Text.Now))
	})
	usual, others := setAside(q, found)
	weighComplaint(q, others)
	weighHarmless(others)
	weighHarm(q, others)
	heads := append(connect(q, others), connect(q, usual)...)
	for _, head := range heads {
		triage(q, head)
	}
	slices.SortStableFunc(heads, byHarm)
	quorum := weighControllers(q)
	for _, head := range heads {
		relate(q, head)
		relateEffects(q, head)
		var taken []finding.Finding
		taken, quorum = takeControllers(head, quorum, q.Summary.Voters...)
		all = append(all, head.incident(q, taken))
	}
	if len(q.Summary.Findings) == 0 {
		return all
	}
	ofQuorum := finding.Apart(quorum...)
	for _, in := range ofQuorum {
		in.Triage = finding.Triage{State: finding.Ongoing, Reason: "The last check of the controllers shows it.", Label: in.Root().Text}
	}
	return append(ofQuorum, all...).Sorted()
}

// isCurrent reports whether the last evidence of a finding is within the window.
func isCurrent(q *check.Pass, f *item) bool {
	return q.Window == 0 || cmp.Or(q.Round, q.Now).Sub(f.Last) <= q.Window
}

// connect gives each finding to its cause or to a sibling, and returns those that have neither.
func connect(q *check.Pass, found []*item) (heads []*item) {
	c := causes{q: q, linked: map[link][]*item{}, outages: map[string][]*item{}, kin: map[kinship]*item{}}
	for _, f := range lists.Where(found, lists.With(q, isCurrent)) {
		cause := c.of(f, CausesOf(f.Rule.Name), c.meetsProvisos)
		if f.Plays(check.RoleRemainder) && cause == nil {
			if c.has(f) {
				continue
			}
			cause = c.ofParty(f, c.meetsProvisos, anyFault, anyHint)
		}
		if f.Plays(check.RoleBorrows) && cause == nil {
			cause = cmp.Or(c.ofGroup(f), c.ofParty(f, beginTogether, CausesOf(f.Rule.Name)...))
		}
		if replicaFaults.selects(f) && cause == nil {
			cause = c.during(anyPeerFault, f, f.Last)
		}
		blamePeer(q, f)
		contrastBatch(q, f)
		complete(q, f)
		if cause != nil && !f.Plays(check.RoleApart) {
			cause.adopt(f)
		} else if sibling := c.sibling(f); sibling != nil {
			sibling.adopt(f)
		} else {
			addDoubt(q, f)
			heads = append(heads, f)
		}
		c.add(f)
	}
	return heads
}

// adopt adds an effect to the incident of a finding.
func (f *item) adopt(effect *item) {
	effect.parent = f
	if recordBlames.selects(effect) && !oddRecords.selects(f) {
		effect.doubt() // the record is not at fault
		if effect.NamesCause {
			effect.Headline, effect.NamesCause = finding.Phrase{}, false
		}
	}
	if effect.Tentative && f.Severity > finding.Notice && effect.First.After(f.First) {
		effect.weigh(duringFault(f.Rule.Name))
	}
	isDraining := f.Standing != nil && f.Standing.State == flow.CatchesUp && f.Severity == finding.Notice
	if isDraining && lateRecords.selects(effect) {
		effect.weigh(drainsBacklog)
	}
	holdsBack := f.Input != nil || holdUps.selects(f) || f.Plays(check.RoleExpected)
	onlyWaits := effect.Plays(check.RoleBorrows | check.RoleRemainder)
	onlyWaits = onlyWaits || holdsBack && effect.Kind == finding.Harm
	if onlyWaits && f.Remedy != "" && !effect.outlastsPlan(f) {
		effect.Steps = f.Steps // changing the consumers would not help
	}
	if effect.Plays(check.RoleRefines) && f.Remedy != effect.Remedy && !slices.Contains(f.refinedBy, effect.Cause) {
		fix := effect.FirstSteps()
		if isDown(f) && missingSpares.selects(effect) {
			fix = f.FirstSteps()
		}
		f.Fix, f.refinedBy = fix, append(f.refinedBy, effect.Cause)
		f.Remedy += " " + effect.Remedy
	}
	head := f.root()
	isPlanned := head.Plays(check.RoleExpected) || plannedStops.selects(head)
	isLasting := effect.outlasts(head)
	isPassing := effect.Severity == finding.Warning && effect.Kind != finding.Damage && !isLasting
	isGapOfRestart := effect.Unchecked != nil && plannedStops.selects(head) // whether a poll meets it is chance
	if isPlanned && isPassing || isGapOfRestart {
		effect.weigh(followsPlan)
	}
	isSerious := effect.Severity == finding.Error || isLasting
	if isPlanned && isSerious && head.Severity < effect.Severity {
		head.Remedy, head.Fix = effect.Remedy, effect.Fix // what was planned should not have had this effect
		if isDown(head) && missingSpares.selects(effect) {
			head.Fix = "Start the broker again."
			head.Remedy = head.Fix + " " + head.Remedy
		}
		if isLasting && !head.Outage.To.IsZero() {
			head.Show("Requests still failed %s after its return", words.Duration(effect.Last.Sub(head.Outage.To)))
		}
	}
	head.isRaised = head.isRaised || head.Severity == finding.Notice
	head.weigh(including(effect.Rule.Name, effect.Severity))
	head.effects = append(head.effects, effect)
}

// outlastsPlan reports whether the cause is a planned stop, whose remedy is to do nothing, although clients still suffer.
func (f *item) outlastsPlan(cause *item) bool {
	return plannedStops.selects(cause) && (f.Severity == finding.Error || f.outlasts(cause))
}

// outlasts reports whether clients still suffer from an outage, after the time that they need to adapt to its beginning or its end.
func (f *item) outlasts(cause *item) bool {
	o := cause.Outage
	if o == nil {
		return false
	}
	isFailing := f.Failure != nil && !f.Failure.Recovered
	isSuffered := isFailing || f.Kind == finding.Harm && o.To.IsZero()
	return isSuffered && f.Last.Sub(cmp.Or(o.To, o.From)) > signs.Recovery
}

package incident

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// item is a finding on its way into an incident.
type item struct {
	check.Draft
	check.Outcome
	why       []finding.Reason
	triage    finding.Triage
	ofPeer    bool  // see blamePeer
	isRaised  bool  // only by its effects
	explains  bool  // see finding.Finding
	parent    *item // its cause
	effects   []*item
	refinedBy []string       // the causes of the effects whose steps it has
	changes   []signs.Change // that its evidence has
}

func newItem(d check.Draft) *item { return &item{Draft: d, Outcome: d.Result(), why: d.Reasons()} }

func (f *item) finding() finding.Finding {
	out := finding.Finding{
		Rule: f.Rule.Name, Severity: f.Severity, Why: f.why, Kind: f.Kind, Cause: f.Cause,
		Subject: f.Subject, Offset: f.Offset, Title: f.Title, Keys: f.Keys, Triage: f.triage,
		Leads: isDown(f), Halt: f.halt(), Move: f.Move, IsState: f.Standing != nil,
		NamesCause: f.NamesCause, IsTimed: f.IsTimed, IsRepair: f.IsRepair,
		Evidence: f.Evidence, Excerpt: f.Excerpt, Steps: f.Steps, Commands: f.Commands, Repairs: f.Repairs, Writes: f.Writes,
		Records: f.Records, Offsets: f.Offsets, Unchecked: f.Unchecked, Extent: f.extent(),
		LeadCommands: f.LeadCommands, Explains: f.explains, Count: f.Count, Exchanges: f.Exchanges, First: f.First, Last: f.Last,
	}
	out.SetText(f.Text.Map(words.Capital), cmp.Or(f.Headline, f.Text))
	because := cmp.Or(finding.Tenses(f.Because), f.Clause)
	out.Because, out.Past.Because = because.Now, because.Past
	if s := f.Standing; s != nil && s.State >= flow.FallsBehind {
		out.Onset, out.Course.IsOlder = s.Since, s.AtLeast
	}
	out.IsAftermath = f.Standing != nil && f.Standing.FollowsStop() && !f.NamesCause
	if f.parent != nil {
		out.EffectOf = f.parent.Rule.Name
		if !recordEffects.selects(f.root()) {
			out.DropLeads()
		}
	}
	return out
}

// onset returns when a finding began. A briefer failure before its longest one can have had another cause.
func (f *item) onset() time.Time {
	if f.Failure != nil {
		return model.Later(f.First, f.Failure.LongestFrom)
	}
	return f.First
}

// worstKind returns the last kind among a finding and its effects.
func (f *item) worstKind() finding.Kind {
	kind := f.Kind
	for _, effect := range f.effects {
		kind = max(kind, effect.Kind)
	}
	return kind
}

// root returns the first cause of a finding, or the finding itself.
func (f *item) root() *item {
	for f.parent != nil {
		f = f.parent
	}
	return f
}

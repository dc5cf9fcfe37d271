package incident

import (
	"cmp"
	"slices"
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

// incident returns the finding with its effects, followed by some findings about the quorum.
func (f *item) incident(q *check.Pass, controllers []finding.Finding) *finding.Incident {
	all, of := []*finding.Finding(nil), map[*item]*finding.Finding{}
	for _, x := range append([]*item{f}, f.effects...) {
		of[x] = x.finding(q)
		of[x].Parent, all = of[x.parent], append(all, of[x])
	}
	for _, effect := range controllers {
		effect.Parent, all = of[f], append(all, &effect)
	}
	in := finding.Trees(all...)[0]
	in.SetTriage(f.triage)
	return in
}

func (f *item) finding(q *check.Pass) *finding.Finding {
	out := &finding.Finding{
		Rule: f.Rule.Name, Title: f.Title, Cause: f.Cause, Kind: f.Kind, Severity: f.Severity, Why: f.why,
		Explains: f.explains, IsRepair: f.IsRepair,
		Subject: f.Subject, Offset: f.Offset, Blocks: f.Blocks, Keys: f.Keys, Span: f.span(q), Extent: f.extent(),
		Records: f.Records, RecordsBound: f.RecordsBound, Offsets: f.Offsets, Unchecked: f.Unchecked,
		Evidence: f.Evidence, Excerpt: finding.Excerpt{Text: f.Excerpt}, Count: f.Count, Exchanges: f.Exchanges,
		Steps: f.Steps, Commands: f.Commands, Writes: f.Writes, Move: f.Move,
	}
	out.SetText(f.Text.Map(words.Capital), cmp.Or(f.Headline, f.Text))
	out.Because = cmp.Or(finding.Tenses(f.Because), f.Clause)
	out.NamesCause, out.IsTimed, out.Leads = f.NamesCause, f.IsTimed, isDown(f)
	out.Flow.IsState, out.Flow.IsHalt = f.Standing != nil, !f.halt().IsZero()
	out.Flow.IsStanding = f.Standing != nil && f.Standing.IsStanding()
	out.Flow.IsAftermath = (f.IsAftermath || f.Standing != nil && f.Standing.FollowsStop()) && !f.NamesCause
	if f.parent != nil && !recordEffects.selects(f.root()) {
		out.DropLeads()
	}
	return out
}

func (f *item) span(q *check.Pass) finding.Span {
	span := finding.Span{First: f.First, Last: f.Last, Onset: f.First}
	switch s := f.Standing; {
	case s != nil && s.State >= flow.FallsBehind:
		span.Onset, span.Basis, span.IsOlder = s.Since, finding.ByJudge, s.AtLeast || s.IsOlder
		span.IsEstimate = s.State == flow.FallsBehind
	case s == nil && signs.IsThroughout(q, f.First, f.Last):
		span.Basis, span.IsOlder = finding.BySample, true
	case s != nil && s.IsStanding():
		span.IsOlder = s.AtLeast || s.IsOlder || !s.Since.IsZero() && f.First.Sub(s.Since) > max(s.Usual, time.Second)
	case s != nil:
		span.IsOlder = true // the backlog was there before its first evidence
	default:
		span.IsOlder = f.beginsWithLook(q)
		span.IsEstimate = q.Asked && slices.Contains(nodeOutages, f.Rule.Name) // it has left between two polls
	}
	return span
}

// beginsWithLook reports whether the first evidence of a finding is only the time at which kscope began to look at a cluster.
func (f *item) beginsWithLook(q *check.Pass) bool {
	switch {
	case !q.Asked, f.First.Before(q.Start):
		return false // something that Kafka has stored dates it
	case q.IsReplay:
		return f.First.Equal(q.Start)
	}
	return onsetOf(q, f) == finding.Ongoing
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

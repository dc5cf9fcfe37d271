package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
)

// harmless makes a finding a notice that explains no other one: time alone is no problem.
func (f *entry) harmless() { f.Severity, f.aside = notice, true }

// weighHarm makes the findings that need harm harmless, if the account of records shows that there was none in their time.
func (q *inquiry) weighHarm() {
	if !q.flowsPromptly() {
		return // the traffic would not show the harm
	}
	var troubles model.Evidence // from the first to the last one
	for _, f := range where(q.found, isTrouble) {
		troubles.Merge(seenAt(model.Seen{At: f.First}, model.Seen{At: f.Last}))
	}
	for _, f := range where(q.found, func(f *entry) bool { return f.needsHarm && f.Severity > notice }) {
		during := model.Period{From: f.First.Add(-audit.LateAfter), To: f.Last.Add(audit.LateAfter)}
		if !timing.Overlap(periodOf(&troubles), during) {
			f.harmless()
			f.say("The traffic shows no harm in that time: no request timed out, and no record was lost, left waiting or %s late", duration(audit.LateAfter))
		}
	}
}

// isTrouble reports whether a finding is harm, or a fault that needs none.
func isTrouble(f *entry) bool { return f.Kind >= finding.Harm || f.Severity > notice && !f.needsHarm }

// flowsPromptly reports whether the traffic has records whose delay would be a finding.
func (q *inquiry) flowsPromptly() bool {
	if q.report.book.Partial {
		return false
	}
	isRead := slices.ContainsFunc(slices.Concat(readings.of(q)...), func(r *audit.Reading) bool { return r.WasPrompt })
	return isRead || slices.ContainsFunc(flows.of(q), func(f *audit.Flow) bool { return f.WasPrompt })
}

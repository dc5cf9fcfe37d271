package report

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Decisive returns the incidents that decide whether a check fails. They lack a past that the user has not asked for.
func (r *Report) Decisive() finding.Incidents {
	all := r.Incidents()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unrecalled == nil {
		return all
	}
	store, result := r.store, r.result
	defer func() { r.store, r.result = store, result }()
	r.store, r.result = *r.unrecalled, nil
	return slices.DeleteFunc(slices.Clone(r.current().incidents), func(in *finding.Incident) bool { return isEndedIn(all, in) })
}

// isEndedIn reports whether an incident of a log is open, but over among some incidents that include the recent past.
func isEndedIn(all finding.Incidents, in *finding.Incident) bool {
	root := in.Root()
	return root.IsLogged() && !in.IsOver() && all.Has(func(f *finding.Finding) bool {
		return f.IsOver && f.Rule == root.Rule && f.Log.File == root.Log.File && f.Log.Line == root.Log.Line
	})
}

// isAskedFor reports whether an incident has begun by the end of a history. One without a time is about the present.
func (p *History) isAskedFor(incident model.Period) bool {
	return !incident.From.IsZero() && !incident.From.After(p.To)
}

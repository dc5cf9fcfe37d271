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
	return slices.Clone(r.current().incidents)
}

// isAskedFor reports whether an incident has begun by the end of a history. One without a time is about the present.
func (p *History) isAskedFor(incident model.Period) bool {
	return !incident.From.IsZero() && !incident.From.After(p.To)
}

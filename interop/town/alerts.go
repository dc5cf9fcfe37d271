package town

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// gradeWatch judges the incidents that --watch began after the healthy time.
func (t *Truth) gradeWatch(events []finding) Row {
	isOld := func(f finding) bool { return f.Time.Before(t.Healthy.To) }
	findings := slices.DeleteFunc(watched(events, Span{t.Healthy.To, t.End}), isOld)
	for _, e := range events {
		if !e.warns() && slices.ContainsFunc(t.Faults, e.names) { // a notice is enough for some faults
			findings = append(findings, e)
		}
	}
	return t.gradeFaults(findings, false)
}

// gradeAlerts counts how often --watch has alerted for each fault. A fault lasts until the end, so once is enough.
func (t *Truth) gradeAlerts(events []finding) Row {
	row, count := Row{Passed: true}, map[string]int{}
	for _, e := range alerts(events) {
		if e.Time.Before(t.Healthy.To) || e.Time.After(t.End) {
			continue
		}
		owner := t.owner(incident{e})
		count[owner]++
		row.Details = append(row.Details, fmt.Sprintf("%s: %s", t.label(owner, e), t.describe(incident{e})))
	}
	var results []string
	for _, f := range t.Faults {
		results = append(results, fmt.Sprintf("%s: %d", f.Name, count[f.Name]))
		row.Passed = row.Passed && count[f.Name] <= 1
	}
	row.Result = fmt.Sprintf("%s (at most 1 each); %d other", strings.Join(results, "; "), count[""])
	return row
}

// alerts returns the events at which an incident becomes a warning or an error.
func alerts(events []finding) (all []finding) {
	warning := map[int]int{} // the incident of each finding that warns
	for _, e := range events {
		incident := cmp.Or(e.Incident, -e.ID) // earlier releases lack it
		if e.warns() && e.EffectOf == "" && !slices.Contains(slices.Collect(maps.Values(warning)), incident) {
			all = append(all, e)
		}
		delete(warning, e.ID)
		if e.warns() {
			warning[e.ID] = incident
		}
	}
	return all
}

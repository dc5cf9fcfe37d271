package incident

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// A user who names a group or a topic says that something is wrong there. A watch takes a name for no such complaint,
// because it also runs while all is well.

func hasComplaint(q *check.Pass) bool {
	return len(q.Named)+len(q.NamedTopics) > 0 && (q.Window == 0 || q.IsReplay)
}

// weighComplaint raises the notices about a named group or topic that have only lacked a sign of harm. A complaint is no
// such sign if a warning already explains it.
func weighComplaint(q *check.Pass, found []*item) {
	explains := func(f *item) bool { return f.Severity > finding.Notice && canExplain(q, f) }
	if !hasComplaint(q) || slices.ContainsFunc(found, explains) {
		return
	}
	for _, f := range found {
		isOrdinary := imbalances.selects(f) // healthy applications have imbalances too
		if f.Severity < f.IfHarmful && !isOrdinary && isOfNamed(q, f) {
			f.weigh(explainsComplaint)
		}
	}
}

// isOfNamed reports whether the subject of a finding is one that the user has named.
func isOfNamed(q *check.Pass, f *item) bool {
	if q.Summary.Related != nil && byWayOfNamed.selects(f) {
		return true
	}
	groups := append([]string{f.Subject.Group}, f.Groups...)
	if f.Input != nil {
		groups = append(groups, f.Input.Name)
	}
	if f.Subject.Connector != "" {
		groups = append(groups, "connect-"+f.Subject.Connector) // as Connect names the group of a sink
	}
	if slices.ContainsFunc(groups, func(name string) bool { return signs.IsNamed(q, name) }) {
		return true
	}
	topics := f.topics()
	return slices.ContainsFunc(q.NamedTopics, func(pattern string) bool { return signs.Matches(pattern, topics) })
}

// canExplain reports whether a finding can be the reason for the complaint.
func canExplain(q *check.Pass, f *item) bool {
	isRisk := f.Kind == finding.Problem && f.Plays(check.RoleTimeless) || summaries.selects(f)
	switch {
	case !hasComplaint(q), f.Kind == finding.Advice, isRisk && f.Subject.Group == "" && f.Severity == finding.Notice:
		return false
	case isOfNamed(q, f):
		return true
	case f.Subject.Group != "" || f.Unchecked != nil:
		return false
	case len(f.topics()) > 0:
		return slices.ContainsFunc(f.topics(), func(topic string) bool { return signs.ReadByNamed.Of(q)[topic] })
	}
	// Any client can suffer from a fault of the cluster.
	return f.Severity > finding.Notice && f.Subject.Client+f.Subject.Connector+f.Subject.Transaction == ""
}

func (f *item) topics() []string {
	about := finding.Finding{Subject: f.Subject, Extent: f.extent()}
	return about.Topics()
}

// IsSymptom reports whether an incident goes on, and only shows that a group does not work well.
func IsSymptom(in *finding.Incident) bool { return lacksCause(in) && !in.IsOver() }

func lacksCause(in *finding.Incident) bool {
	isBare := func(f *finding.Finding) bool {
		return slices.Contains(bareStops, f.Rule) || slices.Contains(bareDelays, f.Rule)
	}
	lead := in.Lead()
	hasCause := lead.NamesCause || lead.Because.Now != "" || slices.ContainsFunc(in.Causes(), func(f *finding.Finding) bool { return !isBare(f) })
	return isBare(lead) && !hasCause
}

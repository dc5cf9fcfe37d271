package finding

import "time"

// State is how an incident relates to the past of its flow. It is "" for findings that were not compared with that past.
type State string

// The states.
const (
	New     State = "new"     // the incident began while kscope was looking, and goes on
	Ongoing State = "ongoing" // the incident began before kscope looked, and goes on
	Over    State = "over"
	Usual   State = "usual" // the flow is always like that, or the user has said so
)

// Triage is the judgement of an incident.
type Triage struct {
	State  State
	Reason string // a sentence
	// Folded reports that nobody needs to act, so that a line for all incidents of its kind is enough. The incident is a
	// notice then.
	Folded bool
	// Label names the kind of the incident, such as "Groups that have had no members for a long time". It is the title of
	// the rule unless the reason suggests a better label.
	Label string
}

// OverAt returns the judgement after an end that no history dates.
func (t Triage) OverAt(end time.Time) Triage {
	t.State = Over
	t.Reason = "It ended at " + end.Format(time.TimeOnly) + ", as far as later traffic shows."
	return t
}

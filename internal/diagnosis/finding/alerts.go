package finding

import (
	"cmp"
	"iter"
	"slices"
	"time"
)

// Event is what has happened to a finding.
type Event string

// The events.
const (
	Begins  Event = "begin"
	Changes Event = "change" // its severity, its cause, what it is about, its place in an incident, or that it is over
	Ends    Event = "end"
)

// Change is an Event with the last form of its finding. The end of a state has the form that explains it best.
type Change struct {
	Finding
	Event Event
	ID    int // the same in all events of a finding, from 1 on
	// Incident is the same for a cause and its effects. It stays when another finding becomes their first cause.
	Incident int

	causes []string // that it has had
	origin int      // its first Incident, to which it returns when it leaves another one
	story  story
}

// story is the explanation of a finding that has held for longest while it was serious. A repair passes through
// other states, even worse ones, and the end should name the fault.
type story struct {
	Finding
	incident []Finding // of which it is the title, if a Bulletin has the story
	rounds   int       // that have had it
	run      int       // the last rounds that have all had the present one
}

func isSameExplanation(a, b *Finding) bool { return a.Rule == b.Rule && a.Cause == b.Cause }

// continued returns the story after a round that has changed a finding from one form to another.
func (s story) continued(old, f *Finding, incident []Finding) story {
	s.run++
	if !isSameExplanation(old, f) {
		s.run = 1
	}
	switch {
	case f.Severity < s.Severity, f.IsAftermath && s.Severity > Notice:
	case isSameExplanation(&s.Finding, f):
		s.Finding, s.incident, s.rounds = *f, incident, s.rounds+1
	case s.Severity == Notice && f.Severity > Notice, f.Rule == s.Rule, s.run > s.rounds:
		s.Finding, s.incident, s.rounds = *f, incident, s.run
	}
	return s
}

// ending returns the last form of a state with the explanation of its story.
func (c *Change) ending() Finding {
	if !c.IsState || c.story.Severity == Notice {
		return c.Finding
	}
	f := c.story.Finding
	f.Episode, f.EffectOf, f.Course.Peak = c.Episode, c.EffectOf, c.Course.Peak
	return f
}

// Alerts turns the findings of each round into events. It knows them by their episodes. The zero value has none.
type Alerts struct {
	open           []Change
	ids, incidents int // so far
}

// Open returns the findings that have begun and not ended.
func (a *Alerts) Open() (all []Finding) {
	for i := range a.open {
		all = append(all, a.open[i].Finding)
	}
	return all
}

// serious returns the open incidents that are errors or warnings, with their numbers.
func (a *Alerts) serious() iter.Seq2[int, []Finding] {
	return func(yield func(int, []Finding) bool) {
		first := 0
		for _, in := range Split(a.Open()) {
			if in[0].Severity > Notice && !yield(a.open[first].Incident, in) {
				return
			}
			first += len(in)
		}
	}
}

// Update returns how the findings of a round differ from those of the last one. An effect that begins or changes
// follows an event for the first cause of its incident, so that it is not taken for another one.
func (a *Alerts) Update(all []Finding, now time.Time) (changes []Change) {
	earlier := map[int]*Change{}
	for i := range a.open {
		earlier[a.open[i].Episode.ID] = &a.open[i]
	}
	open := make([]Change, 0, len(all))
	var silent []Change // the first cause of the current incident, as long as it has no event
	incidents := a.incidentsOf(all, earlier)
	for i, f := range all {
		c, old := Change{Finding: f, Event: Changes, Incident: incidents[i]}, earlier[f.Episode.ID]
		delete(earlier, f.Episode.ID)
		if old == nil {
			a.ids++
			c.Event, c.ID, c.origin, c.story = Begins, a.ids, c.Incident, story{Finding: f, rounds: 1, run: 1}
		} else {
			c.ID, c.causes, c.origin, c.story = old.ID, old.causes, old.origin, old.story.continued(&old.Finding, &f, nil)
		}
		if f.EffectOf == "" {
			silent = nil
		}
		if hasNewCause := c.noteCause(); hasNewCause || differs(&old.Finding, &f) {
			changes, silent = append(append(changes, silent...), c), nil
		} else if f.EffectOf == "" {
			silent = []Change{c}
		}
		open = append(open, c)
	}
	for _, c := range a.open {
		if earlier[c.Episode.ID] != nil {
			c.Finding = c.ending()
			c.Event, c.Episode.Span.End = Ends, cmp.Or(c.Episode.Span.End, now)
			if c.OwnText != "" { // the others can go on
				c.SetText(Plain(c.OwnText), Phrase{})
			}
			changes = append(changes, c)
		}
	}
	a.open = open
	return changes
}

// incidentsOf returns the number of the incident of each finding. An incident keeps a number that one of its findings has
// had, unless another one has kept it.
func (a *Alerts) incidentsOf(all []Finding, earlier map[int]*Change) (numbers []int) {
	isTaken := map[int]bool{}
	for _, in := range Split(all) {
		had := formerNumbers(in, earlier)
		n := a.incidents + 1
		if i := slices.IndexFunc(had, func(n int) bool { return !isTaken[n] }); i >= 0 {
			n = had[i]
		}
		a.incidents, isTaken[n] = max(a.incidents, n), true
		numbers = append(numbers, slices.Repeat([]int{n}, len(in))...)
	}
	return numbers
}

// formerNumbers returns the numbers that the findings of an incident have had, beginning with the most severe and oldest.
func formerNumbers(in []Finding, earlier map[int]*Change) (numbers []int) {
	var known []*Change
	for i := range in {
		if c := earlier[in[i].Episode.ID]; c != nil {
			known = append(known, c)
		}
	}
	slices.SortStableFunc(known, func(a, b *Change) int { return cmp.Or(cmp.Compare(b.Severity, a.Severity), a.ID-b.ID) })
	for _, c := range known {
		if c.Episode.ID == in[0].Episode.ID && c.EffectOf != "" {
			numbers = append(numbers, c.origin) // it has left the incident of its cause
		}
		numbers = append(numbers, c.Incident)
	}
	return numbers
}

// noteCause reports whether the finding has its cause for the first time, so that causes which alternate are told once.
func (c *Change) noteCause() bool {
	if slices.Contains(c.causes, c.Cause) {
		return false
	}
	c.causes = append(c.causes, c.Cause)
	return true
}

// differs reports whether a finding has changed in more than its numbers, and the member that it names.
func differs(old, f *Finding) bool {
	s := f.Subject
	s.Client, s.Host, s.User = old.Subject.Client, old.Subject.Host, old.Subject.User
	hasJoined := old.EffectOf == "" && f.EffectOf != ""
	isOther := old.Severity != f.Severity || old.Subject != s
	isRegrouped := hasJoined || outlastsCause(old, f)
	return isOther || isRegrouped || hasRecovered(old, f)
}

// outlastsCause reports whether a serious effect goes on alone, so that the end of its cause is no all-clear.
func outlastsCause(old, f *Finding) bool {
	goesOn := f.Severity > Notice && f.Triage.State != Over
	return goesOn && old.EffectOf != "" && f.EffectOf == ""
}

// hasRecovered reports whether a finding is the first cause of a serious incident that is now over.
func hasRecovered(old, f *Finding) bool {
	matters := f.EffectOf == "" && f.Severity > Notice
	return matters && old.Triage.State != Over && f.Triage.State == Over
}

package finding

import (
	"cmp"
	"slices"
	"time"
)

// Event is what has happened to a finding.
type Event string

// The events.
const (
	Begins  Event = "begin"
	Changes Event = "change" // its severity, its cause, what it is about, its effects, or that it is over
	Ends    Event = "end"
)

// Change is an Event with the last state of its finding.
type Change struct {
	Finding
	Event Event
	ID    int       // the same in all events of a finding, from 1 on
	Since time.Time // when the finding began
	Span  Span      // of the problem, which can begin and end earlier than its finding

	causes []string // that it has had
}

// Span is the time of a problem, as exactly as rounds show it.
type Span struct {
	Period
	AtLeast bool // it was there in the first round
}

// Sight is how well the subject of a finding was checked.
type Sight int

// The degrees of sight.
const (
	Checked Sight = iota
	Partly        // a finding can begin, but its absence shows nothing
	Unseen        // neither shows anything
)

// Tracker follows findings through time. The zero value has none.
type Tracker struct {
	open []Change
	ids  int
	held int

	first, last time.Time // of the updates
}

// Open returns the findings that have begun and not ended.
func (t *Tracker) Open() (all []Finding) {
	for i := range t.open {
		all = append(all, t.open[i].Finding)
	}
	return SortIncidents(all)
}

// Held returns how many of them the last update has only kept because it could not check them.
func (t *Tracker) Held() int { return t.held }

// Onsets returns a function for the time of the update in which a finding that goes on has begun. That is zero for
// a finding that is not open.
func (t *Tracker) Onsets() func(*Finding) time.Time {
	since := map[part]time.Time{}
	for i := range t.open {
		if c := &t.open[i]; c.Triage.State != Over {
			for _, p := range partsOf(&c.Finding) {
				since[p] = c.Since
			}
		}
	}
	return func(f *Finding) (at time.Time) {
		for _, p := range partsOf(f) {
			at = cmp.Or(at, since[p])
		}
		return at
	}
}

// part is a key of a finding, or else its subject.
type part struct {
	rule, key string
	subject   Subject
}

// family returns what a finding must have in common with one that it continues.
func (f *Finding) family() string {
	if f.IsState {
		return "flow"
	}
	return f.Rule
}

func partsOf(f *Finding) (all []part) {
	for _, key := range f.Keys {
		all = append(all, part{rule: f.family(), key: key})
	}
	if all == nil {
		return []part{{rule: f.Rule, subject: f.Subject}}
	}
	return all
}

// match returns the open finding that each current one continues, or nil. No two get the same one.
func (t *Tracker) match(all []Finding) (earlier []*Change, taken map[*Change]bool) {
	byPart := map[part][]*Change{}
	for i := range t.open {
		for _, p := range partsOf(&t.open[i].Finding) {
			byPart[p] = append(byPart[p], &t.open[i])
		}
	}
	earlier, taken = make([]*Change, len(all)), map[*Change]bool{}
	for _, mustBeAsOld := range []bool{true, false} { // a broker can have several outages
		for i := range all {
			fits := func(c *Change) bool { return !taken[c] && (!mustBeAsOld || c.First.Equal(all[i].First)) }
			for _, p := range partsOf(&all[i]) {
				if j := slices.IndexFunc(byPart[p], fits); j >= 0 && earlier[i] == nil {
					earlier[i], taken[byPart[p][j]] = byPart[p][j], true
				}
			}
		}
	}
	return earlier, taken
}

// differs reports whether a finding has changed in more than its numbers, and the member that it names.
func differs(old, f *Finding) bool {
	s := f.Subject
	s.Client, s.Host, s.User = old.Subject.Client, old.Subject.Host, old.Subject.User
	hasJoined := old.EffectOf == "" && f.EffectOf != ""
	isOther := old.Severity != f.Severity || old.Subject != s
	return isOther || hasJoined || hasRecovered(old, f)
}

// hasRecovered reports whether a finding is the first cause of a serious incident that is now over.
func hasRecovered(old, f *Finding) bool {
	matters := f.EffectOf == "" && f.Severity > Notice
	return matters && old.Triage.State != Over && f.Triage.State == Over
}

// noteCause reports whether the finding has its cause for the first time, so that causes which alternate are told once.
func (c *Change) noteCause() bool {
	if slices.Contains(c.causes, c.Cause) {
		return false
	}
	c.causes = append(c.causes, c.Cause)
	return true
}

// spanOf returns the time of a problem that is known since start. It has an end if the round has added no evidence.
func (t *Tracker) spanOf(f *Finding, start time.Time) Span {
	if !f.First.IsZero() && f.First.Before(start) {
		start = f.First
	}
	s := Span{Period: Period{Start: start}, AtLeast: !start.After(t.first)}
	if !f.Last.After(t.last) {
		s.End = f.Last
	}
	return s
}

// Update returns how the current findings differ from the last ones, as far as their subjects were checked. An effect
// that begins or changes follows an event for the first cause of its incident, so that it is not taken for another one.
func (t *Tracker) Update(all []Finding, now time.Time, sightOf func(*Finding) Sight) (changes []Change) {
	t.first = cmp.Or(t.first, now)
	earlier, continued := t.match(all)
	var open []Change
	var silent []Change // the first cause of the current incident, as long as it has no event
	hasCause := false
	for i, f := range all {
		c, old := Change{Finding: f, Event: Begins, ID: t.ids + 1, Since: now}, earlier[i]
		if f.EffectOf == "" {
			silent, hasCause = nil, false
		}
		switch {
		case sightOf(&f) == Unseen:
			delete(continued, old)
			continue
		case old == nil:
			t.ids++
			c.Span = t.spanOf(&f, now)
		default:
			c.Event, c.ID, c.Since = Changes, old.ID, old.Since
			c.Span, c.causes = t.spanOf(&f, old.Span.Start), old.causes
		}
		if hasCause = hasCause || f.EffectOf == ""; !hasCause {
			c.EffectOf = ""
		}
		hasNewCause := c.noteCause()
		var kept *Finding
		if open, kept = withCause(open, c); old == nil || hasNewCause || differs(&old.Finding, kept) {
			changes, silent = append(append(changes, silent...), c), nil
		} else if f.EffectOf == "" {
			silent = []Change{c}
		}
	}
	t.held = 0
	for i := range t.open {
		switch c := &t.open[i]; {
		case continued[c]:
		case sightOf(&c.Finding) != Checked:
			open, _ = withCause(open, *c)
			t.held++
		default:
			c.Event, c.Span.End = Ends, cmp.Or(c.Span.End, now)
			changes = append(changes, *c)
		}
	}
	t.open, t.last = open, now
	return changes
}

// withCause adds a finding to the last incident that has the rule of its cause, or else as a new one. It also
// returns the finding as it was added.
func withCause(open []Change, c Change) ([]Change, *Finding) {
	end := len(open)
	for i := end - 1; i >= 0 && c.EffectOf != ""; i-- {
		if open[i].Rule == c.EffectOf {
			return slices.Insert(open, end, c), &c.Finding
		}
		if open[i].EffectOf == "" {
			end = i
		}
	}
	c.EffectOf = ""
	return append(open, c), &c.Finding
}

// SortIncidents returns findings with the most severe incidents first, and keeps the order otherwise.
func SortIncidents(all []Finding) []Finding {
	var list [][]Finding // each cause with its effects
	for _, f := range all {
		if f.EffectOf == "" || list == nil {
			list = append(list, nil)
		}
		list[len(list)-1] = append(list[len(list)-1], f)
	}
	slices.SortStableFunc(list, func(a, b []Finding) int { return cmp.Compare(b[0].Severity, a[0].Severity) })
	return slices.Concat(list...)
}

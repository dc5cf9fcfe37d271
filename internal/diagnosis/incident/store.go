package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Sight is how well a round has checked the subject of a finding.
type Sight int

// The degrees of sight.
const (
	Checked Sight = iota
	Partly        // a finding can begin, but its absence shows nothing
	Unseen        // neither shows anything
)

// Round is a look at a cluster, in the present or in its history.
type Round struct {
	At       time.Time // its end
	Findings []finding.Finding
	SightOf  func(*finding.Finding) Sight // nil if everything was checked
	// IsReplay reports that it is a moment of the history. Its findings stay after their end, in their worst forms.
	IsReplay bool
	// Window is how long other damage stays after its last evidence; 0 is for ever.
	Window time.Duration
}

func (r *Round) sightOf(f *finding.Finding) Sight {
	if r.SightOf == nil {
		return Checked
	}
	return r.SightOf(f)
}

// Store keeps the findings of a cluster through time. A check, a watch and the replays of a history only add rounds to
// it. The zero value is empty.
type Store struct {
	// Inflows are the times in which topics have got records, according to a history.
	Inflows []model.TopicHistory

	all         []*episode // those of the last round first, in its order
	ids         int
	held        int
	first, last time.Time // of the rounds
}

// episode is a finding from its first to its last evidence.
type episode struct {
	finding.Finding
	cause  *episode  // the first finding of its incident, or nil
	isOpen bool      // the last round has it, or could not check it
	seen   time.Time // its last evidence in any form

	// isReplayed reports that its form is from the history. The other fields are only for such a one.
	isReplayed bool
	history    model.Period  // of its replay
	state      finding.State // in its last round
	recurs     bool          // it stands for several minor ones
	other      time.Time     // since when rounds have explained it by another rule; zero if the last one has not
	// opening is the form with which a state has begun, if the rule has changed since then.
	opening struct{ rule, headline string }
}

// Held returns the number of findings that the last round has only kept because it could not check them.
func (s *Store) Held() int { return s.held }

// Add continues, begins and ends episodes with the findings of a round.
func (s *Store) Add(r Round) {
	s.first = cmp.Or(s.first, r.At)
	earlier, isShown := s.match(&r), map[*episode]bool{}
	var all []*episode
	var head *episode
	for i := range r.Findings {
		f, e := &r.Findings[i], earlier[i]
		if f.EffectOf == "" {
			head = nil
		}
		if r.sightOf(f) == Unseen {
			continue
		}
		if e == nil {
			e = s.begin(f, &r)
		}
		e.update(f, &r, head)
		e.Episode.Span = s.spanOf(f, e.Episode.Span.Start)
		all, isShown[e], head = append(all, e), true, cmp.Or(head, e)
	}
	s.held = 0
	for _, e := range s.all {
		if !isShown[e] && s.keeps(e, &r) {
			all, isShown[e] = append(all, e), true
		}
	}
	for _, e := range all {
		if !isShown[e.cause] {
			e.cause, e.EffectOf = nil, ""
		}
	}
	s.all, s.last = all, r.At
}

// match returns the episode that each finding of a round continues, or nil. No two get the same one.
func (s *Store) match(r *Round) (earlier []*episode) {
	byPart := map[finding.Part][]*episode{}
	for _, e := range s.all {
		for _, p := range e.Parts() {
			byPart[p] = append(byPart[p], e)
		}
	}
	earlier = make([]*episode, len(r.Findings))
	isTaken := map[*episode]bool{}
	for _, mustBeAsOld := range []bool{true, false} { // a broker can have several outages
		for i := range r.Findings {
			f := &r.Findings[i]
			fits := func(e *episode) bool {
				hasItsAge := !mustBeAsOld || e.First.Equal(f.First)
				return !isTaken[e] && hasItsAge && e.isContinuedBy(f)
			}
			for _, p := range f.Parts() {
				if j := slices.IndexFunc(byPart[p], fits); j >= 0 && earlier[i] == nil {
					earlier[i], isTaken[byPart[p][j]] = byPart[p][j], true
				}
			}
		}
	}
	return earlier
}

// isContinuedBy reports whether a finding about the same thing is no new episode.
func (e *episode) isContinuedBy(f *finding.Finding) bool {
	isNextEvent := e.isReplayed && f.Offsets != nil // a replay reports each event once
	return !f.First.After(e.seen) || e.isOpen && !isNextEvent
}

func (s *Store) begin(f *finding.Finding, r *Round) *episode {
	s.ids++
	e := &episode{Finding: *f, isReplayed: r.IsReplay}
	e.EffectOf, e.Episode = "", finding.Episode{ID: s.ids, Since: r.At}
	e.Episode.Span.Start = r.At
	return e
}

// spanOf returns the time of a problem that is known since start. It has an end if the round has added no evidence.
func (s *Store) spanOf(f *finding.Finding, start time.Time) finding.Span {
	wasAbsent := f.IsUndated && start.After(s.first) // the rounds before have not found it
	if !f.First.IsZero() && f.First.Before(start) && !wasAbsent {
		start = f.First
	}
	span := finding.Span{Period: finding.Period{Start: start}, AtLeast: !start.After(s.first)}
	if !f.Last.After(s.last) {
		span.End = f.Last
	}
	return span
}

// update extends an episode to a form of its finding. The head is that of its incident in the round, or nil.
func (e *episode) update(f *finding.Finding, r *Round, head *episode) {
	old := e.Finding
	if e.prefers(f, r) {
		wasFault := old.IsState && old.Severity > finding.Notice
		if wasFault && old.Rule != f.Rule && e.opening.rule == "" {
			e.opening.rule, e.opening.headline = old.Rule, cmp.Or(old.Past.Headline, old.Headline, old.Past.Text, old.Text)
		}
		e.Finding, e.isReplayed = *f, r.IsReplay
		e.Episode, e.Period, e.EffectOf = old.Episode, old.Period, old.EffectOf
		if e.cause != nil && !e.cause.isReplayed {
			e.cause, e.EffectOf = nil, "" // the round knows better, unless the cause is only in the history
		}
		if head != nil && head.root() != e.root() {
			e.cause, e.EffectOf = head, f.EffectOf
		}
	}
	e.Peaks = old.Peaks.With(f.Peaks)
	if e.isReplayed {
		e.First, e.Last = old.First, old.Last // the model blurs old times
	}
	if f.Severity >= e.Severity { // the recovery does not prolong a fault
		e.Last = model.Later(e.Last, f.Last)
	}
	e.isOpen, e.state, e.seen = true, f.Triage.State, model.Later(e.seen, f.Last)
}

// prefers reports whether an episode takes the form that a round has. The present shows the last one, and a history the worst.
func (e *episode) prefers(f *finding.Finding, r *Round) bool {
	if f.Rule == e.Rule {
		e.other = time.Time{}
	} else {
		e.other = cmp.Or(e.other, f.Last)
	}
	isExcused := e.isOpen && f.Rule == e.Rule && f.Triage.State == finding.Usual
	switch {
	case !e.isReplayed:
		return true
	case !r.IsReplay && isExcused:
		return true // the present knows more, such as the age of the records
	case f.Severity != e.Severity:
		return f.Severity > e.Severity
	case !r.IsReplay:
		return f.Last.After(e.Last) || e.isOpen && e.state != finding.Over
	case f.Rule != e.Rule: // the explanation stays that has held for longer
		return !f.IsAftermath && f.Last.Sub(e.other) > e.other.Sub(e.First)
	}
	return isAsLarge(f, &e.Finding)
}

func isAsLarge(f, old *finding.Finding) bool {
	a, b := f.Extent.Backlog, old.Extent.Backlog
	hasShrunk := a != nil && b != nil && 2*a.Lag < b.Lag
	if hasShrunk && f.Kind == finding.Harm {
		return false
	}
	return f.Extent.Partitions >= old.Extent.Partitions && f.Records >= old.Records
}

// keeps reports whether an episode stays although a round lacks it.
func (s *Store) keeps(e *episode, r *Round) bool {
	switch {
	case e.isReplayed:
		// The present lacks what only a history shows, so it ends no such finding unless it has seen it.
		e.isOpen = e.isOpen && !r.IsReplay && !e.seen.After(e.history.To)
		return true
	case e.isOpen && r.sightOf(&e.Finding) != Checked:
		s.held++
		return true
	case e.Kind != finding.Damage || e.Severity == finding.Notice:
		return false
	}
	if e.isOpen { // the records stay lost when the group has gone on
		e.isOpen, e.Episode.Span.End = false, e.Last
		e.Triage = overAt(e.Triage, e.Last)
	}
	return r.Window == 0 || r.At.Sub(e.Last) <= r.Window
}

func (e *episode) root() *episode {
	for e.cause != nil {
		e = e.cause
	}
	return e
}

// With returns a copy that also has a round.
func (s *Store) With(r Round) *Store {
	c := s.Clone()
	c.Add(r)
	return c
}

// Clone returns a copy.
func (s *Store) Clone() *Store {
	c, copies := *s, map[*episode]*episode{}
	c.all = make([]*episode, len(s.all))
	for i, e := range s.all {
		c.all[i] = new(*e)
		copies[e] = c.all[i]
	}
	for _, e := range c.all {
		e.cause = copies[e.cause]
	}
	return &c
}

// incidents returns each cause with its effects.
func (s *Store) incidents() (all [][]*episode) {
	index := map[*episode]int{}
	for _, e := range s.all {
		if e.cause == nil {
			index[e], all = len(all), append(all, []*episode{e})
		}
	}
	for _, e := range s.all {
		if i := index[e.root()]; e.cause != nil {
			all[i] = append(all[i], e)
		}
	}
	return all
}

// Findings returns the most severe incidents first, each followed by its effects.
func (s *Store) Findings() (all []finding.Finding) {
	for _, in := range s.incidents() {
		all = append(all, dated(in)...)
	}
	return finding.SortIncidents(all)
}

// Onsets returns a function for the time of the round in which a finding that goes on has begun. That is zero for
// any other one.
func (s *Store) Onsets() func(*finding.Finding) time.Time {
	since := map[finding.Part]time.Time{}
	for _, e := range s.all {
		isOwn := !e.isReplayed || e.history.To.IsZero() // not from another store
		if e.isOpen && isOwn && e.state != finding.Over {
			for _, p := range e.Parts() {
				since[p] = model.Later(e.Episode.Since, s.first)
			}
		}
	}
	return func(f *finding.Finding) (at time.Time) {
		for _, p := range f.Parts() {
			at = cmp.Or(at, since[p])
		}
		return at
	}
}

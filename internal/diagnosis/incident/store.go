package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Sight is how well a round has checked the subject of a finding.
type Sight int

// The degrees of sight.
const (
	Checked Sight = iota
	Partly        // a finding can begin, but its absence shows nothing
	Unseen        // neither a finding nor its absence shows anything
)

// Round is a look at a cluster, in the present or in its history.
type Round struct {
	At        time.Time // the end of the round
	Incidents finding.Incidents
	SightOf   func(*finding.Finding) Sight // nil if everything was checked
	// IsReplay reports that the round is a moment of the history. Its findings stay after their end, in their worst forms.
	IsReplay bool
	// Window is how long damage outside of a replay stays after its last evidence; 0 is for ever.
	Window time.Duration
	// Pass has the flows at the time of the round. Without Pass, only the findings show whether a stop goes on.
	Pass *check.Pass
}

func (r *Round) sightOf(f *finding.Finding) Sight {
	if r.SightOf == nil {
		return Checked
	}
	return r.SightOf(f)
}

// Store keeps the incidents of a cluster through time. A check, a watch and the replays of a history only add rounds to
// it. The zero value is empty.
type Store struct {
	// Inflows are the times in which topics have got records, according to a history.
	Inflows []model.TopicHistory

	incidents   finding.Incidents // the incidents of the last round come first, in the order of that round
	memories    map[int]*memory   // by the IDs of their findings
	ids         int
	held        int
	first, last time.Time // the times of the first and the last round
}

// memory is what the rounds have shown about a finding besides its form. A form is the finding as one round reports it:
// its rule, severity and texts can change from round to round.
type memory struct {
	since    time.Time // the end of the first round that had the finding
	start    time.Time // the time of the finding's first evidence in any form
	seen     time.Time // the time of the finding's last evidence
	isOpen   bool      // the last round has the finding, or could not check it
	hasEnded bool      // the finding was over in its last round

	// isStartExact reports that the finding began at start, and isStartBound that it can have begun earlier. Both are false
	// while start is only the time of a round.
	isStartExact, isStartBound bool

	// stop is the last form in which the finding was a serious stop, if any. isStopped reports that the finding was such a
	// stop in its last round.
	stop struct {
		*finding.Finding
		triage finding.Triage
	}
	isStopped bool
	standstill
	repairedAt  time.Time // when a move of offsets has ended the finding's stop, or zero
	hadStop     bool      // the finding is a rejoining that has caused a stop of its group
	hasRepaired bool      // the finding is a move of offsets, and its cause is the stop that it has ended

	// isReplayed reports that the form of the finding is from the history. The fields below are for such findings.
	isReplayed bool
	history    model.Period // the period that the finding's replay covers
	began      time.Time    // the beginning of the finding's incident in the replay
	recurs     bool         // the finding stands for several minor episodes
	other      time.Time    // since when rounds have explained the finding by another rule; zero if the last round has not
	// opening is the form with which a state has begun, if the rule has changed since then.
	opening struct{ rule, headline string }
}

// episode is a finding of a Store from its first to its last evidence.
type episode struct {
	*finding.Finding
	*memory
	triage finding.Triage // the triage of the incident in which the finding got its form
}

// episodesIn returns the findings of some incidents of the store.
func (s *Store) episodesIn(all ...*finding.Incident) (episodes []*episode) {
	for _, in := range all {
		for f := range in.All() {
			episodes = append(episodes, &episode{f, s.memories[f.ID], in.Triage})
		}
	}
	return episodes
}

// keep rebuilds the incidents from some episodes and their links. A finding whose cause is not among the episodes gets
// the nearest indirect cause that is.
func (s *Store) keep(all []*episode) {
	s.memories = make(map[int]*memory, len(all))
	triages := make(map[*finding.Finding]finding.Triage, len(all))
	for _, e := range all {
		s.memories[e.ID] = e.memory
		triages[e.Finding] = e.triage
	}
	for _, e := range all {
		for e.Parent != nil && s.memories[e.Parent.ID] == nil {
			e.Parent = e.Parent.Parent
		}
	}
	s.incidents = finding.Trees(lists.Map(all, func(e *episode) *finding.Finding { return e.Finding })...)
	for _, in := range s.incidents {
		in.Triage = triages[in.Root()]
		in.Triage = in.TriageOf(in.Root())
	}
}

// Held returns the number of findings that the last round has only kept because it could not check them.
func (s *Store) Held() int { return s.held }

// Add continues, begins and ends episodes with the incidents of a round, which it does not change.
func (s *Store) Add(r Round) {
	s.first = cmp.Or(s.first, r.At)
	before := s.episodesIn(s.incidents...)
	earlier := match(before, r.Incidents)
	isShown := map[*episode]bool{}
	var all []*episode
	for _, in := range r.Incidents {
		var root *finding.Finding // the first finding that the round has seen
		stored := map[*finding.Finding]*finding.Finding{}
		for f := range in.All() {
			if r.sightOf(f) == Unseen {
				continue
			}
			e := earlier[f]
			if e == nil {
				e = s.begin(f, &r)
			}
			e.update(f, &r, in.Triage, cmp.Or(stored[f.Parent], root), e.hasRepaired || s.isReplayed(e.Parent))
			s.date(e, f)
			all = append(all, e)
			isShown[e] = true
			stored[f] = e.Finding
			root = cmp.Or(root, e.Finding)
		}
	}
	linkRepairs(before, all, &r)
	s.held = 0
	for _, e := range before {
		if !isShown[e] && s.keeps(e, &r) {
			all = append(all, e)
		}
	}
	for _, e := range all {
		e.followOffsets(&r)
		e.endWithStop(all, &r)
	}
	s.keep(all)
	s.last = r.At
}

// isReplayed reports whether a finding, which may be nil, has its form from the history.
func (s *Store) isReplayed(f *finding.Finding) bool {
	return f != nil && s.memories[f.ID] != nil && s.memories[f.ID].isReplayed
}

// match returns the episodes that the findings of a round continue. No two findings get the same episode.
func match(before []*episode, round finding.Incidents) map[*finding.Finding]*episode {
	byPart := map[finding.Part][]*episode{}
	for _, e := range before {
		for _, p := range e.Parts() {
			byPart[p] = append(byPart[p], e)
		}
	}
	earlier := map[*finding.Finding]*episode{}
	isTaken := map[*episode]bool{}
	for _, mustBeAsOld := range []bool{true, false} { // a broker can have several outages
		for f := range round.Findings() {
			fits := func(e *episode) bool {
				hasItsAge := !mustBeAsOld || e.First.Equal(f.First)
				return !isTaken[e] && hasItsAge && e.isContinuedBy(f)
			}
			for _, p := range f.Parts() {
				if j := slices.IndexFunc(byPart[p], fits); j >= 0 && earlier[f] == nil {
					earlier[f] = byPart[p][j]
					isTaken[byPart[p][j]] = true
				}
			}
		}
	}
	return earlier
}

// isContinuedBy reports whether a finding about the same thing is no new episode.
func (e *episode) isContinuedBy(f *finding.Finding) bool {
	if !e.repairedAt.IsZero() {
		isLeftOver := e.isOpen || f.First.Before(e.repairedAt)                    // no record can have waited right after the move
		return isLeftOver && (f.Severity == finding.Notice || f.Flow.IsAftermath) // anything else is a new fault
	}
	if e.isReplayed && e.hasRecovered && f.Flow.IsStanding {
		return false // f is the next outage
	}
	isNextEvent := e.isReplayed && f.Offsets != nil // a replay reports each event once
	return !f.First.After(e.seen) || e.isOpen && !isNextEvent
}

func (s *Store) begin(f *finding.Finding, r *Round) *episode {
	s.ids++
	e := &episode{Finding: new(*f), memory: &memory{since: r.At, start: r.At, isReplayed: r.IsReplay}}
	e.ID = s.ids
	e.Parent = nil
	return e
}

// date completes the span of an episode with the form that a round has.
func (s *Store) date(e *episode, f *finding.Finding) {
	wasAbsent := f.Basis == finding.BySample && e.start.After(s.first) // the rounds before have not had the finding
	if !f.First.IsZero() && f.First.Before(e.start) && !wasAbsent {
		e.startWith(f)
	}
	if e.Basis != finding.ByJudge {
		e.Onset = e.start
		isOfEarlierForm := e.start.Before(f.First) && e.isStartBound
		e.IsOlder = isOfEarlierForm || e.IsOlder && !e.isStartExact // a later form does not know the beginning
	}
	e.End = time.Time{}
	if !f.Last.After(s.last) {
		e.End = f.Last
	}
}

func (e *episode) startWith(f *finding.Finding) {
	e.start = f.First
	e.isStartExact, e.isStartBound = !f.IsOlder, f.IsOlder
}

// update extends an episode with f, its form in a round. t and cause are the triage and the cause of f in that round;
// cause may be nil. With hasPastCause, the earlier cause of the episode stays unless the round has another one.
func (e *episode) update(f *finding.Finding, r *Round, t finding.Triage, cause *finding.Finding, hasPastCause bool) {
	old := *e.Finding
	if e.prefers(f, r, t) {
		wasFault := old.Flow.IsState && old.Severity > finding.Notice
		if wasFault && old.Rule != f.Rule && e.opening.rule == "" {
			e.opening.rule = old.Rule
			e.opening.headline = cmp.Or(old.Headline.Past, old.Headline.Now, old.PastText, old.Text)
		}
		hasStopped := old.Flow.IsState && !old.Flow.IsStanding && f.Flow.IsStanding
		if hasStopped && !e.isReplayed && !f.First.IsZero() { // a stop does not begin with the backlog before it
			e.startWith(f)
		}
		*e.Finding = *f
		e.triage = t
		e.isReplayed = r.IsReplay
		e.ID = old.ID
		e.Parent = nil
		if hasPastCause { // any other cause is taken from the new round
			e.Parent = old.Parent
		}
		if cause != nil && cause.Root() != e.Root() {
			e.Parent = cause
		}
	}
	e.Flow.Peaks = old.Flow.Peaks.With(f.Flow.Peaks)
	if e.isReplayed {
		e.First, e.Last = old.First, old.Last // the model blurs old times
	}
	isRecovery := f.Severity < e.Severity || e.Flow.IsStanding && !f.Flow.IsStanding
	if !isRecovery && e.repairedAt.IsZero() {
		e.Last = model.Later(e.Last, f.Last)
	}
	e.standstill.update(f)
	e.isOpen = true
	e.hasEnded = f.IsOver || !e.repairedAt.IsZero()
	e.seen = model.Later(e.seen, f.Last)
	e.isStopped = isStop(f)
	if e.isStopped {
		e.stop.Finding, e.stop.triage = f, t
	}
}

// prefers reports whether an episode takes the form that a round has. The present shows the last form, and a history the worst.
func (e *episode) prefers(f *finding.Finding, r *Round, t finding.Triage) bool {
	if f.Rule == e.Rule {
		e.other = time.Time{}
	} else {
		e.other = cmp.Or(e.other, f.Last)
	}
	isExcused := e.isOpen && f.Rule == e.Rule && t.State == finding.Usual
	switch {
	case !e.repairedAt.IsZero():
		return false
	case !e.isReplayed:
		return true
	case !r.IsReplay && isExcused:
		return true // a live round has more facts than a replay, such as the age of the records
	case f.Severity != e.Severity:
		return f.Severity > e.Severity
	case f.NamesCause != e.NamesCause && (f.NamesCause || r.IsReplay):
		return f.NamesCause
	case !r.IsReplay:
		return f.Last.After(e.Last) || e.isOpen && !e.hasEnded
	case f.Rule != e.Rule: // keep the rule that has explained the finding for longer
		return !f.Flow.IsAftermath && f.Last.Sub(e.other) > e.other.Sub(e.First)
	}
	return isAsLarge(f, e.Finding)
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
	case e.wasMereDoubt(r):
		return false
	case e.isReplayed:
		// A live round lacks the evidence of a history, so it only ends a replayed finding that live rounds have seen too.
		e.isOpen = e.isOpen && !r.IsReplay && !e.seen.After(e.history.To)
		return true
	case !e.repairedAt.IsZero():
		e.isOpen = false
		return r.Window == 0 || r.At.Sub(e.repairedAt) <= r.Window
	case e.isOpen && r.sightOf(e.Finding) != Checked:
		s.held++
		return true
	case e.isOpen && e.Flow.IsStanding && stillStands(r.Pass, e.Finding):
		return true // no rule reports a stop while the members of its group change
	case e.Kind != finding.Damage || e.Severity == finding.Notice:
		return false
	}
	if e.isOpen { // the records stay lost when the group has gone on
		e.isOpen = false
		e.IsOver = true
		e.End = e.Last
	}
	return r.Window == 0 || r.At.Sub(e.Last) <= r.Window
}

// With returns a copy of the store with a round added.
func (s *Store) With(r Round) *Store {
	c := s.Clone()
	c.Add(r)
	return c
}

// Clone returns a copy.
func (s *Store) Clone() *Store {
	c := *s
	c.incidents = s.incidents.Clone()
	c.memories = make(map[int]*memory, len(s.memories))
	for id, m := range s.memories {
		c.memories[id] = new(*m)
	}
	return &c
}

// Incidents returns copies of the incidents, beginning with the most severe ones.
func (s *Store) Incidents() finding.Incidents {
	all := s.incidents.Clone()
	for _, in := range all {
		s.addHistory(in)
	}
	return all.Sorted()
}

// Onsets returns a function for the time of the round in which a finding that goes on has begun. That is zero for
// a finding that does not go on.
func (s *Store) Onsets() func(*finding.Finding) time.Time {
	since := map[finding.Part]time.Time{}
	for _, e := range s.episodesIn(s.incidents...) {
		isOwn := !e.isReplayed || e.history.To.IsZero() // not from another store
		if e.isOpen && isOwn && !e.hasEnded {
			for _, p := range e.Parts() {
				since[p] = model.Later(e.since, s.first)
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

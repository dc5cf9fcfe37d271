package finding

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
)

// Item is an event of an incident.
type Item struct {
	Event    Event
	Incident *Incident // for an end, the form of the incident that has explained it best
	// IsWorse reports a change in which only the severity has risen.
	IsWorse bool
}

// Bulletin follows the errors and warnings of a watch as incidents, however their findings change. An incident ends
// when it is over. One that becomes a notice only ends if that shows a recovery. The zero value has none.
type Bulletin struct {
	open map[int]*entry // by Incident.ID
	// ended has the IDs of the warnings and errors whose end has had its line, for as long as the rounds have them in any form.
	ended map[int]bool
}

// entry is an incident that has begun.
type entry struct {
	last  *Incident // the incident in the last round
	worst *Incident // the last form with the highest severity
	told  []explanation
	gist  string // the last one that was told
	phase phase
	// unchecked is the last Span.UncheckedSince that was told.
	unchecked time.Time
	course    Course
	isOver    bool
}

// explanation has the properties of an incident whose change is worth a line.
type explanation struct {
	severity Severity
	cause    string // or else the rule. The same cause has several, such as a record whose consumers hang or have gone.
	pills    string
}

// Update returns the events after a round, whose incidents must have their IDs.
func (b *Bulletin) Update(all Incidents) (items []Item) {
	before := b.open
	goOn := map[int]bool{}
	b.open = map[int]*entry{}
	if b.ended == nil {
		b.ended = map[int]bool{}
	}
	isResumed := resume(before, all)
	for _, in := range lists.Where(all, func(in *Incident) bool { return in.Severity() > Notice }) {
		if isResumed[in.ID] {
			continue
		}
		e := cmp.Or(before[in.ID], &entry{isOver: b.hasEnded(in)})
		delete(before, in.ID)
		items = append(items, e.update(in)...)
		b.open[in.ID] = e
		for f := range in.All() {
			goOn[f.ID] = !e.isOver
		}
	}
	for _, in := range lists.Where(all, (*Incident).goesOnAsNotice) {
		if e := before[in.ID]; e != nil && !e.isOver {
			b.open[in.ID] = e
			delete(before, in.ID)
		}
		for f := range in.All() {
			goOn[f.ID] = true
		}
	}
	for _, id := range slices.Sorted(maps.Keys(before)) {
		e := before[id]
		hasJoinedOther := e.last.Has(func(f *Finding) bool { return f.Severity > Notice && goOn[f.ID] })
		switch {
		case e.isOver, e.isMoment():
		case hasJoinedOther:
			b.open[id] = e // the incident has had a line of its own, so it gets its own end
		default:
			items = append(items, e.end())
		}
	}
	b.noteEnds(all, items)
	// The last line about a group must not be an end while another incident of the group goes on.
	slices.SortStableFunc(items, func(a, b Item) int { return cmp.Compare(a.turn(), b.turn()) })
	return items
}

// hasEnded reports whether an incident is over, and has only warnings and errors whose end has had its line. It can have been a notice since.
func (b *Bulletin) hasEnded(in *Incident) bool {
	return in.IsOver() && !in.Has(func(f *Finding) bool { return f.Severity > Notice && !b.ended[f.ID] })
}

// noteEnds updates b.ended after a round.
func (b *Bulletin) noteEnds(all Incidents, items []Item) {
	ended := maps.Clone(b.ended)
	for _, item := range lists.Where(items, func(item Item) bool { return item.Event == Ends }) {
		for f := range item.Incident.All() {
			ended[f.ID] = ended[f.ID] || f.Severity > Notice
		}
	}
	clear(b.ended)
	for f := range all.Findings() {
		if ended[f.ID] {
			b.ended[f.ID] = true
		}
	}
}

// resume passes the entry of an incident that could not be checked to a new one with the same rule and subject. The gap only divides
// their episodes, and shows no recovery. It returns the ids of the earlier incidents.
func resume(open map[int]*entry, all Incidents) map[int]bool {
	isResumed := map[int]bool{}
	for _, id := range slices.Sorted(maps.Keys(open)) {
		if open[id].isOver || open[id].last.Lead().UncheckedSince.IsZero() {
			continue
		}
		old := open[id].last.Lead()
		goesOn := func(in *Incident) bool { return in.ID == id && !in.IsOver() }
		continues := func(in *Incident) bool {
			isNew := open[in.ID] == nil && !in.IsOver() && in.Severity() > Notice
			return isNew && in.Lead().Rule == old.Rule && in.Lead().Subject.Group == old.Subject.Group && in.Lead().Subject.Topic == old.Subject.Topic
		}
		if next := lists.Find(all, continues); next != nil && !slices.ContainsFunc(all, goesOn) {
			open[next.ID], isResumed[id] = open[id], true
			delete(open, id)
		}
	}
	return isResumed
}

// goesOnAsNotice reports whether an incident is a notice without any sign that it is over. The commits of a group are such a sign.
func (in *Incident) goesOnAsNotice() bool {
	lead := in.Lead()
	isMoving := lead.Flow.IsState && !lead.Flow.IsStanding
	return in.Severity() == Notice && (in.Triage.State == New || in.Triage.State == Ongoing) && !isMoving
}

// turn returns the place of an item among those of a round.
func (item Item) turn() int {
	switch {
	case item.Event == Ends:
		return 0
	case item.Incident.IsOver():
		return 1
	}
	return 2
}

// leastUnchecked is the time from which a line says that an incident cannot be checked. A move of a coordinator takes less.
const leastUnchecked = 30 * time.Second

// update returns the event that the form of a round is for an incident, or nothing.
func (e *entry) update(in *Incident) []Item {
	wasOver := e.isOver
	isNew := e.last == nil
	now := in.told()
	e.isOver = in.IsOver()
	if e.isOver {
		e.last = in
		switch {
		case wasOver:
			return nil
		case !isNew && e.worst.Lead().Flow.IsState && !now.lead.Flow.IsState && !in.Has(isEndedState): // the remaining findings do not explain the incident
			return []Item{e.end()}
		case !isNew && e.isMoment():
			return nil
		case e.isMoment(): // the incident was a single event, and its group can still be in trouble
			return []Item{{Event: Begins, Incident: in}}
		}
		return []Item{{Event: Ends, Incident: in}}
	}
	if isNew || wasOver {
		*e = entry{worst: in, course: in.Course}
	}
	if in.Severity() >= e.worst.Severity() {
		e.worst = in
	}
	e.last = in
	e.course.Seen = in.Course.Seen
	e.course.Peak = Peak{max(e.course.Peak.Lag, in.Course.Peak.Lag), max(e.course.Peak.Wait, in.Course.Peak.Wait)}
	e.course.HasMarkers = e.course.HasMarkers || in.Course.HasMarkers
	why := explanation{in.Severity(), cmp.Or(now.origin.Cause, now.origin.Rule), now.lead.pills()}
	if since := now.lead.UncheckedSince; !since.Equal(e.unchecked) && !since.IsZero() && in.Course.Seen.Sub(since) >= leastUnchecked {
		e.unchecked = since
		return []Item{{Event: Changes, Incident: in}}
	}
	isNewGist := now.lead.Gist != "" && now.lead.Gist != e.gist
	e.gist = cmp.Or(now.lead.Gist, e.gist)
	isOutdated := e.phase.follow(now.lead, in.Course.Seen)
	if slices.Contains(e.told, why) && !isNewGist && !isOutdated || now.lead.Flow.IsAftermath && e.told != nil {
		return nil
	}
	e.phase = phaseOf(now.lead)
	e.told = append(e.told, why)
	if len(e.told) == 1 {
		return []Item{{Event: Begins, Incident: in}}
	}
	last := e.told[len(e.told)-2]
	isSame := last.cause == why.cause && last.pills == why.pills && !isNewGist && !isOutdated
	return []Item{{Event: Changes, Incident: in, IsWorse: isSame && why.severity > last.severity}}
}

// isMoment reports whether an incident is a single loss of data, which has no end that is worth a line.
func (e *entry) isMoment() bool {
	f := e.last.Lead()
	return f.Story.IsMove() || f.Kind == Damage && f.First.Equal(f.Last)
}

// end returns the event for an incident that the last round lacks.
func (e *entry) end() Item {
	in := e.worst.Clone()
	in.Course = e.course
	return Item{Event: Ends, Incident: in}
}

func isEndedState(f *Finding) bool { return f.Flow.IsState && f.Story.HasEnded() }

package finding

import (
	"maps"
	"slices"
)

// Item is an event of an incident.
type Item struct {
	Event    Event
	Findings []Finding // a cause with its effects. At the end, they are those that have explained it best.
}

// Bulletin follows the errors and warnings of a watch as incidents, however their findings change. An incident ends
// when it is over, or is only a notice. The zero value has none.
type Bulletin struct {
	open map[int]*entry // by Change.Incident
}

// entry is an incident that has begun.
type entry struct {
	last   []Finding // in the last round
	story  story
	told   []explanation
	course Course
	isOver bool
}

// explanation is what makes a change worth a line.
type explanation struct {
	severity    Severity
	rule, cause string
}

// Update returns the events after a round. The Alerts must have got its findings.
func (b *Bulletin) Update(a *Alerts) (items []Item) {
	before, goOn := b.open, map[int]bool{}
	b.open = map[int]*entry{}
	for number, in := range a.serious() {
		e := before[number]
		delete(before, number)
		if e == nil {
			e = &entry{}
		}
		items, b.open[number] = append(items, e.update(in)...), e
		for i := range in {
			goOn[in[i].Episode.ID] = !e.isOver
		}
	}
	for _, number := range slices.Sorted(maps.Keys(before)) {
		e := before[number]
		hasJoinedOther := slices.ContainsFunc(e.last, func(f Finding) bool { return f.Severity > Notice && goOn[f.Episode.ID] })
		switch {
		case e.isOver, e.isMoment():
		case hasJoinedOther:
			b.open[number] = e // it has had a line of its own, so it gets its own end
		default:
			items = append(items, e.end())
		}
	}
	return items
}

// update returns the event that the findings of a round are for an incident, or nothing.
func (e *entry) update(in []Finding) []Item {
	wasOver, isNew, now := e.isOver, e.last == nil, incident(in)
	e.isOver = now.Triage.State == Over
	if e.isOver {
		e.last = in
		switch {
		case wasOver:
			return nil
		case e.story.IsState && e.story.Kind != Damage: // what is left of the incident does not explain it
			return []Item{e.end()}
		case !isNew && e.isMoment():
			return nil
		case e.isMoment(): // it has happened, and its group can still be in trouble
			return []Item{{Begins, in}}
		}
		return []Item{{Ends, in}}
	}
	if isNew || wasOver {
		*e = entry{last: in, story: story{Finding: now.Finding, incident: in}, course: now.Course}
	}
	e.story = e.story.continued(new(incident(e.last).Finding), &now.Finding, in)
	e.last, e.course.Seen = in, now.Course.Seen
	e.course.Peak = Peak{max(e.course.Peak.Lag, now.Course.Peak.Lag), max(e.course.Peak.Wait, now.Course.Peak.Wait)}
	e.course.HasMarkers = e.course.HasMarkers || now.Course.HasMarkers
	why := explanation{now.Severity, now.root().Rule, now.root().Cause}
	if slices.Contains(e.told, why) || now.IsAftermath && e.told != nil {
		return nil
	}
	e.told = append(e.told, why)
	if len(e.told) == 1 {
		return []Item{{Begins, in}}
	}
	return []Item{{Changes, in}}
}

// isMoment reports whether an incident is a single loss of data, which has no end that is worth a line.
func (e *entry) isMoment() bool {
	in := incident(e.last)
	return in.Kind == Damage && in.First.Equal(in.Last)
}

// end returns the event for an incident that the last round lacks.
func (e *entry) end() Item {
	all := slices.Clone(e.story.incident)
	for i := range all {
		all[i].Course = e.course
	}
	return Item{Ends, all}
}

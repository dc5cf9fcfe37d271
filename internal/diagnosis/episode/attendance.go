package episode

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
)

// Attendance is what the members of a group have done during an episode. It is zero if they are unknown.
type Attendance struct {
	// Absent is the time for which the group had no members.
	Absent time.Duration
	// vacant is the whole length of the absences that no outage contains.
	vacant time.Duration
	// Vacated is when the last member left before the longest absence, or before a move. It is zero if that is unknown.
	Vacated Moment
	// WasTried reports that the group had a member after the record had arrived.
	WasTried bool
	// Holder is the member that has had the partition for most of the time, or "".
	Holder string
	// Heir is the member that has the partition at the end, if that is not the Holder. Otherwise it is "".
	Heir string
	// Restarts counts the members that have joined and left again, the first of them at FirstRestart.
	Restarts     int
	FirstRestart Moment
	// Relief is when the member joined that has the partition at the end. It is zero if that was before the episode.
	Relief Moment
	// Changed is the last join or departure up to the end, or zero.
	Changed Moment
}

// attendance summarizes the stays from the start of an episode to a time.
func (f *Facts) attendance(start Moment, end time.Time) (a Attendance) {
	if f.Members == nil {
		return a
	}
	stays, ok := f.Members.Stays(start.Time(), end)
	if !ok {
		return a
	}
	stays = slices.DeleteFunc(stays, func(s Stay) bool { return s.Joined.Earliest().After(end) })
	slices.SortFunc(stays, func(a, b Stay) int { return a.Joined.Compare(b.Joined) })

	a.addAbsences(stays, f.Excuses, start.Time(), end)
	a.WasTried = slices.ContainsFunc(stays, func(s Stay) bool {
		return start.Time().Sub(s.until(end)) < time.Second // a consumer that fails at a record can leave at once
	})

	// Members keep joining again in an outage. That shows that they are there, but not that they restart.
	stays = slices.DeleteFunc(stays, func(s Stay) bool {
		return s.hasLeftBy(end.Add(-precision)) && f.Excuses.Contain(s.Joined.Time(), s.Left.Time())
	})
	a.addHolder(stays, end.Sub(start.Time()))
	for _, s := range stays {
		a.addStay(s, start, end)
	}
	return a
}

// until returns the end of a stay within a period that ends at a time.
func (s *Stay) until(end time.Time) time.Time {
	if s.hasLeftBy(end) {
		return s.Left.Time()
	}
	return end
}

func (s *Stay) hasLeftBy(t time.Time) bool { return !s.Left.IsZero() && !s.Left.Time().After(t) }

// addAbsences adds the parts of a period that no stay covers. The stays are in the order of their joins.
func (a *Attendance) addAbsences(stays []Stay, excuses Excuses, from, to time.Time) {
	var left Moment // of the member that has stayed longest so far
	var longest time.Duration
	covered := from
	addUpTo := func(end Moment) {
		t := end.Time()
		length := t.Sub(covered)
		a.Absent += excuses.Outside(covered.UnixNano(), t.UnixNano())
		if !excuses.Contain(covered, t) {
			unseen := excuses.Inside(max(end.earliest, covered.UnixNano()), end.likely) // a member can have joined at any time then
			a.vacant += max(length-unseen, 0)
		}
		if length >= longest {
			longest = length
			a.Vacated = left
		}
	}
	for _, s := range stays {
		if s.Joined.Time().After(covered) {
			addUpTo(s.Joined)
		}
		if !s.hasLeftBy(to) {
			return
		}
		left = Later(left, s.Left)
		if left.Time().After(covered) {
			covered = left.Time()
		}
	}
	addUpTo(At(to))
}

// addHolder adds the member that has had the partition for most of some time, and the one that has taken it over.
func (a *Attendance) addHolder(stays []Stay, length time.Duration) {
	held := map[string]time.Duration{} // a consumer can leave and join again
	for _, s := range stays {
		held[s.Name] += s.Held
	}
	holder := lists.FindLast(stays, func(s Stay) bool { return s.Held > 0 && 2*held[s.Name] > length })
	a.Holder = holder.Name
	if a.Holder != "" && !holder.Owns {
		a.Heir = lists.Find(stays, func(s Stay) bool { return s.Owns }).Name
	}
}

// addStay adds the join and the departure of a member.
func (a *Attendance) addStay(s Stay, start Moment, end time.Time) {
	hasLeft := s.hasLeftBy(end)
	a.Changed = Later(a.Changed, s.Joined)
	if hasLeft {
		a.Changed = Later(a.Changed, s.Left)
	}

	if s.Joined.Compare(start) <= 0 {
		return
	}
	// The last commit of a member can share its poll with its departure.
	isThereAtEnd := !hasLeft || s.Left.Latest().Equal(end)
	switch {
	case isThereAtEnd && s.Owns:
		a.Relief = s.Joined
	case !isThereAtEnd && a.Restarts == 0:
		a.Restarts = 1
		a.FirstRestart = s.Joined
	case !isThereAtEnd:
		a.Restarts++
	}
}

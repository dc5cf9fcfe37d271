package groupreplay

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// stay is the time of a member in its group.
type stay struct {
	episode.Stay
	id string
}

// assignment is the time from which a partition belongs to a member.
type assignment struct {
	at     int64
	place  model.Place
	member string // its id
}

// roster has the members of a group through its history.
type roster struct {
	stays       []*stay
	assignments []assignment // in the order of their times
	byPlace     map[model.Place][]assignment
	isKnown     bool // otherwise the group only stores offsets, or nothing shows its members
	isShared    bool
	// unknownUntil is the time of the first generation of a classic group, if the history lacks the one before it. Otherwise it is 0.
	unknownUntil int64

	present map[string]*stay       // by the ids of the members, while the roster is built
	owners  map[model.Place]string // the same
}

// newRoster needs the members from before the first change.
func (r *Replay) newRoster() *roster {
	v := &roster{present: map[string]*stay{}, owners: map[model.Place]string{}, byPlace: map[model.Place][]assignment{}}
	members := maps.Clone(r.members)
	if len(members) == 0 && r.Complete > 0 && len(r.Changes) > 0 && len(r.Changes[0].Members) == 0 {
		members = map[string]traffic.RecordedMember{"": {}} // the first record is the departure of a member that the history lacks
	}
	if len(members) == 0 && r.Complete > 0 && len(r.Changes) > 0 && r.Changes[0].Whole && r.Changes[0].Generation > 1 {
		v.unknownUntil = r.Changes[0].At
	}
	v.update(members, 0, episode.Moment{})
	for i := range r.Changes {
		c := &r.Changes[i]
		delete(members, "")
		apply(c, members)
		v.update(members, c.At, episode.At(time.UnixMilli(c.At)))
		v.isKnown = !c.Whole || c.Type != ""
		v.isShared = c.Protocol == model.ShareProtocol
	}
	if len(r.Changes) == 0 && r.present != nil {
		v.isKnown = !r.present.OnlyStores()
		v.isShared = r.present.Protocol == model.ShareProtocol
	}
	v.present, v.owners = nil, nil
	return v
}

// update adds the members that a group has from a time on.
func (v *roster) update(members map[string]traffic.RecordedMember, millis int64, at episode.Moment) {
	for id, s := range v.present {
		if _, stays := members[id]; !stays {
			s.Left = at
			delete(v.present, id)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(members)) {
		m := members[id]
		s := v.present[id]
		if s == nil {
			s = &stay{Stay: episode.Stay{Name: cmp.Or(m.Client, m.ID), Joined: at}, id: id}
			v.present[id] = s
			v.stays = append(v.stays, s)
		}
		for topic, indexes := range m.Assigned {
			for _, index := range indexes {
				v.assign(model.Place{Topic: topic, Index: index}, id, millis)
			}
		}
	}
}

func (v *roster) assign(p model.Place, member string, at int64) {
	if v.owners[p] != member {
		v.owners[p] = member
		v.assignments = append(v.assignments, assignment{at, p, member})
		v.byPlace[p] = append(v.byPlace[p], assignment{at, p, member})
	}
}

// partitionRoster implements episode.Members for one partition.
type partitionRoster struct {
	*roster
	place model.Place
}

// Stays implements episode.Members. It fails if the members are unknown for most of the period.
func (v partitionRoster) Stays(from, to time.Time) (all []episode.Stay, ok bool) {
	held, owner := v.ownersIn(from.UnixMilli(), to.UnixMilli())
	var last episode.Stay // the last departure before the period
	for _, s := range v.stays {
		own := s.Stay
		own.Held = min(held[s.id], s.lengthIn(from, to))
		own.Owns = s.id == owner || owner == "" || v.isShared
		switch {
		case s.Joined.Time().After(to):
		case s.Left.IsZero(), !s.Left.Time().Before(from):
			all = append(all, own)
		case s.Left.Compare(last.Left) > 0:
			last = own
		}
	}
	if !last.Left.IsZero() {
		all = append(all, last)
	}
	if v.unknownUntil > from.UnixMilli() { // nothing shows an absence then
		all = append(all, episode.Stay{Left: episode.At(time.UnixMilli(v.unknownUntil))})
	}
	return all, v.isKnown && 2*(v.unknownUntil-from.UnixMilli()) <= to.Sub(from).Milliseconds()
}

// ownersIn returns for how much of a period the partition was assigned to each member, and the id of the last one.
func (v partitionRoster) ownersIn(from, to int64) (held map[string]time.Duration, last string) {
	held = map[string]time.Duration{}
	since := from
	for _, a := range v.byPlace[v.place] {
		if a.at > to {
			break
		}
		if a.at > since {
			held[last] += duration(a.at - since)
			since = a.at
		}
		last = a.member
	}
	held[last] += duration(to - since)
	return held, last
}

// lengthIn returns the part of a period that a stay covers.
func (s *stay) lengthIn(from, to time.Time) time.Duration {
	return model.Earlier(to, s.Left.Time()).Sub(model.Later(from, s.Joined.Time()))
}

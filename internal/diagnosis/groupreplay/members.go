package groupreplay

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// seed gives the group the members that it had before its first change, as far as the later ones and the present show them.
// It returns a change without members at that time.
func (r *Replay) seed() traffic.GroupChange {
	r.members = map[string]traffic.RecordedMember{}
	first := traffic.GroupChange{At: r.begin}
	if r.present != nil {
		first.Protocol, first.Type = r.present.Protocol, r.present.Type
		for _, m := range r.present.Members() {
			r.members[m.ID] = pastMember(m)
		}
	}
	for _, c := range slices.Backward(r.Changes) {
		first.At, first.Protocol = min(c.At-1, r.begin), c.Protocol
		first.Type = cmp.Or(c.Type, first.Type) // a conversion can leave members in a classic group
		if c.Whole {
			clear(r.members)
		}
		for _, id := range c.Left {
			r.members[id] = traffic.RecordedMember{ID: id}
		}
		for _, m := range c.Members {
			if m.Host != "" && !m.IsConverted {
				delete(r.members, m.ID)
			} else if r.members[m.ID].ID == "" {
				r.members[m.ID] = m
			}
		}
	}
	return first
}

func (r *Replay) findAbsences() {
	members := maps.Clone(r.members)
	for i := range len(r.Changes) - 1 {
		c := &r.Changes[i]
		apply(c, members)
		if len(members) == 0 {
			r.absences = append(r.absences, span{c.At, r.Changes[i+1].At})
		}
	}
}

// wasAway reports whether the group had no members for most of a time.
func (r *Replay) wasAway(from, to int64) bool {
	away := lists.Total(r.absencesIn(span{from, to}), func(s span) int64 { return s.to - s.from })
	return 2*away > to-from
}

// absencesIn returns the parts of a time in which the group had no members, and after which it has returned.
func (r *Replay) absencesIn(s span) []span {
	i := sort.Search(len(r.absences), func(i int) bool { return r.absences[i].to > s.from })
	return common(r.absences[i:], []span{s})
}

func pastMember(m *model.Member) traffic.RecordedMember {
	v := traffic.RecordedMember{ID: m.ID, Instance: m.Instance, Topics: m.Topics, Assigned: map[string][]int32{}}
	if m.Client != nil {
		v.Client, v.Host = m.Client.ID, m.Client.Host
	}
	for _, p := range m.Assigned.V {
		v.Assigned[p.Topic] = append(v.Assigned[p.Topic], p.Index)
	}
	return v
}

func apply(c *traffic.GroupChange, members map[string]traffic.RecordedMember) { c.Apply(members) }

// change plays a change of members.
func (r *Replay) change(c *traffic.GroupChange) {
	apply(c, r.members)
	whole := *c
	whole.At = max(c.At, r.Complete)
	whole.Members = slices.SortedFunc(maps.Values(r.members), func(a, b traffic.RecordedMember) int { return cmp.Compare(a.ID, b.ID) })
	if r.emptied == 0 || c.At <= r.Complete {
		r.left = c.At
	}
	r.emptied = cmp.Or(r.emptied, whole.At)
	if len(r.members) > 0 || c.Whole && c.Type == "" { // a group without a type only stores offsets
		r.emptied = 0
	}
	r.cluster.ReplayMembers(r.group, &whole, r.isFirst(c))
	// The replay plays an older change at its own beginning, but the record has the time at which the member left.
	if status := &r.group.Status; !status.Emptied.IsZero() {
		status.Emptied = time.UnixMilli(r.left)
	}
}

// isFirst reports whether the history lacks the members before a change, so that it shows a state and no event.
func (r *Replay) isFirst(c *traffic.GroupChange) bool {
	followsGap := r.Complete > 0 && r.group.Status.First.IsZero()
	isPartialStart := !c.Whole && c.Generation == 0 && r.played == 0
	return c.At <= r.Complete || followsGap || isPartialStart
}

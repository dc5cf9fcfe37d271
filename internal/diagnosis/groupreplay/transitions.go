package groupreplay

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

// This file derives the events about the members of a group from its changes, in the same way for all protocols.

// transition is a change with its effect on the members.
type transition struct {
	*traffic.GroupChange
	joined, left []traffic.RecordedMember
	members      map[string]traffic.RecordedMember // after it; only valid until the next transition
	// isState reports that records before it are missing, so that it shows a state and no event.
	isState bool
}

// onlyStores reports whether the change is of a group without a type, which only stores offsets.
func (x *transition) onlyStores() bool { return x.Whole && x.Type == "" }

// transitions yields the changes of the group. It needs the members from before the first change.
func (r *Replay) transitions() iter.Seq[*transition] {
	return func(yield func(*transition) bool) {
		members := maps.Clone(r.members)
		for i := range r.Changes {
			c := &r.Changes[i]
			x := &transition{GroupChange: c, members: members}
			x.joined, x.left = turnover(c, members)
			x.isState = c.At <= r.Complete || i == 0 && r.Complete > 0 && c.Whole
			apply(c, members)
			if !yield(x) {
				return
			}
		}
	}
}

// turnover returns the members that a change adds to some, and those that it removes.
func turnover(c *traffic.GroupChange, members map[string]traffic.RecordedMember) (joined, left []traffic.RecordedMember) {
	isListed := map[string]bool{}
	for _, m := range c.Members {
		isListed[m.ID] = true
		if _, isKnown := members[m.ID]; !isKnown {
			joined = append(joined, m)
		}
	}
	gone := c.Left
	if c.Whole {
		gone = slices.Sorted(maps.Keys(members))
	}
	for _, id := range gone {
		if m, isKnown := members[id]; isKnown && !isListed[id] {
			left = append(left, m)
		}
	}
	return joined, left
}

// memberEvents returns the joins and departures, and the changes of what the members have in common.
func (r *Replay) memberEvents() (all []groupevents.Event) {
	common := setup{most: map[string]int64{}, isSettled: map[string]bool{}}
	for x := range r.transitions() {
		if x.onlyStores() {
			continue
		}
		if x.isState {
			all = x.stateEvents() // the earlier changes show no more than it does
		} else if e, ok := x.turnoverEvent(); ok {
			e.Offset = r.onlyOffset(x.At)
			all = append(all, e)
		}
		all = append(all, common.follow(x, x.At > r.Complete)...)
	}
	return all
}

// event returns an event with the time and the number of members of a transition.
func (x *transition) event(kind groupevents.Kind) groupevents.Event {
	return groupevents.Event{Kind: kind, At: time.UnixMilli(x.At), Size: len(x.members), Offset: groupevents.Unknown}
}

func (x *transition) turnoverEvent() (e groupevents.Event, ok bool) {
	switch {
	case len(x.joined) > 0 && len(x.left) > 0:
		e = x.event(groupevents.Replaced)
	case len(x.joined) > 0:
		e = x.event(groupevents.Joined)
	case len(x.left) > 0:
		e = x.event(groupevents.Left)
		e.IsReserved = len(x.Away) == len(x.left)
	default:
		return e, false
	}
	e.Joined, e.Left = lists.Map(x.joined, memberOf), lists.Map(x.left, memberOf)
	return e, true
}

// stateEvents returns what a change still shows if records before it are missing.
func (x *transition) stateEvents() []groupevents.Event {
	switch {
	case len(x.members) == 0 && (x.Whole || len(x.Left) > 0):
		return []groupevents.Event{x.event(groupevents.Left)}
	case x.Whole:
		e := x.event(groupevents.Rebalanced)
		e.Joined = lists.Map(x.Members, memberOf)
		return []groupevents.Event{e}
	}
	return nil
}

func memberOf(m traffic.RecordedMember) groupevents.Member {
	return groupevents.Member{Name: words.Quoted(words.Short(cmp.Or(m.Client, m.ID))), Host: m.Host}
}

// setup is what the members of a group have last had in common.
type setup struct {
	protocol string
	timeouts groupevents.Timeouts
	topics   []string
	most     map[string]int64 // the number of partitions that were assigned of each topic
	// isSettled has the members whose records show a subscription with its assignment. The others are rebalancing, or have
	// joined before the history.
	isSettled map[string]bool
}

// follow returns the events for what a transition has changed in the setup. Unless isComplete holds, records can be missing.
func (s *setup) follow(x *transition, isComplete bool) (all []groupevents.Event) {
	for _, m := range x.Members {
		s.isSettled[m.ID] = m.Host != "" && m.Assigned != nil && !m.IsReconciling
	}
	if !isComplete || len(x.members) == 0 {
		return nil
	}
	if s.protocol != "" && s.protocol != x.Protocol {
		e := x.event(groupevents.Converted)
		e.Protocol, e.FormerProtocol = x.Protocol, s.protocol
		all = append(all, e)
	}
	s.protocol = x.Protocol
	all = append(all, s.followTimeouts(x)...)
	for id := range x.members {
		if !s.isSettled[id] {
			return all
		}
	}
	return slices.Concat(all, s.followTopics(x), s.followPartitions(x))
}

// followTimeouts returns an event when all members have another timeout than all had before, as after a deployment.
func (s *setup) followTimeouts(x *transition) []groupevents.Event {
	before := s.timeouts
	poll, _ := shared(x.members, func(m traffic.RecordedMember) time.Duration { return m.Poll })
	session, _ := shared(x.members, func(m traffic.RecordedMember) time.Duration { return m.Session })
	s.timeouts = groupevents.Timeouts{Poll: cmp.Or(poll, before.Poll), Session: cmp.Or(session, before.Session)}
	e := x.event(groupevents.Reconfigured)
	e.Timeouts = s.timeouts
	// A timeout that was unknown has not changed.
	e.FormerTimeouts = groupevents.Timeouts{Poll: cmp.Or(before.Poll, poll), Session: cmp.Or(before.Session, session)}
	if e.Timeouts == e.FormerTimeouts {
		return nil
	}
	return []groupevents.Event{e}
}

// shared returns the value that all members have, or zero and false.
func shared[T comparable](members map[string]traffic.RecordedMember, valueOf func(traffic.RecordedMember) T) (value T, ok bool) {
	for _, m := range members {
		if v := valueOf(m); !ok {
			value, ok = v, true
		} else if v != value {
			return *new(T), false
		}
	}
	return value, ok
}

func (s *setup) followTopics(x *transition) (all []groupevents.Event) {
	var topics []string
	for _, m := range x.members {
		if m.LacksTopics {
			return nil
		}
		topics = append(topics, m.Topics...)
	}
	if topics == nil {
		return nil
	}
	slices.Sort(topics)
	topics = slices.Compact(topics)
	if s.topics != nil && !slices.Equal(s.topics, topics) {
		e := x.event(groupevents.Subscribed)
		e.Topics, e.FormerTopics = topics, s.topics
		all = append(all, e)
	}
	s.topics = topics
	return all
}

// followPartitions returns an event for each topic of which the members have got a higher partition than ever.
func (s *setup) followPartitions(x *transition) (all []groupevents.Event) {
	if _, ok := shared(x.members, func(m traffic.RecordedMember) int64 { return m.Epoch }); !ok {
		return nil // members take up a new assignment one by one, so some partitions have no owner yet
	}
	assigned := map[string]int64{}
	for _, m := range x.members {
		for topic, indexes := range m.Assigned {
			for _, index := range indexes {
				assigned[topic] = max(assigned[topic], int64(index)+1)
			}
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(assigned)) {
		if most := s.most[topic]; most > 0 && assigned[topic] > most {
			e := x.event(groupevents.Grew)
			e.Topic, e.From, e.Offset = topic, most, assigned[topic]
			all = append(all, e)
		}
		s.most[topic] = max(s.most[topic], assigned[topic])
	}
	return all
}

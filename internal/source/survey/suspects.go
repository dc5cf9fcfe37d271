package survey

import (
	"hash/crc32"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic"
)

// recall is the state that a survey keeps between two readings of the history.
type recall struct {
	history *traffic.History // the history for the end of this round, or nil
	isRead  bool
	denied  []string               // the internal topics that the user is not allowed to read
	kept    map[partition]*stretch // the logs of the suspects of a check, which it reads several times
	groups  map[string]*conduct
	// repeatsSuspects makes the groups due again that have old records waiting.
	repeatsSuspects bool
}

// conduct is the behaviour of a group in the rounds so far.
type conduct struct {
	members    uint32 // the sum of the checksums of the ids of the members
	isUnsteady bool   // the group was rebalancing, or its members have changed
	isEmpty    bool
	wasDue     bool // a reading of the history has included the group
	wasSuspect bool // the group was a suspect in a reading of the history
	// isIncomplete reports that a budget or a failure has left some of its recent history unread.
	isIncomplete bool
	isPrompt     bool // the group's history was left out, because it kept up
	positions    []position
	moves        moveWatch // only in a watch
}

// noteConduct notes the description of a group, which its offsets follow.
func (p *recall) noteConduct(g *group.Group) {
	isRebalancing := g.IsRebalancing()
	g, _ = g.AtWork()
	var sum uint32
	for i := range g.Members {
		sum += crc32.ChecksumIEEE([]byte(g.Members[i].ID))
	}
	c := p.groups[g.Name]
	if c == nil {
		c = &conduct{members: sum}
		p.groups[g.Name] = c
	}
	c.isEmpty = g.State == "Empty" || g.State == "Reconciling" && len(g.Members) == 0
	c.isUnsteady = c.isUnsteady || sum != c.members || isRebalancing
	c.members = sum
	c.moves.describe(g)
	c.positions = c.positions[:0]
}

// notePosition notes an offset of a group.
func (p *recall) notePosition(name string, at position) {
	if c := p.groups[name]; c != nil {
		c.positions = append(c.positions, at)
	}
}

// waitAt returns a time for which the first record after a position has waited at least.
func (s *survey) waitAt(at position) time.Duration {
	if b := s.backlogs[at]; b != nil {
		return s.leastAge(b)
	}
	return 0
}

func (s *survey) longestWait(c *conduct) (longest time.Duration) {
	for _, at := range c.positions {
		longest = max(longest, s.waitAt(at))
	}
	return longest
}

// isBehind reports whether records have waited for a group, and nothing suggests that it was abandoned.
func (s *survey) isBehind(c *conduct) bool {
	wait := s.longestWait(c)
	return wait >= longPause && (!c.isEmpty || wait < flow.Dormant)
}

// essentialPast returns how much of the history a verdict about a suspect needs.
func (s *survey) essentialPast(name string) time.Duration {
	const threeRuns = 95 * time.Minute // three runs of a job that runs twice an hour
	switch c := s.recall.groups[name]; {
	case c == nil, c.isEmpty && slices.Contains(s.namedGroups(), name):
		return backgroundTime
	case c.isEmpty:
		return min(max(s.longestWait(c)+2*traffic.Recent, threeRuns), backgroundTime)
	default: // a decline begins before its records wait
		return min(2*s.longestWait(c)+traffic.Recent, backgroundTime)
	}
}

// hasUnreadSuspects reports whether a group has fallen behind whose history has only got the bytes of a healthy group.
func (s *survey) hasUnreadSuspects() bool {
	for _, c := range s.recall.groups {
		wasReadAsHealthy := c.isIncomplete && !c.wasSuspect
		// A group whose history was cut short while it seemed healthy needs another reading once it is behind.
		if wasReadAsHealthy && (c.isEmpty || c.isPrompt) && s.isBehind(c) {
			return true
		}
	}
	return false
}

// unrecalled implements traffic.Survey.Unrecalled.
func (s *survey) unrecalled() (names []string) {
	wantsHistory := s.TimeLag && !s.Brief
	if !wantsHistory || slices.Contains(s.recall.denied, journal.Offsets) || s.lacksTopic(journal.Offsets) {
		return nil
	}
	for name, c := range s.recall.groups {
		lacksHistory := c.isIncomplete || !c.wasDue && !s.recall.isRead
		if lacksHistory && c.isEmpty && s.isBehind(c) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// dueGroups returns the groups whose history must be read, in two sorted lists. Each group is due once, because the rounds
// then continue its curves, and again if it was unsteady, because the rounds can miss members. The suspects are unsteady or
// behind, or were named by the user.
func (s *survey) dueGroups() (suspects, others []string) {
	maps.DeleteFunc(s.recall.groups, func(name string, _ *conduct) bool { return !s.polled[name] })
	readsSelected := map[string]bool{} // the map lacks the groups without any topic
	for r := range s.commits {
		readsSelected[r.group] = readsSelected[r.group] || s.isSelected(r.topic)
	}
	for name, c := range s.recall.groups {
		if reads, hasTopics := readsSelected[name]; hasTopics && !reads && !slices.Contains(s.namedGroups(), name) {
			continue
		}
		isBehind := s.isBehind(c)
		isNew := !c.wasDue || c.isIncomplete && !c.wasSuspect
		isNewSuspect := isNew && (isBehind || slices.Contains(s.namedGroups(), name))
		isRepeatedSuspect := isBehind && s.recall.repeatsSuspects
		if c.isUnsteady || isNewSuspect || isRepeatedSuspect {
			suspects = append(suspects, name)
			c.wasSuspect = true
			c.isPrompt = false
		} else if !c.wasDue {
			others = append(others, name)
		}
		c.isUnsteady = false
		c.wasDue = true
	}
	slices.Sort(suspects)
	slices.Sort(others)
	return suspects, others
}

// withoutPrompt takes groups that are no suspects, and removes the groups with members if these groups have many partitions.
// The history of a removed group is read when it falls behind.
func (s *survey) withoutPrompt(names []string) []string {
	attended, others := lists.Split(names, func(name string) bool { return s.active[name] })
	if lists.Total(attended, func(name string) int { return len(s.recall.groups[name].positions) }) <= spareLookups {
		return names
	}
	for _, name := range attended {
		c := s.recall.groups[name]
		c.isIncomplete = true
		c.isPrompt = true
	}
	return others
}

// promptGroups implements traffic.Survey.Prompt.
func (s *survey) promptGroups() (names []string) {
	for name, c := range s.recall.groups {
		if c.isPrompt {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

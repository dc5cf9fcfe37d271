package subjectfacts

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// The defaults of max.poll.interval.ms and session.timeout.ms in the Java client.
const usualPoll, usualSession = 5 * time.Minute, 45 * time.Second

// addGroups adds the timeouts of the members of each group, and the group that it has followed.
func (t *sheet) addGroups() {
	for _, g := range t.Groups {
		t.addTimeouts(g)
		for _, s := range signs.Successions.Of(t.q) {
			if s.New == g {
				t.addPredecessor(s)
			}
		}
	}
}

func (t *sheet) addTimeouts(g *model.Group) {
	known := lists.Where(g.Members(), func(m *model.Member) bool { return m.Poll > 0 })
	kinds := lists.GroupBy(known, func(m *model.Member) [2]time.Duration { return [2]time.Duration{m.Poll, m.Session} })
	for _, same := range kinds {
		m := same[0]
		text := "a poll interval of " + words.Duration(m.Poll)
		if m.Session > 0 { // in the newer protocols, the broker sets it
			text += " and a session timeout of " + words.Duration(m.Session)
		}
		isUsual := m.Poll == usualPoll && slices.Contains([]time.Duration{0, usualSession}, m.Session)
		t.add(Config, weightIf(!isUsual || len(kinds) > 1, Chosen), "%s joined with %s", words.MemberNames(same), text)
	}
}

func (t *sheet) addPredecessor(s *signs.Succession) {
	t.add(Change, Odd, "Group %s read %s until %s, shortly before %s began there",
		words.Name(s.Old.Name), words.Name(s.Topic), t.clock(signs.LastDeparture(s.Old)), words.Name(s.New.Name))
	t.add(Change, Odd, "%s", s.GapText())
	if command, ok := s.ReadCommand(t.q); ok {
		t.add(Read, Odd, "%s", command)
	}
}

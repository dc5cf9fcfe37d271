package portrait

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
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
			if s.New.Group == g.Name {
				t.addPredecessor(s)
			}
		}
		t.addTwins(g)
	}
}

// addTwins adds the groups whose members have the client id of those of a group, and whose names contain it. Each such group gets
// all records, as happens if a group id has the name of its host.
func (t *sheet) addTwins(g *model.Group) {
	idOf := func(g *model.Group) string {
		m := lists.Find(g.Members(), func(m *model.Member) bool { return m.Client != nil && strings.Contains(g.Name, m.Client.ID) })
		if m == nil {
			return ""
		}
		return m.Client.ID
	}
	id := idOf(g)
	twins := lists.Where(t.Groups, func(o *model.Group) bool { return idOf(o) == id })
	if id == "" || len(twins) < 2 || twins[0] != g {
		return
	}
	t.add(Member, Odd, "%s have members with the client id %s, and each of these groups gets all records",
		words.Capital(words.Groups(lists.Map(twins, func(o *model.Group) string { return o.Name }))), words.Quoted(id))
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
	t.add(Changed, Odd, "Group %s read %s until %s, shortly before %s began there at %s",
		words.Name(s.Old.Group), words.Name(s.Old.Topic), t.clock(time.UnixMilli(s.Old.At)), words.Name(s.New.Group), t.clock(time.UnixMilli(s.New.At)))
	t.add(Changed, Odd, "%s", s.GapText()).mayBeLoss = true
	for _, command := range signs.ReadCommands(t.q, s.Old.Topic, s.Between) {
		t.add(Read, Odd, "%s", command.Text)
	}
}

// addRecreations adds the topics that were deleted and created again, which loses their partitions and configs.
func (t *sheet) addRecreations() {
	for _, name := range t.Topics {
		var last groupevents.Event
		for _, g := range t.Groups {
			e := lists.FindLast(t.Events[g.Name], func(e groupevents.Event) bool { return e.Kind == groupevents.Recreated && e.Topic == name })
			if e.At.After(last.At) {
				last = e
			}
		}
		if last.At.IsZero() {
			continue
		}
		topic := t.q.TopicNamed(name)
		text := fmt.Sprintf("%s was deleted at %s, and created again. It had commits in %s, and now has %s",
			words.Name(name), t.clock(last.At), words.Count(last.From, "partition"), words.Count(topic.Partitions.V, "partition"))
		if policy := topic.Settings.Text("cleanup.policy"); policy != "" {
			text += " and cleanup.policy=" + policy
		}
		t.add(Changed, Odd, "%s", text).mayBeLoss = true
	}
}

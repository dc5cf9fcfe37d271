package portrait

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// History returns the events of the groups of a subject, with the changes in their topics and in the cluster, in the
// order of their times. It ends with the present members.
func History(q *check.Pass, s *Subject) []groupevents.Line {
	all := append(changes(q, s), writerLines(q, s)...)
	for _, g := range s.Groups {
		lines := append(groupevents.Summarize(s.Events[g.Name]), presentMembers(q, g)...)
		for _, l := range lines {
			if len(s.Groups) > 1 {
				l.Text = words.Name(g.Name) + ": " + l.Text
			}
			all = append(all, l)
		}
	}
	slices.SortStableFunc(all, func(a, b groupevents.Line) int { return a.At.Compare(b.At) })
	return all
}

// ShortHistory returns the lines of the short form.
func ShortHistory(all []groupevents.Line) []groupevents.Line {
	const most = 7
	return groupevents.Shorten(all, 0, most)
}

// AsFacts returns the lines of a history for outputs that have no column for their times.
func AsFacts(all []groupevents.Line, now time.Time) []Fact {
	return lists.Map(all, func(l groupevents.Line) Fact {
		f := Fact{Kind: Change, Text: l.Clock(now) + ": " + l.Text}
		if l.Kind.IsOfMembers() {
			f.Kind = Member
		}
		return f
	})
}

// writerLines returns the events of the connectors that can write the topics of a subject. Its groups have those of their own.
func writerLines(q *check.Pass, s *Subject) (all []groupevents.Line) {
	isOwn := func(topic string) bool { return slices.Contains(s.Topics, topic) }
	for _, c := range signs.Connectors.Of(q) {
		isOfWorkers := slices.Contains(s.Groups, c.Workers.Group)
		if c.Sink == nil && !isOfWorkers && slices.ContainsFunc(c.Topics, isOwn) {
			all = append(all, groupevents.Summarize(c.Events())...)
		}
	}
	return all
}

// changes returns the changes of the topics and the cluster that are nearest to the onset, or else the last ones.
func changes(q *check.Pass, s *Subject) []groupevents.Line {
	all := lists.Where(signs.Changes.Of(q), func(c signs.Change) bool {
		return c.Group == "" && (c.Topic == "" || slices.Contains(s.Topics, c.Topic))
	})
	distance := func(c signs.Change) time.Duration {
		if s.Onset.IsZero() {
			return q.Now.Sub(c.At)
		}
		return s.Onset.Sub(c.At).Abs()
	}
	slices.SortStableFunc(all, func(a, b signs.Change) int { return int(distance(a) - distance(b)) })
	return lists.Map(all[:min(len(all), signs.MostChanges)], func(c signs.Change) groupevents.Line {
		return groupevents.Line{Event: groupevents.Event{Kind: groupevents.Changed, At: c.At, Topic: c.Topic}, Text: words.Capital(c.Text)}
	})
}

// presentMembers returns a line for the members of each library in a group.
func presentMembers(q *check.Pass, g *model.Group) []groupevents.Line {
	members := g.Members()
	libraryOf := func(m *model.Member) cause.Library { return signs.LibraryOf(q, m.Client) }
	kinds := lists.GroupBy(members, libraryOf)
	return lists.Map(kinds, func(same []*model.Member) groupevents.Line {
		text := "It has " + words.MemberNames(same) + " at " + words.Some(lists.Map(same, hostOf))
		if library := libraryOf(same[0]); library != cause.Unknown {
			text += " (" + library.Name() + ")"
		}
		e := groupevents.Event{Kind: groupevents.Present, At: q.Now, Size: len(members)}
		return groupevents.Line{Event: e, Text: text}
	})
}

func hostOf(m *model.Member) string {
	if m.Client == nil || m.Client.Host == "" {
		return "an unknown host"
	}
	return m.Client.Host
}

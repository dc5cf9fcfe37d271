package signs

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// heirTime is the longest time from the last member of a group to the first commit of a group that can be its new name.
const heirTime = 5 * time.Minute

// Succession is a young group that has begun to read a topic shortly after another group had ended there.
type Succession struct {
	Old, New *model.Group
	Topic    string
	Between  []Stretch // the offsets from the last commit of Old to the first commit of New
}

// Stretch is the offsets of a partition from From up to To, which it excludes.
type Stretch struct {
	Partition int32
	From, To  int64
}

// Successions are those that the histories of the groups show.
var Successions = check.NewSign(func(q *check.Pass) (all []*Succession) {
	for _, t := range q.Topics() {
		readers := lists.GroupBy(CursorsByTopic.Of(q)[t.Name], func(u *model.Cursor) *model.Group { return u.Group })
		running, ended := lists.Split(readers, func(same []*model.Cursor) bool { return HasMembers(same[0].Group) })
		for _, old := range ended {
			if heir := lists.Find(running, func(young []*model.Cursor) bool { return follows(young, old[0].Group) }); heir != nil {
				all = append(all, &Succession{old[0].Group, heir[0].Group, t.Name, between(old, heir)})
			}
		}
	}
	return all
})

// follows reports whether the first commit of some cursors came shortly after the last member of another group had left.
func follows(young []*model.Cursor, old *model.Group) bool {
	var began time.Time
	for _, u := range young {
		if first, ok := u.Group.FirstCommit(u.Partition.Place); ok {
			began = model.Earlier(began, time.UnixMilli(first.At))
		}
	}
	left := LastDeparture(old)
	return !began.IsZero() && !left.IsZero() && began.After(left) && began.Sub(left) <= heirTime
}

func between(old, young []*model.Cursor) (all []Stretch) {
	for _, u := range old {
		last, hasOffset := u.Offset()
		first, hasBegun := young[0].Group.FirstCommit(u.Partition.Place)
		if hasOffset && hasBegun && first.Offset > last {
			all = append(all, Stretch{u.Partition.Index, last, first.Offset})
		}
	}
	slices.SortFunc(all, func(a, b Stretch) int { return int(a.Partition - b.Partition) })
	return all
}

// ReadCommand returns the command that reads the offsets between the groups, and whether there is one.
func (s *Succession) ReadCommand(q *check.Pass) (string, bool) {
	if s.Between == nil || strings.HasPrefix(s.Topic, "-") {
		return "", false
	}
	ranges := lists.Map(s.Between, func(x Stretch) string { return fmt.Sprintf("%d@%d-%d", x.Partition, x.From, x.To-1) })
	return check.Command("kscope", "records", q.Summary.Name, s.Topic, "--ranges", strings.Join(ranges, ","))
}

// GapText returns a sentence about the offsets between the groups. A first commit does not show where its group has begun.
func (s *Succession) GapText() string {
	if s.Between == nil {
		return "No offset lies between the last commits of the old group and the first ones of the new group"
	}
	n := lists.Total(s.Between, func(x Stretch) int64 { return x.To - x.From })
	return "Between the last commits of the old group and the first ones of the new group, up to " + words.Count(n, "record") + " can be unread"
}

// LastDeparture returns when the last member left a group, or zero if that is unknown.
func LastDeparture(g *model.Group) time.Time {
	if last := g.Former.Last(); last != nil {
		return model.Later(g.Status.Emptied, last.Left.At)
	}
	return g.Status.Emptied
}

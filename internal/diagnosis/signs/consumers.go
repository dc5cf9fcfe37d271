package signs

import (
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// AllCursors are in the order of their partitions.
var AllCursors = check.NewLastingSign(cursorsInOrder.In)

var cursorsInOrder = model.NewIndex(func(c *model.Cluster) []*model.Cursor { return inOrder(c.Cursors()) })

func inOrder(all []*model.Cursor) []*model.Cursor { return sortedByPlace(all, CursorPlace) }

// CompareCursors orders cursors by their partitions.
func CompareCursors(a, b *model.Cursor) int {
	return a.Partition.Place.Compare(b.Partition.Place)
}

// Cursors returns the cursors for which a condition holds, in the order of their partitions.
func Cursors(q *check.Pass, holds func(*model.Cursor) bool) []*model.Cursor {
	return lists.Where(AllCursors.Of(q), holds)
}

// Suspects are the cursors that are not at rest, in the order of their partitions. The others have no episode and no change.
var Suspects = check.NewSign(func(q *check.Pass) []*model.Cursor {
	return inOrder(lists.Without(q.Cursors(), (*model.Cursor).IsAtRest))
})

var suspectGroups = check.NewSign(func(q *check.Pass) map[*model.Group]bool {
	return lists.SetOf(Suspects.Of(q), func(u *model.Cursor) *model.Group { return u.Group })
})

// IsSuspect reports whether a group has one of the Suspects.
func IsSuspect(q *check.Pass, g *model.Group) bool {
	return suspectGroups.Of(q)[g]
}

// ByReader returns the Suspects for which a condition holds, together for each reader and topic.
func ByReader(q *check.Pass, holds func(*model.Cursor) bool) [][]*model.Cursor {
	type key struct {
		group  *model.Group
		client *model.Client
		topic  string
	}
	return lists.GroupBy(lists.Where(Suspects.Of(q), holds), func(u *model.Cursor) key {
		if u.Group != nil {
			return key{group: u.Group, topic: u.Partition.Topic}
		}
		return key{client: u.Client, topic: u.Partition.Topic}
	})
}

// ByGroup has the cursors of each group together.
var ByGroup = check.NewLastingSign(cursorsByGroup.In)

var cursorsByGroup = model.NewIndex(func(c *model.Cluster) [][]*model.Cursor {
	return lists.GroupBy(cursorsOfGroups(c), func(u *model.Cursor) *model.Group { return u.Group })
})

func cursorsOfGroups(c *model.Cluster) []*model.Cursor {
	return lists.Without(cursorsInOrder.In(c), func(u *model.Cursor) bool { return u.Group == nil })
}

// CursorPlace returns the partition of a cursor.
func CursorPlace(u *model.Cursor) model.Place { return u.Partition.Place }

// CursorClient returns the client that last used a cursor, or nil.
func CursorClient(u *model.Cursor) *model.Client { return u.Client }

// Reader returns the group of a cursor, or else its client.
func Reader(u *model.Cursor) string {
	if u.Group != nil {
		return words.GroupName(u.Group)
	}
	return words.ClientName(u.Client)
}

// HeadName returns the name of the group of a cursor for a headline, or else its client.
func HeadName(u *model.Cursor) string {
	if u.Group != nil {
		return words.Name(u.Group.Name)
	}
	return words.ClientName(u.Client)
}

// ReadPlaces names the partitions of cursors in a first line.
func ReadPlaces(all []*model.Cursor) string { return words.FewPlaces(lists.Map(all, CursorPlace)) }

// Reads adds a finding about the cursors of one reader.
func Reads(q *check.Pass, v *model.Evidence, all []*model.Cursor, format string, args ...any) *check.Draft {
	client := all[0].Client
	if m := all[0].Owner; client == nil && m != nil {
		client = m.Client // it has neither fetched nor committed in the traffic
	}
	return q.Report(v, client, format, args...).In(GroupOf(q, all[0])).Among(lists.Map(all, CursorPlace))
}

// GroupOf returns the group of a cursor, or else the one for which its client has sent heartbeats since before the
// traffic, or nil. A consumer that is stuck commits nothing that would show its partitions.
func GroupOf(q *check.Pass, u *model.Cursor) *model.Group {
	if u.Group != nil || u.Client == nil || isShared(q, u.Client) {
		return u.Group
	}
	return u.Client.OldGroup()
}

// isShared reports whether consumers of different groups can have the id of a client. The default of Java has the group.
func isShared(q *check.Pass, c *model.Client) bool {
	g := c.OldGroup()
	return HasDefaultID(q, c) && (g == nil || !strings.Contains(c.ID, g.Name))
}

package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/value/format"
)

var allCursors = &fact[[]*model.Cursor]{func(q *inquiry) []*model.Cursor { return q.Cursors() }}

// cursors returns the cursors for which a condition holds, in the order of their partitions.
func (q *inquiry) cursors(holds func(*model.Cursor) bool) []*model.Cursor {
	all := where(allCursors.of(q), holds)
	slices.SortStableFunc(all, func(a, b *model.Cursor) int { return comparePlaces(a.Partition.Place, b.Partition.Place) })
	return all
}

// byReader returns the cursors for which a condition holds, together for each reader and topic.
func (q *inquiry) byReader(holds func(*model.Cursor) bool) [][]*model.Cursor {
	type key struct {
		group  *model.Group
		client *model.Client
		topic  string
	}
	return groupBy(q.cursors(holds), func(u *model.Cursor) key {
		if u.Group != nil {
			return key{group: u.Group, topic: u.Partition.Topic}
		}
		return key{client: u.Client, topic: u.Partition.Topic}
	})
}

func cursorPlace(u *model.Cursor) model.Place { return u.Partition.Place }

// reads adds a finding about the cursors of one reader.
func (q *inquiry) reads(v *model.Evidence, all []*model.Cursor, format string, args ...any) *entry {
	return q.add(v, all[0].Client, format, args...).in(all[0].Group).about(each(all, cursorPlace))
}

// isStuck reports whether a consumer keeps going back to the same offset. One without a known group
// could commit elsewhere, so it must still do so at the end.
func (q *inquiry) isStuck(u *model.Cursor) bool {
	r := &u.Repeat
	return r.Count >= 3 && r.Span() >= 3*time.Second && (u.Committed.Known() || u.Position.At.Sub(r.Last) <= max(r.Span(), 5*time.Second))
}

func (q *inquiry) topicOf(p *model.Partition) *model.Topic {
	return cmp.Or(q.Topic(p.Topic), &model.Topic{})
}

func oddText(f format.Format) string {
	if f.Kind == format.Empty {
		return "empty or null"
	}
	return formatText(f)
}

package rules

import (
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/value/format"
)

var mixedFormats = &rule{
	name:     "mixed-formats",
	severity: warning,
	cause:    "mixed-formats",
	needs:    traffic.Messages,
	doc: doc("Most values in the sample of a topic have the prefix of a schema registry, but some are JSON or text, or the other way round. " +
		"A value of any rare format, or null, is an error if a group has stopped before it."),
	find: findMixedFormats,
}

func findMixedFormats(q *inquiry) {
	for _, t := range q.Topics() {
		usual, all := usualFormat(t)
		if usual == nil || len(t.Formats) == 1 || strings.HasPrefix(t.Name, "__") {
			continue
		}
		for _, odd := range t.Formats {
			stopped, certain := q.stoppedAt(odd), conflicts(usual.Format, odd.Format)
			if odd == usual || !certain && !q.failsOn(stopped, odd) {
				continue
			}
			where := odd.Place.String()
			if odd.Offset >= 0 {
				where = "offset " + strconv.FormatInt(odd.Offset, 10) + " of " + where
			}
			f := q.add(&odd.Evidence, odd.Writer, "the value at %s is %s, but %s of %s in a sample of the topic are in %s",
				where, oddText(odd.Format), number(usual.Count), count(all, "value"), formatText(usual.Format)).at(odd.Place)
			if odd.Offset >= 0 {
				f.Offset = new(odd.Offset)
			}
			if odd.Writer != nil {
				f.say("%s wrote it at %s", capital(describe(odd.Writer)), clock(odd.First))
			}
			if odd.Count > 1 {
				f.say("The sample of the topic has %s like it", count(odd.Count-1, "more value"))
			}
			if stopped != nil {
				f.Severity = failure
				f.say("%s has fetched it, and not committed past it", capital(reader(stopped)))
			}
			if !certain {
				f.in(stopped.Group).Cause, f.client = "poison-record", stopped.Client
			}
		}
	}
}

// conflicts reports whether a deserializer for one format certainly fails for the other. Other
// binary formats resemble each other too much.
func conflicts(a, b format.Format) bool {
	isText := func(f format.Format) bool { return f.Kind == format.JSON || f.Kind == format.Text }
	return a.HasSchemaID() && isText(b) || a.Kind == format.JSON && b.HasSchemaID()
}

// stoppedAt returns a cursor that has fetched the first value of a format, and is committed up to
// that value. It is nil if there is none.
func (q *inquiry) stoppedAt(odd *model.Format) *model.Cursor {
	return byCommit.of(q)[record{odd.Place, odd.Offset}]
}

// byCommit has the cursors that have fetched a record without committing it, by the first such record.
var byCommit = &fact[map[record]*model.Cursor]{func(q *inquiry) map[record]*model.Cursor {
	all := map[record]*model.Cursor{}
	for _, u := range q.cursors(func(u *model.Cursor) bool {
		return u.Committed.Known() && u.Committed.V >= 0 && u.Delivered.V > u.Committed.V
	}) {
		all[record{u.Partition.Place, u.Committed.V}] = u
	}
	return all
}}

// failsOn reports whether a group has stayed before a rare value for too long for that to be chance.
// Many topics have some null or malformed values that their consumers handle.
func (q *inquiry) failsOn(u *model.Cursor, odd *model.Format) bool {
	if u == nil || u.Partition.End.V <= odd.Offset+1 {
		return false
	}
	return q.stalledFor(u) > 0 || u.Group.Deserted() != nil && q.Now.Sub(u.Group.Deserted().Left.At) >= lasting
}

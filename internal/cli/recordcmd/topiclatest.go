package recordcmd

import (
	"errors"
	"fmt"

	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/row/latest"
	"github.com/kscope/kscope/internal/sink/column"
	"github.com/kscope/kscope/internal/source/topic"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic/batch"
)

// checkLatest returns an error if other flags contradict --latest.
func (f *topicFlags) checkLatest() error {
	switch {
	case !f.latest:
		return nil
	case f.follow:
		return errors.New("expected either --latest or --follow")
	case f.group != "":
		return errors.New("expected either --latest or --group")
	}
	return nil
}

// newTable returns the table for --latest, or nil without that flag.
func (f *topicFlags) newTable(d *content.Decoder) *latest.Table {
	if !f.latest {
		return nil
	}
	return latest.New(d, f.keep<<20)
}

// noteTable prints the notes of --latest, unless the table is nil. The argument spread counts the further records of keys that are
// in several partitions. Unknown columns are only counted if neither the filter nor the output has done so.
func (a *app) noteTable(t *latest.Table, spread int, c *row.Coverage, columns *column.Set) {
	if t == nil {
		return
	}
	if t.Keyless > 0 {
		a.Note("%s left out", prose.CountOf(t.Keyless, "record without a key was", "records without a key were"))
	}
	if spread > 0 {
		a.Note("%s in another partition too; like compaction, this keeps the newest record in each partition",
			prose.CountOf(spread, "key is", "keys are"))
	}
	if n := t.Partial(); n > 0 && !c.HasUnjudged() && columns.Notes(n) == nil {
		a.Note("%s Debezium's placeholder for a large column that is not known, because no earlier record has it",
			prose.CountOf(n, "row has", "rows have"))
	}
	if n := t.Unordered(); n > 0 {
		a.Note("%s kept although a truncate in another partition has the same time", prose.CountOf(n, "row is", "rows are"))
	}
}

// noteLatest prints the notes of --latest for a topic.
func (r *topicReading) noteLatest() {
	s := r.scan
	s.app.noteTable(s.options.Table, int(r.Table.Spread), s.Coverage, s.Columns())
	if r.Table.IsExcerpt && s.options.Table.HasChanges() {
		s.app.Note("a truncate outside of these partitions and offsets is not applied; if the table can have one, read the whole topic")
	}
}

// missingKeys returns an error if the second pass of --latest has read fewer records than the first pass has found keys. That
// happens if a newer record arrives between the passes, and compaction removes the older one.
func (r *topicReading) missingKeys(read int) error {
	isWhole := r.Count == topic.All && r.Unread == nil && r.Window.Times.From == batch.Unbounded().From
	missing := int(r.Table.Keys) - read
	if !isWhole || missing <= 0 {
		return nil
	}
	return fmt.Errorf("%s missing, because the cluster has removed records meanwhile; try again", prose.CountOf(missing, "key is", "keys are"))
}

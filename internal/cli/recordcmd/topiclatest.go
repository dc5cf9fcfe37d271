package recordcmd

import (
	"errors"
	"fmt"

	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/sink/recordlist"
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

// isNoDeletion returns the condition that leaves out the changes which delete a row. Debezium can write them without a tombstone.
func isNoDeletion(d *content.Decoder) recordlist.Condition {
	return func(r *content.Record) recordlist.Verdict {
		if d.DeletesRow(r) {
			return recordlist.Rejected
		}
		return recordlist.Selected
	}
}

// noteTable prints notes for --latest about records without a key, and about keys that are in several partitions.
func (r *topicReading) noteTable() {
	if n := int(r.Table.Keyless); n > 0 {
		r.Note("%s left out", prose.CountOf(n, "record without a key was", "records without a key were"))
	}
	if n := int(r.Table.Spread); n > 0 {
		r.Note("%s in another partition too; like compaction, this keeps the newest record in each partition",
			prose.CountOf(n, "key is", "keys are"))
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

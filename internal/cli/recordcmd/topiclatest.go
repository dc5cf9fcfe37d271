package recordcmd

import (
	"errors"
	"fmt"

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

// noteTable says where the newest records differ from a table with one row for each key.
func (r *topicReading) noteTable() {
	if n := int(r.Table.Keyless); n > 0 {
		r.Note("%s left out", prose.CountOf(n, "record without a key was", "records without a key were"))
	}
	if n := int(r.Table.Spread); n > 0 {
		r.Note("%s in another partition too; like compaction, this keeps the newest record in each partition",
			prose.CountOf(n, "key is", "keys are"))
	}
}

// missingKeys returns an error if fewer records were read than the table has. Compaction removes one as soon as a newer one has
// arrived, which can happen between the two passes.
func (r *topicReading) missingKeys(read int) error {
	isWhole := r.Count == topic.All && r.Unread == nil && r.Window.Times.From == batch.Unbounded().From
	missing := int(r.Table.Keys) - read
	if !isWhole || missing <= 0 {
		return nil
	}
	return fmt.Errorf("%s missing, because the cluster has removed records meanwhile; try again", prose.CountOf(missing, "key is", "keys are"))
}

package ledger

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/segment"
)

// AddLog adds the records of a segment. It passes the bytes that are not batches to damaged.
func (l *List) AddLog(ctx context.Context, f *segment.File, damaged func(error)) error {
	place := model.Place{Topic: f.Topic(), Index: int32(f.Partition().Number)}
	if f.Partition().Topic == "" {
		place.Index = content.NoPartition
	}
	r := segment.NewReader(f, f.Size)
	for step := r.Next(); step != segment.AtEnd; step = r.Next() {
		if step == segment.AtGap {
			if found := r.Gap.Finding(); !found.Remark() {
				damaged(fmt.Errorf("%s: %s", f.Path, found))
			}
			continue
		}
		if r.Batch.Bytes == nil {
			l.Unread++
		}
		if err := cmp.Or(l.addStored(place, r.Batch.Bytes, filepath.Clean(f.Path)), l.err, ctx.Err()); err != nil {
			return err
		}
	}
	if f.Damage != nil {
		damaged(fmt.Errorf("%s: %w", f.Path, f.Damage))
	}
	return r.Err()
}

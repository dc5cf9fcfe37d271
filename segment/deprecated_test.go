package segment

import (
	"testing"

	"github.com/kscope/kscope/record"
)

// TestDeprecated uses the names that batches had in this package.
func TestDeprecated(t *testing.T) {
	var b Batch
	b, _ = record.ReadBatch(record.AppendSample(nil, 2))
	var records []Record
	w := NewWalker(&record.Codecs{})
	for w.Start(&b); w.Next(); {
		records = append(records, w.Record)
	}
	if len(records) == 0 || len(records) != int(b.Count) || b.BaseOffset == Unknown {
		t.Errorf("%d of %d records from offset %d", len(records), b.Count, b.BaseOffset)
	}
}

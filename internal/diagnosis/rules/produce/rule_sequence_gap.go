package produce

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var SequenceGap = &check.Rule{
	Name:     "sequence-gap",
	Title:    "A producer has lost batches",
	Severity: check.Warning,
	Cause:    "sequence-gap",
	Needs:    check.Requests,
	Doc:      check.Doc("The sequence numbers of an idempotent producer skip some on one connection."),
	Find:     findSequenceGap,
}

func findSequenceGap(q *check.Pass) {
	for _, all := range signs.ByTopic(q, func(w *model.Writer) bool { return w.Gaps.Count > 0 }) {
		v := check.Merged(all, func(w *model.Writer) *model.Evidence { return &w.Gaps })
		c, list := all[0].Client, lists.Map(all, signs.WriterPlace)
		f := q.Report(v, c, "%s skipped sequence numbers in %s%s",
			words.ClientName(c), words.FewPlaces(list), words.Repeatedly(v.Count))
		f.Among(list).Say("Producer id %d sent a batch that does not continue the one before it", all[0].ProducerID)
	}
}

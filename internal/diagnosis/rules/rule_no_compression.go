package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

var noCompression = &rule{
	name:     "no-compression",
	severity: notice,
	kind:     finding.Advice,
	cause:    "no-compression",
	needs:    traffic.Messages,
	doc:      doc("Half of the batches of a producer, and at least 100, have 12 kB or more and no compression."),
	count:    &counter{text: "{who} sends batches of 12 kB and more without compression, to {what}", least: 100, share: 50, all: batchesOf, start: perBatch(isLargeAndPlain)},
}

// isLargeAndPlain also holds for full batches of the default batch.size, 16,384 bytes.
func isLargeAndPlain(_ *event, p *row.Part) bool {
	return p.Bytes >= 12_000*p.Count && p.First.Codec == 0
}

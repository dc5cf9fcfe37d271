package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/subject"
)

const (
	largeSize  size    = 12_000 // which full batches of the default batch.size, 16,384 bytes, exceed
	largeCount         = 100
	largeShare percent = 50
)

var noCompression = &rule{
	name:     "no-compression",
	title:    "Batches are not compressed",
	severity: notice,
	kind:     finding.Advice,
	cause:    "no-compression",
	needs:    traffic.Messages,
	doc:      doc("%v of the batches of a producer, and at least %v, have %v or more and no compression.", largeShare, largeCount, largeSize),
	count: &counter{
		text:  "{who} sends batches of " + largeSize.String() + " and more without compression",
		least: largeCount, share: largeShare, all: batchesOf, batch: isLargeAndPlain, finish: toTopics,
	},
}

func isLargeAndPlain(_ *event, b *subject.Batches) bool {
	return b.Bytes >= int(largeSize)*b.Count && b.First.Codec == 0
}

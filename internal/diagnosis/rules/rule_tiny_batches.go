package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/subject"
)

const (
	tinySize  size    = 1000
	tinyCount         = 100
	tinyRate          = 20 // in a second
	tinyShare percent = 50
)

var tinyBatches = &rule{
	name:     "tiny-batches",
	title:    "Batches are tiny",
	severity: notice,
	kind:     finding.Advice,
	cause:    "tiny-batches",
	needs:    traffic.Messages,
	doc:      doc("%v of the batches of a producer, at least %v and %v a second, have less than %v.", tinyShare, tinyCount, tinyRate, tinySize),
	count: &counter{
		text:  "{who} sends {rate} batches a second of less than " + tinySize.String(),
		least: tinyCount, share: tinyShare, rate: tinyRate, all: batchesOf, batch: isTiny, finish: toTopics,
	},
}

func isTiny(_ *event, b *subject.Batches) bool { return b.Bytes < int(tinySize)*b.Count }

package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

var tinyBatches = &rule{
	name:     "tiny-batches",
	severity: notice,
	kind:     finding.Advice,
	cause:    "tiny-batches",
	needs:    traffic.Messages,
	doc:      doc("Half of the batches of a producer, at least 100 and 20 a second, have less than 1 kB."),
	count:    &counter{text: "{who} sends {rate} batches a second with less than 1 kB each, to {what}", least: 100, share: 50, rate: 20, all: batchesOf, start: perBatch(isTiny)},
}

func isTiny(_ *event, p *row.Part) bool { return p.Bytes < 1000*p.Count }

func batchesOf(c *model.Client) int64 { return c.Batches }

package rules

import (
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

var malformedResponse = &rule{
	name:     "malformed-response",
	title:    "A broker sends invalid bytes",
	severity: failure,
	cause:    "malformed-message",
	needs:    traffic.Bodies,
	doc:      doc("A response contradicts the schema of its version."),
	count: &counter{
		text:  "{who} gets malformed responses from {nodes}: {what}",
		why:   "The bytes contradicted the schema {times}",
		start: watchMalformed(row.MalformedResponse), nodes: true,
	},
}

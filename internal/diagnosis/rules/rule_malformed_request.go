package rules

import (
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

var malformedRequest = &rule{
	name:     "malformed-request",
	severity: failure,
	cause:    "malformed-message",
	needs:    traffic.Bodies,
	doc:      doc("A request contradicts the schema of its version. A message whose end was not captured does not."),
	count:    &counter{text: "{who} sent a malformed request {times}: {what}", start: malformed(row.MalformedRequest), nodes: true},
}

package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

var metadataStorm = &rule{
	name:     "metadata-storm",
	severity: warning,
	cause:    "metadata-storm",
	needs:    traffic.Messages,
	follows:  append([]*rule{producerPerRecord, shortConnections, unknownTopic, notAuthorized, unusedAddress, staleLeader, failingRequests}, upstream()...),
	doc:      doc("A client asks for metadata 50 times, twice a second or more, over 5 s."),
	find:     findMetadataStorm,
}

func findMetadataStorm(q *inquiry) {
	for _, c := range q.clients(func(c *model.Client) bool {
		return c.Metadata.Count >= 50 && c.Metadata.Rate() >= 2 && c.Metadata.Span() >= 5*time.Second
	}) {
		what := "metadata"
		if c.AllTopics.Count*2 > c.Metadata.Count {
			what = "the metadata of all topics"
		}
		f := q.add(&c.Metadata, c, "%s asks for %s %s times a second", describe(c), what, perSecond(c.Metadata.Rate()))
		f.say("These are %s of its requests, and their responses have %s", prose.Percent(c.Metadata.Count, c.Requests), row.SizeText(c.MetadataBytes))
		if c.Work.Count > 20*c.Metadata.Count {
			f.Severity = notice // many processes may share the client id
		}
	}
}

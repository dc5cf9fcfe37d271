package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var shortConnections = &rule{
	name:     "short-connections",
	severity: notice,
	cause:    "client-per-request",
	needs:    traffic.Messages,
	follows:  append([]*rule{producerPerRecord, rebalanceLoop, stuck, notAuthorized, failingRequests, unanswered}, upstream()...),
	doc:      doc("A client opens 50 connections, and sends at most five requests on each."),
	find:     findShortConnections,
}

func findShortConnections(q *inquiry) {
	for _, c := range q.clients(func(c *model.Client) bool { return c.Connections.Count >= 50 && c.Requests <= 5*c.Connections.Count }) {
		q.add(&c.Connections, c, "%s opened %s for %s", describe(c), count(c.Connections.Count, "connection"), count(c.Requests, "request"))
	}
}

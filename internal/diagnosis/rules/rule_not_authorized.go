package rules

import (
	"strings"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

var notAuthorized = &rule{
	name:     "not-authorized",
	severity: failure,
	cause:    "topic-acl",
	needs:    traffic.Bodies,
	errors:   []string{"TOPIC_AUTHORIZATION_FAILED", "GROUP_AUTHORIZATION_FAILED", "CLUSTER_AUTHORIZATION_FAILED", "TRANSACTIONAL_ID_AUTHORIZATION_FAILED"},
	doc:      doc("A request is refused because an ACL is missing."),
	find:     findNotAuthorized,
}

func findNotAuthorized(q *inquiry) {
	for _, x := range q.failures() {
		who, what := describe(x.Client), target(x)
		if x.Client.User != "" {
			who = "user " + x.Client.User + " of " + who
		}
		switch kind, _, _ := strings.Cut(x.Error, "_"); {
		case kind == "GROUP" && x.Group != "":
			what = "group " + x.Group
		case kind == "TOPIC" && x.Topic != "":
			what = "topic " + x.Topic
		case kind == "TRANSACTIONAL" && x.Transaction != "":
			what = "transactional id " + x.Transaction
		case kind == "CLUSTER" || what == "":
			what = prose.List(x.APIs)
		}
		f := q.failed(x, "%s is not authorized for %s (%s)", who, what, x.Error)
		if c, ok := q.report.causes.ForError(x.Error); ok {
			f.Cause = c.ID
		}
		if !q.isEssential(x) {
			f.Severity = warning
		}
	}
}

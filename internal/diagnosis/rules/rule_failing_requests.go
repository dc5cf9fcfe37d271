package rules

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

var failingRequests = &rule{
	name:     "failing-requests",
	severity: warning,
	needs:    traffic.Bodies,
	follows:  append([]*rule{producerFenced, transactionTimeout, slowPoll, sessionExpired, duplicateInstanceID, rebalanceLoop, unknownTopic}, upstream()...),
	doc: doc("Any other error. One is enough if it is fatal. A retriable one must come three times and last 8 s or have no success after it, " +
		"or affect 1 %% of the requests of its client over 10 s."),
	find: findFailingRequests,
}

func findFailingRequests(q *inquiry) {
	explaining := map[string]*rule{}
	for _, r := range where(q.report.rules, q.report.applies) {
		for _, name := range r.errors {
			explaining[name] = r
		}
	}
	for _, x := range q.Failures() {
		severity, ok := q.judge(x)
		if !ok {
			continue // it is normal
		}
		if r := explaining[x.Error]; r != nil && (r.explains == nil || r.explains(q, x)) {
			continue
		}
		about := prose.List(x.APIs)
		if t := target(x); t != "" {
			about += " for " + t
		}
		f := q.failed(x, "%s of %s requests of %s failed with %s: %s", number(x.Count), number(x.Client.Requests), describe(x.Client), x.Error, about)
		f.Severity = severity
		if c, ok := q.report.causes.ForError(x.Error); ok {
			f.Cause = c.ID
		} else {
			known, _ := q.report.codec.Catalog.ErrorByName(x.Error)
			f.Remedy = cmp.Or(known.Meaning, "This error code is unknown. Look it up in the documentation of the broker.")
		}
	}
}

// judge returns the severity of a failure that no other rule explains; ok is false if it is normal.
func (q *inquiry) judge(x *model.Failure) (s finding.Severity, ok bool) {
	switch fatal := q.isFatal(x); {
	case fatal && x.Client.IsNode && x.Span() < time.Second && q.Now.Sub(x.Last) > 2*time.Second:
		return notice, true // nodes repeat a request until it succeeds or is obsolete, as in an election
	case fatal && q.isEssential(x):
		return failure, true
	case fatal && x.Count < 3:
		return notice, true
	case fatal:
		return warning, true
	case x.Client.IsNode:
		return notice, false
	case q.persists(x), x.Count >= 10 && x.Span() >= 10*time.Second && x.Count*100 >= x.Client.Requests:
		return warning, true
	case !x.Recovered && x.Records > 0 && q.Now.Sub(x.Last) > time.Second: // the producer has given up
		return warning, true
	}
	return notice, x.Count >= 10
}

package rules

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// unanswered returns the requests without a response for which a condition holds, in the order of their times.
func (q *inquiry) unanswered(holds func(model.Unanswered) bool) (all []model.Unanswered) {
	for _, e := range q.Endpoints() {
		all = append(all, where(e.Unanswered, holds)...)
	}
	slices.SortStableFunc(all, func(a, b model.Unanswered) int { return a.At.Compare(b.At) })
	return all
}

func unansweredClient(u model.Unanswered) *model.Client { return u.Client }

func unansweredEndpoint(u model.Unanswered) *model.Endpoint { return u.Endpoint }

func unansweredEvidence(all []model.Unanswered) *model.Evidence {
	return seenAt(each(all, func(u model.Unanswered) model.Seen { return u.Seen })...)
}

func longestWait(all []model.Unanswered) time.Duration {
	return slices.Max(each(all, func(u model.Unanswered) time.Duration { return u.Waited }))
}

// apisOf lists the APIs of requests.
func apisOf(all []model.Unanswered) string {
	return some(each(all, func(u model.Unanswered) string { return cmp.Or(u.API, "unknown") }))
}

// endpointsOf lists the brokers that got requests.
func (q *inquiry) endpointsOf(all []model.Unanswered) string {
	return some(each(groupBy(all, unansweredEndpoint), func(same []model.Unanswered) string { return q.endpointName(same[0].Endpoint) }))
}

// requestsOf returns "2 Produce requests", or "2 requests" if they have several APIs.
func requestsOf(all []model.Unanswered) string {
	n, api := unansweredEvidence(all).Count, all[0].API
	if slices.ContainsFunc(all, func(u model.Unanswered) bool { return u.API != api }) {
		api = ""
	}
	return count(n, strings.TrimSpace(api+" request"))
}

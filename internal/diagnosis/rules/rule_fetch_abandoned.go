package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var fetchAbandoned = &rule{
	name:     "fetch-abandoned",
	title:    "A consumer does not wait as long as its Fetch asks for",
	severity: warning,
	cause:    "timeout-below-wait",
	needs:    traffic.Messages,
	doc: doc("A consumer closes its connection to a broker %v times while its Fetch may still wait, "+
		"each time after nearly the same time of %v or more.", leastClosed, atOnce),
	find: findFetchAbandoned,
}

func findFetchAbandoned(q *inquiry) {
	patience := func(u model.Unanswered) time.Duration { return u.Closed.Sub(u.At) }
	closed := q.unanswered(func(u model.Unanswered) bool {
		isEarly := patience(u) >= atOnce && patience(u) < u.MaxWait && !u.IsCut
		return isEarly && u.ClosedBy == capture.Client && q.isUnexplained(u)
	})
	for _, all := range groupBy(closed, unansweredClient) {
		c, usual := all[0].Client, slices.Sorted(slices.Values(each(all, patience)))[len(all)/2]
		all = where(all, func(u model.Unanswered) bool {
			return !traitMargin.reached(int64((patience(u) - usual).Abs()), int64(usual))
		})
		if !slices.ContainsFunc(groupBy(all, unansweredEndpoint), func(same []model.Unanswered) bool { return len(same) >= leastClosed }) {
			continue // it can be chance, or one event that closed several connections
		}
		restarts := where(all, func(u model.Unanswered) bool { return u.IsFirst })
		if 2*len(restarts) > len(all) {
			continue // a consumer that ends closes its connections too
		}
		v := unansweredEvidence(all)
		f := q.add(v, c, "%s gives up on its Fetch after %s, although it tells the broker to wait up to %s",
			clientName(c), duration(usual), duration(all[0].MaxWait))
		f.say("It closed its connection to %s %s, before any byte of the response had come", q.endpointsOf(all), howOften(v))
		f.say("If %s is a proxy or a load balancer, that can be its timeout for idle connections", c.Host)
	}
}

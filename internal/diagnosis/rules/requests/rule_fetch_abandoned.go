package requests

import (
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var FetchAbandoned = &check.Rule{
	Name:     "fetch-abandoned",
	Title:    "A consumer does not wait as long as its Fetch asks for",
	Severity: check.Warning,
	Cause:    "timeout-below-wait",
	Needs:    check.Requests,
	Doc: check.Doc("A consumer closes its connection to a broker %v times while its Fetch may still wait, "+
		"each time after nearly the same time of %v or more.", signs.LeastClosed, signs.AtOnce),
	Find: findFetchAbandoned,
}

func findFetchAbandoned(q *check.Pass) {
	patience := func(u model.Unanswered) time.Duration { return u.Closed.Sub(u.At) }
	closed := signs.Unanswered(q, func(u model.Unanswered) bool {
		isEarly := patience(u) >= signs.AtOnce && patience(u) < u.MaxWait && !u.IsCut
		return isEarly && u.ClosedBy == capture.Client && signs.IsUnexplained(q, u)
	})
	for _, all := range lists.GroupBy(closed, signs.UnansweredClient) {
		c, usual := all[0].Client, slices.Sorted(slices.Values(lists.Map(all, patience)))[len(all)/2]
		all = lists.Where(all, func(u model.Unanswered) bool {
			return !signs.TraitMargin.Reached(int64((patience(u) - usual).Abs()), int64(usual))
		})
		if !slices.ContainsFunc(lists.GroupBy(all, signs.UnansweredEndpoint), func(same []model.Unanswered) bool {
			return len(same) >= signs.LeastClosed
		}) {
			continue // it can be chance, or one event that closed several connections
		}
		restarts := lists.Where(all, func(u model.Unanswered) bool { return u.IsFirst })
		if 2*len(restarts) > len(all) {
			continue // a consumer that ends closes its connections too
		}
		v := signs.UnansweredEvidence(all)
		f := q.Report(v, c, "%s {gives|gave} up on its Fetch after %s, although it {tells|told} the broker to wait up to %s",
			words.ClientName(c), words.Duration(usual), words.Duration(all[0].MaxWait))
		f.Say("It closed its connection to %s %s, before any byte of the response had come",
			signs.EndpointsOf(q, all), words.HowOften(v))
		f.Say("If %s is a proxy or a load balancer, that can be its timeout for idle connections", c.Host)
	}
}

package signs

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// RemovedVersions counts the requests with a version that the release no longer has, or that their broker does not offer.
var RemovedVersions = &check.Counter{
	Text:  "{who} {uses|used} {what}, which Kafka {release} does not support",
	Start: watchRefusedVersion, Finish: explainRefusedVersion, Nodes: true,
}

func explainRefusedVersion(_ *check.Pass, f *check.Draft, c *check.Hits) {
	if !f.Holds(CaseNotOffered) {
		f.Say("The client sent %s with a version that this release has removed", words.Count(c.Count, "request"))
		return
	}
	f.Say("%s", c.Example)
	f.Say("The client sent %s with another version", words.Count(c.Count, "request"))
}

// watchRefusedVersion looks for versions that are older than those of the release. Clients lower
// newer ones themselves. APIs that are gone were for brokers only.
func watchRefusedVersion(q *check.Pass, t *check.Tally) check.Watcher {
	apis := q.Codec.Catalog.APIs()
	oldest := make([]int, slices.Max(lists.Map(apis, func(api catalog.API) int { return api.Key }))+1) // by the key
	for _, api := range apis {
		if span, ok := api.Request.At(q.Release); ok {
			oldest[api.Key] = int(span.Versions.Lo)
		}
	}
	offered := newOffers()
	return check.Watcher{Ended: offered.ended, Exchange: func(e *check.Observation) {
		if e.API == "ApiVersions" {
			offered.add(e)
			return // a client has to try its version
		}
		if e.Key < 0 || e.Key >= len(oldest) || e.Version >= oldest[e.Key] {
			offered.check(e, t)
			return // the API is unknown, or the release has the version
		}
		// An inferred version is no evidence, because responses of several versions can look the same.
		if e.IsRequest() && e.Sent > 0 {
			e.Hit(t, fmt.Sprintf("%s v%d", e.API, e.Version))
		}
	}}
}

// RefusedClients has the first time at which each client has sent a version that the broker does not support.
var RefusedClients = check.NewSign(func(q *check.Pass) map[*model.Client]time.Time {
	all := map[*model.Client]time.Time{}
	for _, c := range q.Tallies[RemovedVersions].Cases.Values() {
		all[c.Client] = c.First
	}
	return all
})

package rules

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var mixedReleases = &rule{
	name:     "mixed-releases",
	severity: notice,
	cause:    "mixed-releases",
	needs:    traffic.Messages,
	asked:    aboutNodes,
	doc:      doc("Brokers support different versions of an API."),
	find:     findMixedReleases,
}

func findMixedReleases(q *inquiry) {
	const fetch = 1 // brokers and controllers all have it, unlike many others
	brokers := where(responding.of(q), func(e *model.Endpoint) bool { return e.Versions.Known() && e.Versions.V[0] > 0 })
	if len(brokers) < 2 || len(q.IDs) > 1 {
		return
	}
	slices.SortStableFunc(brokers, func(a, b *model.Endpoint) int { return cmp.Compare(a.Versions.V[fetch], b.Versions.V[fetch]) })
	if old, newer := brokers[0], brokers[len(brokers)-1]; old.Versions.V[fetch] < newer.Versions.V[fetch] {
		f := q.add(seenAt(old.Versions.Seen, newer.Versions.Seen), nil, "%s runs an older release than %s", q.endpointName(old), q.endpointName(newer))
		f.on(old.Addr.String()).say("They support Fetch up to v%d and v%d", old.Versions.V[fetch], newer.Versions.V[fetch])
	}
}

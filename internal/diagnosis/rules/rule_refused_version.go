package rules

import (
	"fmt"

	"github.com/kscope/kscope/internal/traffic"
)

var refusedVersion = &rule{
	name:     "refused-version",
	severity: failure,
	cause:    "unsupported-version",
	needs:    traffic.Bodies,
	doc:      doc("A request has a version that the release of `--release`, or the newest one, has removed."),
	count:    &counter{text: "{who} uses {what}, which Kafka {release} does not support", start: watchRefusedVersion, nodes: true},
}

// watchRefusedVersion looks for versions that are older than those of the release. Clients lower
// newer ones themselves. APIs that are gone were for brokers only. Inferred versions are no
// evidence, because responses of several versions can look the same.
func watchRefusedVersion(r *Report, t *tally) watcher {
	oldest, modern := map[int]int{}, 0 // all APIs still have the versions from that one on
	for _, api := range r.codec.Catalog.APIs() {
		if span, ok := api.Request.At(r.release); ok && span.Versions.Lo > 0 {
			oldest[api.Key], modern = int(span.Versions.Lo), max(modern, int(span.Versions.Lo))
		}
	}
	return watcher{exchange: func(e *event) {
		if e.Version < modern && e.IsRequest() && e.Sent > 0 && e.Version < oldest[e.Key] {
			e.hit(t, fmt.Sprintf("%s v%d", e.API, e.Version))
		}
	}}
}

package rules

import (
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/bounded"
	"github.com/kscope/kscope/internal/traffic"
)

var retriesWithoutPause = &rule{
	name:     "retries-without-pause",
	severity: warning,
	cause:    "retry-storm",
	needs:    traffic.Messages,
	follows:  append([]*rule{failingRequests, staleLeader, unknownTopic}, upstream()...),
	doc:      doc("A client repeats a request within 50 ms of a retriable error, 10 times. It is a notice below 100 times."),
	count:    &counter{text: "{who} repeated failed requests {times} without a pause: {what}", least: 10, start: watchRetriesWithoutPause, finish: fewRetries},
}

// watchRetriesWithoutPause looks for requests that follow the failure of a similar one immediately.
// After a fatal error, the next request is not a retry.
func watchRetriesWithoutPause(r *Report, t *tally) watcher {
	type attempt struct {
		conn int
		api  string
	}
	type failed struct {
		name, about string
		at          time.Time
	}
	last := bounded.New[attempt, failed](maxCases)
	return watcher{exchange: func(e *event) {
		if !e.Failed() || r.codec.Catalog.ErrorKind(e.Failure[0], e.API) != catalog.RetriableError {
			return
		}
		before, _ := last.At(attempt{e.Conn, e.API})
		now := failed{e.Failure[0], strings.Join(slices.Concat(e.Topic, e.Group, e.Detail), ","), e.End()}
		if before.name == now.name && before.about == now.about && e.At.After(before.at) && e.At.Sub(before.at) < pause {
			e.hit(t, e.API+" with "+now.name)
		}
		*before = now
	}}
}

func fewRetries(f *entry, c *evidence) {
	if c.Count < 100 {
		f.Severity = notice
	}
}

// pause is what clients should wait at least before they try again. The default of
// retry.backoff.ms is 100 ms, of which KIP-580 takes up to 20 % off.
const pause = 50 * time.Millisecond

package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

var throttled = &rule{
	name:     "throttled",
	title:    "A quota delays a client",
	severity: warning,
	kind:     finding.Harm,
	cause:    "throttled",
	needs:    traffic.Bodies,
	errors:   []string{"THROTTLING_QUOTA_EXCEEDED"},
	doc:      doc("A response has a throttle time."),
	count: &counter{
		text:  "{who} is throttled by a quota",
		why:   "Brokers delayed the client {times}, after {what}",
		start: watchThrottled, finish: throttleTime,
	},
}

func watchThrottled(_ *Report, t *tally) watcher {
	return watcher{rare: true, exchange: func(e *event) {
		if e.Throttle > 0 {
			c := e.hit(t, e.API)
			c.sum, c.max = c.sum+e.Throttle*time.Duration(e.Weight), max(c.max, e.Throttle)
		}
	}}
}

func throttleTime(f *entry, c *evidence) {
	f.say("The delays of all its requests add up to %s, and the longest was %s", duration(c.sum), duration(c.max))
}

package rules

import (
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

var throttled = &rule{
	name:     "throttled",
	severity: warning,
	cause:    "throttled",
	needs:    traffic.Bodies,
	errors:   []string{"THROTTLING_QUOTA_EXCEEDED"},
	doc:      doc("A response has a throttle time."),
	count:    &counter{text: "a quota delayed {who} {times}, in {what}", start: watchThrottled, finish: throttleTime},
}

func watchThrottled(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		if e.Throttle > 0 {
			c := e.hit(t, e.API)
			c.sum, c.max = c.sum+e.Throttle, max(c.max, e.Throttle)
		}
	}}
}

func throttleTime(f *entry, c *evidence) {
	f.say("The throttles add up to %s; the longest was %s", duration(c.sum), row.DurationText(int64(c.max)))
}

package rules

import (
	"time"

	"github.com/kscope/kscope/internal/traffic"
)

var busyPolling = &rule{
	name:     "busy-polling",
	severity: notice,
	cause:    "busy-polling",
	needs:    traffic.Messages,
	doc:      doc("A consumer sends 200 fetches, 40 a second, that return at once without records."),
	count:    &counter{text: "{who} sends {rate} fetches a second that return nothing", least: 200, rate: 40, start: watchBusyPolling},
}

func watchBusyPolling(_ *Report, t *tally) watcher {
	return watcher{api: "Fetch", exchange: func(e *event) {
		if e.Wait != "" && e.Batches == 0 && e.Service < 15*time.Millisecond {
			e.hit(t, "")
		}
	}}
}

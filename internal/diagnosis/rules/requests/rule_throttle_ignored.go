package requests

import (
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
)

const (
	leastEarly = 3 // requests
	// crossingTime is how long after a response a request can appear that the client had sent before it.
	crossingTime = 100 * time.Millisecond
)

var ThrottleIgnored = &check.Rule{
	Name:     "throttle-ignored",
	Title:    "A client does not wait when it is throttled",
	Severity: check.Notice,
	Kind:     finding.Advice,
	Cause:    "throttle-ignored",
	Needs:    check.Outcomes,
	Doc: check.Doc("A client sends %v requests on a connection while the throttle time of a response to Produce or Fetch lasts. "+
		"Requests within %v of that response can have crossed it, and only count if one Fetch follows another.",
		leastEarly, crossingTime),
	Count: &check.Counter{
		Text:  "{who} {ignores|ignored} the throttle time of its responses",
		Why:   "It sent {what} before the throttle time had passed, {times}",
		Least: leastEarly, Start: watchThrottleIgnored,
	},
}

// pause is a time in which a client should send nothing on a connection.
type pause struct {
	from, to time.Time
	api      string // of the response that asks for it
}

func (p *pause) isBrokenBy(e *check.Observation) bool {
	from := p.from.Add(crossingTime)
	if p.api == "Fetch" && e.API == "Fetch" {
		from = p.from // a consumer has one Fetch in flight
	}
	return e.At.After(from) && e.At.Before(p.to)
}

// asksToWait reports whether a response leaves its throttle time to the client. Before KIP-219, the broker delayed the response.
func asksToWait(e *check.Observation) bool {
	const firstProduce, firstFetch = 6, 8
	return e.Throttle > 0 && (e.API == "Produce" && e.Version >= firstProduce || e.API == "Fetch" && e.Version >= firstFetch)
}

func watchThrottleIgnored(_ *check.Pass, t *check.Tally) check.Watcher {
	pauses := bounded.New[int, pause](check.MaxCases)
	exchange := func(e *check.Observation) {
		if e.Throttle == 0 && pauses.Len() == 0 {
			return
		}
		p := pauses.Peek(e.Conn)
		if p != nil && p.isBrokenBy(e) {
			e.Hit(t, e.API).Divide(e)
		}
		if end := e.End(); asksToWait(e) && (p == nil || !end.Before(p.to)) {
			const tolerance = 10 // timers can fire a tenth early
			p, _ = pauses.At(e.Conn)
			*p = pause{from: end, to: end.Add(e.Throttle - e.Throttle/tolerance), api: e.API}
		}
	}
	return check.Watcher{Exchange: exchange, Ended: func(c *capture.Conn) { pauses.Delete(c.Number) }}
}

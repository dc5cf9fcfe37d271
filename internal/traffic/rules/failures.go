package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/stats"
)

// expected are errors that clients provoke to find out something.
var expected = []string{"MEMBER_ID_REQUIRED", "UNSUPPORTED_VERSION", "REBALANCE_IN_PROGRESS", "FETCH_SESSION_ID_NOT_FOUND"}

// failure returns the first error of an exchange that is not expected.
func (e *event) failure() string {
	for _, name := range e.Error {
		if !slices.Contains(expected, name) {
			return name
		}
	}
	return ""
}

func failingRequests(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		if e.API == "" {
			return
		}
		if name := e.failure(); name != "" {
			t.weighted(accusation{e.client, name}, e.API, e.Number, e.At, int(e.Weight))
		} else {
			t.clear(e.client)
		}
	}}
}

// pause is what clients should wait at least before they try again. The default of
// retry.backoff.ms is 100 ms, of which KIP-580 takes up to 20 % off.
const pause = 50 * time.Millisecond

// retriesWithoutPause looks for requests that follow the failure of a similar one immediately.
func retriesWithoutPause(_ *Report, t *tally) watcher {
	type attempt struct {
		conn int
		api  string
	}
	type failed struct {
		name, about string
		at          time.Time
	}
	last := memory[attempt, failed]{}
	return watcher{exchange: func(e *event) {
		key := attempt{e.Conn, e.API}
		name := e.failure()
		before, ok := last[key]
		if name == "" {
			if ok {
				delete(last, key)
			}
			return
		}
		about := strings.Join(e.Topic, ",") + " " + strings.Join(e.Group, ",")
		if ok && before.name == name && before.about == about && e.At.After(before.at) && e.At.Sub(before.at) < pause {
			e.hit(t, e.client, e.API+" with "+name)
		}
		last.set(key, failed{name, about, e.exchange.Response.Last})
	}}
}

// slowFactor is how much longer than the median of its API a slow request takes.
const slowFactor = 10

// leastSlow is the time that no request is slow below.
const leastSlow = 20 * time.Millisecond

// slowPartition compares requests for a single partition with the median of all so far.
func slowPartition(_ *Report, t *tally) watcher {
	usual := map[string]*stats.Histogram{"Produce": {}, "Fetch": {}}
	return watcher{exchange: func(e *event) {
		h := usual[e.API]
		if h == nil || e.Wait != "" || e.Time == 0 || len(e.parts) == 0 {
			return
		}
		p := &e.parts[0]
		for i := range e.parts {
			if e.parts[i].Topic != p.Topic || e.parts[i].Partition != p.Partition {
				return // another partition could be the slow one
			}
		}
		h.Add(int64(e.Time), 1)
		who := fmt.Sprintf("%s requests for %s/%s", e.API, p.Topic, strconv.Itoa(p.Partition))
		median, _ := h.Percentile(50)
		if h.Count >= 100 && e.Time > max(leastSlow, slowFactor*time.Duration(median)) {
			e.hit(t, who, e.Broker)
		} else if h.Count >= 100 {
			t.clear(who)
		}
	}}
}

// rebalances counts the generations of groups, and why their members joined.
func rebalances(r *Report, t *tally) watcher {
	generations := memory[string, int64]{}
	causes := memory[string, string]{}
	return watcher{exchange: func(e *event) {
		if len(e.Group) != 1 {
			return
		}
		group := e.Group[0]
		switch {
		case e.API == "LeaveGroup":
			causes.set(group, "a member left")
			if len(e.Detail) > 0 {
				causes.set(group, "a member left: "+e.Detail[0])
			}
		case slices.Contains(e.Error, "UNKNOWN_MEMBER_ID"):
			causes.set(group, "a member was removed after a timeout")
		case e.API == "JoinGroup" && len(e.Error) == 0:
			g := e.exchange.Decode(r.codec, nil).Response.Body().Get("GenerationId")
			if !g.Exists() {
				return
			}
			if before, known := generations[group]; known && before != g.Int() {
				cause := causes[group]
				if cause == "" && len(e.Detail) > 0 {
					cause, _, _ = strings.Cut(e.Detail[0], ":") // the member id may follow
				}
				if cause == "" {
					cause = "a member joined"
				}
				e.hit(t, group, cause)
			}
			generations.set(group, g.Int())
			delete(causes, group)
		}
	}}
}

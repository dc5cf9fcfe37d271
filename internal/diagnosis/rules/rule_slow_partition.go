package rules

import (
	"encoding/json"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/stats"
)

var slowPartition = &rule{
	name:     "slow-partition",
	severity: warning,
	cause:    "slow-partition",
	needs:    traffic.Messages,
	follows:  []*rule{slowFollower, nodeDown},
	doc:      doc("Half of the requests for a single partition, and at least 10, take 10 times as long as the median, and more than 20 ms."),
	count:    &counter{text: "{n} of {all} {who} took more than 10 times as long as usual, on broker {what}", least: 10, share: 50, start: watchSlowPartition},
}

// watchSlowPartition compares requests for a single partition with the median of all so far.
func watchSlowPartition(_ *Report, t *tally) watcher {
	var produce, fetch usual
	var last model.Place
	var lastAPI, name string
	return watcher{exchange: func(e *event) {
		u := &produce
		if e.API == "Fetch" {
			u = &fetch
		}
		latency, ok := e.Latency()
		if !ok || e.API != "Produce" && e.API != "Fetch" || len(e.Partition) != 1 || len(e.Topic) != 1 || e.client.IsNode {
			return // another partition could be the slow one
		}
		limit, ok := u.add(latency)
		if !ok || latency <= limit && t.cases.Len() == 0 {
			return
		}
		if p := (model.Place{Topic: e.Topic[0], Index: int32(e.Partition[0])}); p != last || e.API != lastAPI {
			last, lastAPI, name = p, e.API, e.API+" requests for "+p.String()
		}
		if who := (party{name: name}); latency > limit {
			found := t.hit(who, e.Broker, e.seen(), e.Weight)
			found.subject = finding.Subject{Topic: last.Topic, Partition: json.Number(strconv.Itoa(int(last.Index))), Node: e.BrokerAddr}
		} else if t.cases.Peek(who) != nil {
			t.clear(who, e.Weight)
		}
	}}
}

// usual are the latencies of an API.
type usual struct {
	all   stats.Histogram
	limit time.Duration
	known bool
}

// add adds a latency, and returns the one above which a request is slow.
func (u *usual) add(latency time.Duration) (limit time.Duration, ok bool) {
	if u.all.Add(int64(latency), 1); u.all.Count < 256 || u.all.Count%256 == 0 { // the median takes long to find
		median, _ := u.all.Percentile(50)
		u.limit, u.known = row.SlowAbove(time.Duration(median), u.all.Count)
	}
	return u.limit, u.known
}

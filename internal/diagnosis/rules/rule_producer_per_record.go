package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/lazy"
	"github.com/kscope/kscope/internal/traffic"
)

var producerPerRecord = &rule{
	name:     "producer-per-record",
	severity: warning,
	cause:    "client-per-request",
	needs:    traffic.Messages,
	follows:  upstream(),
	doc: doc("A client gets 10 producer ids, one in 10 s or more, and writes at most 10 batches with each. " +
		"Without idempotence, it opens and closes 20 connections for as many batches."),
	find: findProducerPerRecord,
}

func findProducerPerRecord(q *inquiry) {
	for _, all := range groupBy(q.clients(func(c *model.Client) bool { return c.ProducerIDs.Count+c.Batches > 0 }), family) {
		sum := model.Client{ID: family(all[0])[0], Host: all[0].Host, Software: all[0].Software}
		if len(all) == 1 {
			sum.ID = all[0].ID
		}
		for _, c := range all {
			sum.ProducerIDs.Merge(&c.ProducerIDs)
			sum.Connections.Merge(&c.Connections)
			sum.Open += c.Open
			sum.Batches, sum.Records = sum.Batches+c.Batches, sum.Records+c.Records
		}
		v := &sum.ProducerIDs
		if conns := &sum.Connections; v.Count == 0 && conns.Count >= 20 && conns.Rate() >= 0.5 && sum.Batches*4 >= conns.Count && sum.Batches <= 2*conns.Count && int64(sum.Open) < conns.Count/2 {
			f := q.add(conns, &sum, "%s opened %s for %s, as if it created a producer for each", describe(&sum), count(conns.Count, "connection"), count(sum.Records, "record"))
			f.say("That took %s", duration(conns.Span()))
		}
		isPool := int64(sum.Open) >= v.Count && (v.Count < 30 || v.Span() < 3*time.Second) // that an application creates at its start
		if v.Count < 10 || v.Rate() < 0.1 || sum.Batches > 10*v.Count || isPool {
			continue
		}
		f := q.add(v, &sum, "%s created %s and %s for %s", describe(&sum), count(v.Count, "producer"), count(sum.Connections.Count, "connection"), count(sum.Records, "record"))
		f.say("Each of them got a producer id of its own, within %s. Brokers keep these for a day", duration(v.Span()))
		if int64(sum.Open) >= v.Count {
			f.say("%s are still open, so the producers are not closed either", count(sum.Open, "connection"))
		}
	}
}

// numbered matches the client ids that libraries count up for each producer of a process.
var numbered = lazy.Compile(`^(.*(?:producer|Producer)-)\d+$`)

// family returns the client id that the producers of a process have in common.
func family(c *model.Client) [2]string {
	return [2]string{numbered.ReplaceAllString(c.ID, "${1}N"), c.Host}
}

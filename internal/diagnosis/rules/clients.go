package rules

import (
	"time"

	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/lazy"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row"
)

func tuningRules() []*rule {
	produced := func(c *model.Client) int64 { return c.Batches }
	return []*rule{
		{
			name: "producer-per-record", severity: warning, cause: "client-per-request", find: producerPerRecord, follows: upstream(),
			about: "A client gets 10 producer ids, one in 10 s or more, and writes at most 10 batches with each. " +
				"Without idempotence, it opens and closes 20 connections for as many batches.",
		},
		{
			name: "short-connections", severity: notice, cause: "client-per-request", find: shortConnections,
			follows: append([]string{"producer-per-record", "rebalance-loop", "stuck", "not-authorized", "failing-requests", "unanswered"}, upstream()...),
			about:   "A client opens 50 connections, and sends at most five requests on each.",
		},
		{
			name: "metadata-storm", severity: warning, cause: "metadata-storm", find: metadataStorm,
			follows: append([]string{"producer-per-record", "short-connections", "unknown-topic", "not-authorized", "unused-address", "stale-leader", "failing-requests"}, upstream()...),
			about:   "A client asks for metadata 50 times, twice a second or more, over 5 s.",
		},
		{
			name: "busy-polling", severity: notice, cause: "busy-polling",
			about: "A consumer sends 200 fetches, 40 a second, that return at once without records.",
			count: &counter{text: "{who} sends {rate} fetches a second that return nothing", least: 200, rate: 40, start: busyPolling},
		},
		{
			name: "commit-per-record", severity: notice, cause: "commit-per-record", find: commitPerRecord,
			about: "A group commits 50 times, five times a second, and nine of ten commits add a single record.",
		},
		{
			name: "classic-protocol", severity: notice, cause: "classic-protocol", find: classicProtocol, follows: []string{"rebalances"},
			about: "A group with an eager assignor spends 5 s in rebalances, on brokers that support KIP-848.",
		},
		{
			name: "no-acks", severity: notice, cause: "no-acks",
			about: "A producer writes with acks=0.",
			count: &counter{text: "{who} writes to {what} with acks=0, and would not notice lost records", start: perBatch(hasNoAcks)},
		},
		{
			name: "not-idempotent", severity: notice, cause: "not-idempotent", follows: []string{"resent-batches", "no-acks"},
			about: "A batch has no producer id.",
			count: &counter{text: "{who} writes without idempotence to {what}", start: perBatch(lacksProducerID)},
		},
		{
			name: "tiny-batches", severity: notice, cause: "tiny-batches",
			about: "Half of the batches of a producer, at least 100 and 20 a second, have less than 1 kB.",
			count: &counter{text: "{who} sends {rate} batches a second with less than 1 kB each, to {what}", least: 100, share: 50, rate: 20, all: produced, start: perBatch(isTiny)},
		},
		{
			name: "no-compression", severity: notice, cause: "no-compression",
			about: "Half of the batches of a producer, and at least 100, have 12 kB or more and no compression.",
			count: &counter{text: "{who} sends batches of 12 kB and more without compression, to {what}", least: 100, share: 50, all: produced, start: perBatch(isLargeAndPlain)},
		},
	}
}

// perBatch returns the start of a counter about the partitions of Produce requests with records.
func perBatch(bad func(*event, *row.Part) bool) func(*Report, *tally) watcher {
	return func(_ *Report, t *tally) watcher {
		return watcher{api: "Produce", exchange: func(e *event) {
			parts := e.AllParts()
			for i := range parts {
				if p := &parts[i]; !p.Response && p.Count > 0 && bad(e, p) {
					e.hit(t, p.Topic)
				}
			}
		}}
	}
}

func hasNoAcks(e *event, _ *row.Part) bool       { return e.Outcome == string(exchange.Unanswered) }
func lacksProducerID(_ *event, p *row.Part) bool { return p.First.ProducerID < 0 }
func isTiny(_ *event, p *row.Part) bool          { return p.Bytes < 1000*p.Count }

// isLargeAndPlain also holds for full batches of the default batch.size, 16,384 bytes.
func isLargeAndPlain(_ *event, p *row.Part) bool {
	return p.Bytes >= 12_000*p.Count && p.First.Codec == 0
}

func busyPolling(_ *Report, t *tally) watcher {
	return watcher{api: "Fetch", exchange: func(e *event) {
		if e.Wait != "" && e.Batches == 0 && e.Service < 15*time.Millisecond {
			e.hit(t, "")
		}
	}}
}

// clients returns the clients for which a condition holds, without nodes.
func (q *inquiry) clients(holds func(*model.Client) bool) []*model.Client {
	return where(q.Clients(), func(c *model.Client) bool { return !c.IsNode && holds(c) })
}

// numbered matches the client ids that libraries count up for each producer of a process.
var numbered = lazy.Compile(`^(.*(?:producer|Producer)-)\d+$`)

// family returns the client id that the producers of a process have in common.
func family(c *model.Client) [2]string {
	return [2]string{numbered.ReplaceAllString(c.ID, "${1}N"), c.Host}
}

func producerPerRecord(q *inquiry) {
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

func shortConnections(q *inquiry) {
	for _, c := range q.clients(func(c *model.Client) bool { return c.Connections.Count >= 50 && c.Requests <= 5*c.Connections.Count }) {
		q.add(&c.Connections, c, "%s opened %s for %s", describe(c), count(c.Connections.Count, "connection"), count(c.Requests, "request"))
	}
}

func metadataStorm(q *inquiry) {
	for _, c := range q.clients(func(c *model.Client) bool {
		return c.Metadata.Count >= 50 && c.Metadata.Rate() >= 2 && c.Metadata.Span() >= 5*time.Second
	}) {
		what := "metadata"
		if c.AllTopics.Count*2 > c.Metadata.Count {
			what = "the metadata of all topics"
		}
		f := q.add(&c.Metadata, c, "%s asks for %s %s times a second", describe(c), what, perSecond(c.Metadata.Rate()))
		f.say("These are %s of its requests, and their responses have %s", prose.Percent(c.Metadata.Count, c.Requests), row.SizeText(c.MetadataBytes))
		if c.Work.Count > 20*c.Metadata.Count {
			f.Severity = notice // many processes may share the client id
		}
	}
}

func commitPerRecord(q *inquiry) {
	for _, all := range q.byReader(func(u *model.Cursor) bool { return u.Commits.Count > 0 }) {
		v, singles := &model.Evidence{}, int64(0)
		for _, u := range all {
			v.Merge(&u.Commits)
			singles += u.Singles
		}
		if v.Count >= 50 && v.Rate() >= 5 && singles*10 >= v.Count*9 {
			q.reads(v, all, "%s commits after each record of %s, %s times a second", reader(all[0]), all[0].Partition.Topic, perSecond(v.Rate()))
		}
	}
}

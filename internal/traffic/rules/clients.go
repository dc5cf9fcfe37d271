package rules

import (
	"fmt"
	"strconv"

	"github.com/kscope/kscope/internal/traffic/row"
)

func (e *event) hit(t *tally, who, what string) {
	t.hit(accusation{who, ""}, what, e.Number, e.At)
}

// refusedVersion looks for versions that are older than those of the release. Clients lower
// newer ones themselves. APIs that are gone were for brokers only. Inferred versions are no
// evidence, because responses of several versions can look the same.
func refusedVersion(r *Report, t *tally) watcher {
	oldest := map[int]int{}
	for _, api := range r.codec.Catalog.APIs() {
		if span, ok := api.Request.At(r.release); ok {
			oldest[api.Key] = int(span.Versions.Lo)
		}
	}
	return watcher{exchange: func(e *event) {
		if e.API != "" && e.Key != row.NoKey && e.exchange.Inferred == nil && e.Version < oldest[e.Key] {
			e.hit(t, e.client, fmt.Sprintf("%s v%d", e.API, e.Version))
		}
	}}
}

// shortConnections counts the first exchange of each connection.
func shortConnections(_ *Report, t *tally) watcher {
	known := memory[int, bool]{}
	return watcher{exchange: func(e *event) {
		if known[e.Conn] || !e.exchange.Conn.Complete {
			t.clear(e.client)
			return
		}
		known.set(e.Conn, true)
		e.hit(t, e.client, "")
	}}
}

func throttled(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		if e.Throttle > 0 {
			e.hit(t, e.client, e.API)
		}
	}}
}

// perBatch returns a rule about the partitions of Produce requests with records.
func perBatch(t *tally, bad func(*row.Part) bool) watcher {
	return watcher{exchange: func(e *event) {
		if e.API != "Produce" {
			return
		}
		for i := range e.parts {
			switch p := &e.parts[i]; {
			case p.Response || p.Count == 0:
			case bad(p):
				e.hit(t, e.client, p.Topic)
			default:
				t.clear(e.client)
			}
		}
	}}
}

func notIdempotent(_ *Report, t *tally) watcher {
	return perBatch(t, func(p *row.Part) bool { return p.First.ProducerID < 0 })
}

func tinyBatches(_ *Report, t *tally) watcher {
	return perBatch(t, func(p *row.Part) bool { return p.Bytes < 1000*p.Count })
}

func noCompression(_ *Report, t *tally) watcher {
	return perBatch(t, func(p *row.Part) bool { return p.Bytes >= 16_000*p.Count && p.First.Codec == 0 })
}

// series identifies the batches whose sequence numbers continue each other.
type series struct {
	producer  int64
	epoch     int16
	topic     string
	partition int
}

// sequenceGap compares the sequence numbers of batches. Retries repeat earlier ones. If
// frames of the connection are missing from the capture, so can be batches.
func sequenceGap(_ *Report, t *tally) watcher {
	next := memory[series, int32]{}
	return watcher{exchange: func(e *event) {
		if e.API != "Produce" {
			return
		}
		for i := range e.parts {
			p := &e.parts[i]
			if p.Response || p.First.ProducerID < 0 || p.Count == 0 || p.First.BaseSequence < 0 {
				continue
			}
			key := series{p.First.ProducerID, p.First.ProducerEpoch, p.Topic, p.Partition}
			expected, known := next[key]
			after := p.First.BaseSequence + int32(p.Records) // wraps around to 0 in brokers, too
			if after < 0 {
				after += -1 << 31
			}
			if known && p.First.BaseSequence > expected && e.exchange.Conn.Skipped == 0 {
				who := fmt.Sprintf("producer %d of %s", p.First.ProducerID, e.client)
				e.hit(t, who, p.Topic+"/"+strconv.Itoa(p.Partition))
			}
			if !known || after > expected || p.First.BaseSequence == 0 {
				next.set(key, after)
			}
		}
	}}
}

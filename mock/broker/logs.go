package broker

import (
	"context"
	"fmt"
	"time"

	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

func (b *Broker) produce(_ context.Context, r *request) (object, error) {
	defer b.notify()
	fields := shape{"partitionData", "partitionResponses", "index", "index", object{"baseOffset": -1}}
	responses, failed := b.each(r, r.Body.Get("topicData").Elements(), fields, func(t *topic, p *partition, asked tape.Value, result object) {
		b.append(t, p, r, asked.Get("records").Bytes(), result).in(result)
		result["logStartOffset"] = p.start
	})
	b.limitLogs()
	if failed != "" && r.NoResponse { // closing the connection is the only way to report it
		if len(r.Refusals) > 0 {
			failed = r.Refusals[0].String()
		}
		return nil, fmt.Errorf("produce with acks 0: %s", failed)
	}
	return object{"responses": responses}, nil
}

// append appends the batch that valid records begin with, and sets its offset and time in result.
func (b *Broker) append(t *topic, p *partition, r *request, records []byte, result object) (refused failure) {
	h, ok := record.ReadHeader(records)
	size := int64(len(records))
	// Before version 3, Kafka accepts several entries, and those of magic 0 and 1.
	if !ok || h.Legacy() || h.Size < record.HeaderLen || h.Size > size || r.Version < 3 && h.Size < size {
		return r.unsupported("INVALID_RECORD", "records other than a single batch of magic 2")
	}
	records = records[:h.Size]
	if refused = b.admit(r, t, records, result); refused.code == "" && h.Transactional && h.ProducerID >= 0 {
		refused.code = b.checkTransaction(p, r, &h)
	}
	if refused.code != "" {
		return refused
	}
	if b.setting(t.resource(), "message.timestamp.type") == "LogAppendTime" {
		records = stamped(records, time.Now())
		h, _ = record.ReadHeader(records)
		result["logAppendTimeMs"] = h.MaxTimestamp
	}
	result["baseOffset"], refused.code = p.append(&h, records)
	return refused
}

// maxWait limits how long a fetch can wait.
const maxWait = time.Minute

// fetch responds as soon as there are enough bytes or an error, or when the time of
// the request is over.
func (b *Broker) fetch(ctx context.Context, r *request) (object, error) {
	// The epochs 0 and -1 ask for a full fetch, whatever the id is (KIP-227).
	if epoch := r.Body.Get("sessionEpoch").Int(); epoch != 0 && epoch != -1 {
		return object{"errorCode": "FETCH_SESSION_ID_NOT_FOUND"}, nil // there are no sessions
	}
	until := time.Now().Add(min(milliseconds(r.Body.Get("maxWaitMs")), maxWait))
	for {
		response, bytes, failed := b.fetchNow(r)
		if failed != "" || int64(bytes) >= r.Body.Get("minBytes").Int() || !time.Now().Before(until) {
			return response, nil
		}
		if err := b.wait(ctx, until); err != nil {
			return nil, err
		}
	}
}

// fetchNow returns the response without waiting, and the size of its records.
func (b *Broker) fetchNow(r *request) (response object, bytes int, failed string) {
	limit := int(r.Body.Get("maxBytes").Int())
	if limit <= 0 {
		limit = 50 << 20 // versions 0 to 2 have no limit
	}
	fields := shape{"partitions", "partitions", "partition", "partitionIndex", object{"highWatermark": -1, "abortedTransactions": nil, "records": []byte{}}}
	responses, failed := b.each(r, r.Body.Get("topics").Elements(), fields, func(t *topic, p *partition, asked tape.Value, result object) {
		if t.isInternal() {
			caveat(r, "not kept: records of internal topics")
		}
		offset := asked.Get("fetchOffset").Int()
		if refused := checkFetch(r, p, asked); refused.code != "" {
			refused.in(result)
			return
		}
		end := p.next
		if isReadCommitted(r) {
			end = p.lastStable()
			result["abortedTransactions"] = p.abortedBetween(offset, end)
		}
		records := p.read(offset, end, min(limit-bytes, int(asked.Get("partitionMaxBytes").Int())), bytes == 0)
		bytes += len(records)
		result["records"], result["highWatermark"] = records, p.next
		result["lastStableOffset"], result["logStartOffset"] = p.lastStable(), p.start
	})
	return object{"responses": responses}, bytes, failed
}

// checkFetch returns why a request cannot read from a partition, or the zero value.
func checkFetch(r *request, p *partition, asked tape.Value) failure {
	replica := r.Body.Get("replicaId")
	if !replica.Exists() {
		replica = r.Body.Get("replicaState").Get("replicaId")
	}
	switch offset := asked.Get("fetchOffset").Int(); {
	case replica.Int() >= 0 && replica.Exists():
		return r.refuse("NOT_LEADER_OR_FOLLOWER", "replicaId", fmt.Sprintf("replicaId is %d, which is no follower; consumers send -1", replica.Int()))
	case offset < p.start || offset > p.next || asked.Get("lastFetchedEpoch").Int() > 0:
		return failure{code: "OFFSET_OUT_OF_RANGE"}
	case offset < p.next && min(r.Body.Get("maxBytes").Int(), asked.Get("partitionMaxBytes").Int()) < 0:
		return r.refuse("UNKNOWN_SERVER_ERROR", "maxBytes", "maxBytes or partitionMaxBytes is negative")
	}
	return failure{}
}

// isReadCommitted reports whether the client wants only committed records.
func isReadCommitted(r *request) bool { return r.Body.Get("isolationLevel").Int() == 1 }

// Special timestamps of ListOffsets.
const (
	latest        = -1
	maxTimestamp  = -3
	latestTiered  = -5
	pendingUpload = -6
)

func (b *Broker) listOffsets(r *request) object {
	fields := shape{"partitions", "partitions", "partitionIndex", "partitionIndex", object{"timestamp": -1, "offset": -1}}
	topics, _ := b.each(r, r.Body.Get("topics").Elements(), fields, func(_ *topic, p *partition, asked tape.Value, result object) {
		end := p.next
		if isReadCommitted(r) {
			end = p.lastStable()
		}
		b.listOffset(p, asked.Get("timestamp").Int(), end, result)
		if result["offset"] != -1 {
			result["leaderEpoch"] = 0
		}
		result["oldStyleOffsets"] = []any{result["offset"]}
	})
	return object{"topics": topics}
}

// listOffset sets offset and timestamp of the first record before end that is not
// older than timestamp.
func (b *Broker) listOffset(p *partition, timestamp, end int64, result object) {
	switch {
	case timestamp == latest:
		result["offset"] = end
		return
	case timestamp == latestTiered, timestamp == pendingUpload: // there is no remote storage
		return
	case timestamp < 0 && timestamp != maxTimestamp: // the earliest, local or remote
		result["offset"] = p.start
		return
	}
	if timestamp == maxTimestamp {
		timestamp = 0
		for i := range p.batches {
			timestamp = max(timestamp, p.batches[i].maxTimestamp)
		}
	}
	for i := range p.batches {
		if p.batches[i].maxTimestamp < timestamp {
			continue
		}
		for r := range b.recordsOf(p.batches[i].data) {
			if r.Timestamp >= timestamp && r.Offset >= p.start && r.Offset < end {
				result["offset"], result["timestamp"] = r.Offset, r.Timestamp
				return
			}
		}
	}
}

func (b *Broker) offsetForLeaderEpoch(r *request) object {
	topics, _ := b.each(r, r.Body.Get("topics").Elements(), shape{"partitions", "partitions", "partition", "partition", nil},
		func(_ *topic, p *partition, _ tape.Value, result object) {
			result["leaderEpoch"], result["endOffset"] = 0, p.next
		})
	return object{"topics": topics}
}

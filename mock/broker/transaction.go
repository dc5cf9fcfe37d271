package broker

import (
	"cmp"
	"encoding/json"
	"maps"
	"time"

	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

// transaction is the state of a transactional id.
type transaction struct {
	identity
	previous   *identity // of the same producer before the last increase of the epoch
	timeout    time.Duration
	began      time.Time
	timer      *time.Timer // aborts the ongoing transaction
	ongoing    bool
	result     string // of the last transaction: committed, aborted or ""
	partitions map[*partition]bool
	offsets    map[*group]map[topicPartition]commit // take effect on commit
}

// Results of transactions.
const (
	committed = "committed"
	aborted   = "aborted"
)

// initProducerID returns a new producer id or, for a transactional id, a new epoch.
// That aborts a transaction of the previous epoch. A producer that names its epoch must not have
// been replaced (KIP-360).
func (b *Broker) initProducerID(r *request) object {
	id := r.Body.Get("transactionalId")
	timeout := milliseconds(r.Body.Get("transactionTimeoutMs"))
	if id.IsNull() {
		b.producers++
		return object{"producerId": b.producers, "producerEpoch": 0}
	}
	x, who := b.transactions[id.Text()], identityOf(r.Body)
	switch {
	case x == nil:
		b.producers++
		x = &transaction{identity: identity{b.producers, 0}}
		b.transactions[id.Text()] = x
	case who.producer < 0 || who == x.identity:
		before := x.identity
		if x.ongoing { // the abort takes an epoch of its own
			b.fence(x, aborted)
		}
		b.bump(x)
		x.previous = &before
	case x.ongoing || !x.follows(who):
		return object{"errorCode": fenced(r), "producerEpoch": -1}
	}
	if who.producer < 0 {
		x.previous = nil
	}
	x.result, x.timeout, x.began = "", timeout, time.Time{}
	return object{"producerId": x.producer, "producerEpoch": x.epoch}
}

// transaction returns the transaction of a producer, or the name of an error code if
// it belongs to another one.
func (b *Broker) transaction(r *request, id string, producer, epoch int64) (x *transaction, code string) {
	x = b.transactions[id]
	switch {
	case x == nil || x.producer != producer:
		return nil, "INVALID_PRODUCER_ID_MAPPING"
	case int64(x.epoch) != epoch:
		return nil, fenced(r)
	}
	return x, ""
}

// transactionOf returns the transaction that a struct with the usual fields identifies.
func (b *Broker) transactionOf(r *request, v tape.Value) (x *transaction, code string) {
	return b.transaction(r, v.Get("transactionalId").Text(), v.Get("producerId").Int(), v.Get("producerEpoch").Int())
}

// begin starts a transaction unless there is one.
func (b *Broker) begin(x *transaction) {
	if !x.ongoing {
		x.ongoing, x.partitions, x.offsets = true, map[*partition]bool{}, map[*group]map[topicPartition]commit{}
		x.began = time.Now()
		b.abortLater(x)
	}
}

func (b *Broker) addPartitionsToTxn(r *request) object {
	if r.Version < 4 { // for a single transaction
		x, refused := b.transaction(r, r.Body.Get("v3AndBelowTransactionalId").Text(),
			r.Body.Get("v3AndBelowProducerId").Int(), r.Body.Get("v3AndBelowProducerEpoch").Int())
		return object{"resultsByTopicV3AndBelow": b.addPartitions(x, refused, r.Body.Get("v3AndBelowTopics"))}
	}
	all := []any{}
	for asked := range r.Body.Get("transactions").Elements() {
		x, refused := b.transactionOf(r, asked)
		refused = cmp.Or(r.failureOf(asked).code, refused)
		all = append(all, object{"transactionalId": asked.Get("transactionalId").Text(), "topicResults": b.addPartitions(x, refused, asked.Get("topics"))})
	}
	return object{"resultsByTransaction": all}
}

// addPartitions adds partitions to a transaction, unless one of them does not exist.
func (b *Broker) addPartitions(x *transaction, refused string, topics tape.Value) (results []any) {
	found := map[*partition]bool{}
	var added []object // results of existing partitions
	missing := false
	for topic := range topics.Elements() {
		t, _ := b.find(topic)
		partitions := []any{}
		for index := range topic.Get("partitions").Elements() {
			result := object{"partitionIndex": index.Int()}
			partitions = append(partitions, result)
			switch p := t.partition(index.Int()); {
			case refused != "":
				result["partitionErrorCode"] = refused
			case p == nil:
				result["partitionErrorCode"], missing = "UNKNOWN_TOPIC_OR_PARTITION", true
			default:
				found[p] = true
				added = append(added, result)
			}
		}
		results = append(results, object{"name": topic.Get("name").Text(), "resultsByPartition": partitions})
	}
	if missing {
		for _, result := range added {
			result["partitionErrorCode"] = "OPERATION_NOT_ATTEMPTED"
		}
	} else if len(found) > 0 {
		b.begin(x)
		maps.Copy(x.partitions, found)
	}
	return results
}

// From these versions, Produce and TxnOffsetCommit add their partitions and groups to
// the transaction themselves (KIP-890).
const (
	implicitProduce = 12
	implicitOffsets = 5
)

// checkTransaction checks that the partition belongs to the transaction of a batch.
func (b *Broker) checkTransaction(p *partition, r *request, h *record.Batch) (code string) {
	x := b.transactions[r.Body.Get("transactionalId").Text()]
	switch {
	case x == nil || x.producer != h.ProducerID:
		return "INVALID_PRODUCER_ID_MAPPING"
	case x.epoch != h.ProducerEpoch:
		return "INVALID_PRODUCER_EPOCH"
	case r.Version >= implicitProduce:
		b.begin(x)
		x.partitions[p] = true
	case !x.ongoing || !x.partitions[p]:
		return "INVALID_TXN_STATE"
	}
	return ""
}

func (b *Broker) addOffsetsToTxn(r *request) object {
	x, code := b.transactionOf(r, r.Body)
	if code != "" {
		return object{"errorCode": code}
	}
	g := b.group(r.Body.Get("groupId").Text())
	b.groups[g.id] = g
	b.addGroup(x, g)
	return object{}
}

func (b *Broker) addGroup(x *transaction, g *group) {
	b.begin(x)
	if x.offsets[g] == nil {
		x.offsets[g] = map[topicPartition]commit{}
	}
}

func (b *Broker) txnOffsetCommit(r *request) object {
	x, refused := b.transactionOf(r, r.Body)
	g := b.group(r.Body.Get("groupId").Text())
	switch {
	case refused != "":
	case r.Version >= implicitOffsets:
		b.groups[g.id] = g
		b.addGroup(x, g)
	case !x.ongoing || x.offsets[g] == nil:
		refused = "INVALID_TXN_STATE"
	}
	if refused == "" {
		refused = b.checkCommit(g, r)
	}
	topics, _ := b.each(r, r.Body.Get("topics").Elements(), commitFields, func(t *topic, _ *partition, asked tape.Value, result object) {
		if refused != "" {
			fail(result, refused)
			return
		}
		x.offsets[g][topicPartition{t.name, asked.Get("partitionIndex").Int()}] = commitOf(asked)
	})
	return object{"topics": topics}
}

// newEpoch is the version from which EndTxn returns a new epoch (KIP-890).
const newEpoch = 5

func (b *Broker) endTxn(r *request) object {
	result, bumps := aborted, r.Version >= newEpoch
	if r.Body.Get("committed").Bool() {
		result = committed
	}
	x := b.transactions[r.Body.Get("transactionalId").Text()]
	_, code := b.transactionOf(r, r.Body)
	// After a lost response, the request has the identity from before the end.
	repeated := code == ""
	if bumps {
		repeated = x != nil && x.result != "" && x.follows(identityOf(r.Body))
	}
	switch {
	case repeated && !x.ongoing:
		if x.result != result {
			return object{"errorCode": "INVALID_TXN_STATE", "producerEpoch": -1}
		}
	case code != "":
		return object{"errorCode": code, "producerEpoch": -1}
	case !x.ongoing && result == committed:
		return object{"errorCode": "INVALID_TXN_STATE", "producerEpoch": -1}
	default:
		b.begin(x) // a producer also aborts if none of its requests has arrived
		if bumps {
			b.fence(x, result)
		} else {
			b.end(x, result)
		}
	}
	return object{"producerId": x.producer, "producerEpoch": x.epoch}
}

// end ends the running transaction, if there is one.
func (b *Broker) end(x *transaction, result string) {
	if !x.ongoing {
		return
	}
	for p := range x.partitions {
		b.appendMarker(p, x, result)
	}
	if result == committed {
		for g, offsets := range x.offsets {
			maps.Copy(g.offsets, offsets)
		}
	}
	x.ongoing, x.result, x.partitions, x.offsets = false, result, nil, nil
	x.timer.Stop()
	b.notify()
}

// appendMarker appends the control batch that ends a transaction in a partition.
func (b *Broker) appendMarker(p *partition, x *transaction, result string) {
	kind := record.AbortMarker
	if result == committed {
		kind = record.CommitMarker
	}
	now := time.Now().UnixMilli()
	text, err := json.Marshal(object{
		"attributes": record.TransactionalFlag | record.ControlFlag, "baseTimestamp": now, "maxTimestamp": now,
		"producerId": x.producer, "producerEpoch": x.epoch, "baseSequence": -1,
		"records": []object{{"key": []byte{0, 0, 0, byte(kind)}, "value": []byte{0, 0, 0, 0, 0, 0}}},
	})
	w := layout.Writer{}
	if err == nil {
		err = b.records.AppendBatch(&w, jsonform.NewSource(text))
	}
	h, ok := record.ReadHeader(w.Buf)
	if err != nil || !ok {
		return // cannot happen: the batch is always the same
	}
	if first, ok := p.open[x.producer]; ok && result == aborted {
		p.aborted = append(p.aborted, abort{x.producer, first, p.next})
	}
	delete(p.open, x.producer)
	p.add(&h, w.Buf)
}

package broker

import (
	"math"
	"time"

	"github.com/kscope/kscope/tape"
)

// identity is a producer id with an epoch.
type identity struct {
	producer int64
	epoch    int16
}

func identityOf(v tape.Value) identity {
	if !v.Get("producerId").Exists() {
		return identity{-1, -1}
	}
	return identity{v.Get("producerId").Int(), int16(v.Get("producerEpoch").Int())}
}

// follows reports whether a producer has only missed the last increase of its epoch, and was not replaced.
func (x *transaction) follows(who identity) bool { return x.previous != nil && *x.previous == who }

// bump increases the epoch. After the last epoch, the producer gets a new id.
func (b *Broker) bump(x *transaction) {
	x.previous = new(x.identity)
	x.epoch++
	if x.epoch == math.MaxInt16 {
		b.producers++
		x.identity = identity{b.producers, 0}
	}
}

// fence ends the running transaction with markers of the next epoch, and increases the epoch.
func (b *Broker) fence(x *transaction, result string) {
	x.epoch++ // the last epoch is reserved for this
	b.end(x, result)
	x.epoch--
	b.bump(x)
}

// fencedSince has the first version of each API that returns PRODUCER_FENCED (KIP-588).
var fencedSince = map[string]int16{"InitProducerId": 4, "AddPartitionsToTxn": 2, "AddOffsetsToTxn": 2, "EndTxn": 2}

// fenced returns the name of the error code for a request with an old epoch.
func fenced(r *request) string {
	if first, ok := fencedSince[r.API]; ok && r.Version >= first {
		return "PRODUCER_FENCED"
	}
	return "INVALID_PRODUCER_EPOCH"
}

// abortLater aborts the transaction that has just begun after its timeout, and fences its producer.
func (b *Broker) abortLater(x *transaction) {
	var timer *time.Timer
	timer = time.AfterFunc(x.timeout, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		if x.ongoing && x.timer == timer { // it can have ended during the wait for the lock
			b.fence(x, aborted)
		}
	})
	x.timer = timer
}

package coordinatorlog

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// The states of a transactional id. Source: org.apache.kafka.coordinator.transaction.TransactionState.
const (
	empty         = 0
	ongoing       = 1
	prepareCommit = 2
	prepareAbort  = 3
	completeAbort = 5
)

// risingEpochs is the version of transactions since which each commit and abort raises the epoch (KIP-890).
const risingEpochs = 2

// initRetry is the time in which a new producer asks again for its epoch, after the abort that it has caused.
const initRetry = 2 * time.Second

func (r *Reader) transactionHandler(id string) handler {
	var last *traffic.Abort // with a new epoch, if nothing else has followed it
	var epoch int64
	longest := -1       // the index of its hold
	var keepsEpoch bool // the producer of the last transaction
	return func(v tape.Value) {
		if !v.Exists() {
			return
		}
		before, aborted := epoch, last
		epoch, last = v.Get("ProducerEpoch").Int(), nil
		switch v.Get("TransactionStatus").Int() {
		case ongoing:
			keepsEpoch = v.Get("ClientTransactionVersion").Int() < risingEpochs
		case prepareCommit:
			longest = r.noteHold(longest, id, v)
		case prepareAbort:
			switch a := r.abortIn(id, v); {
			case a.Began <= 0, !slices.ContainsFunc(a.Topics, r.options.WantsTopic):
			case a.At-a.Began > a.Timeout.Milliseconds():
				r.Aborts = append(r.Aborts, *a)
			case epoch != before:
				last, a.Forced = a, keepsEpoch
			}
		case completeAbort:
			last = aborted
		case empty:
			if aborted != nil && r.now-aborted.At <= initRetry.Milliseconds() {
				aborted.Fenced = true
				r.Aborts = append(r.Aborts, *aborted)
			}
		}
	}
}

// noteHold keeps a transaction that ends now, if it is long enough to stop a consumer, and longer than the one of its id
// with an index. It returns the index of the longest one, or -1.
func (r *Reader) noteHold(longest int, id string, v tape.Value) int {
	began, least := v.Get("TransactionStartTimestampMs").Int(), r.options.LeastHold.Milliseconds()
	if longest >= 0 {
		least = r.Holds[longest].At - r.Holds[longest].Began
	}
	if began <= 0 || r.now-began < least {
		return longest
	}
	switch a := r.abortIn(id, v); {
	case !slices.ContainsFunc(a.Topics, r.options.WantsTopic):
	case longest >= 0:
		r.Holds[longest] = *a
	default:
		longest, r.Holds = len(r.Holds), append(r.Holds, *a)
	}
	return longest
}

func (r *Reader) abortIn(id string, v tape.Value) *traffic.Abort {
	a := &traffic.Abort{
		ID: id, Began: v.Get("TransactionStartTimestampMs").Int(), At: r.now, Timeout: milliseconds(v.Get("TransactionTimeoutMs")),
	}
	for t := range v.Get("TransactionPartitions").Elements() {
		a.Topics = append(a.Topics, text(t.Get("Topic")))
	}
	return a
}

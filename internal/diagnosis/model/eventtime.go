package model

import "github.com/kscope/kscope/record"

// stamps follows the timestamps of the batches that one producer writes to a partition. Its queue keeps their order
// however long it is, so timestamps that keep going back are set by the application.
type stamps struct {
	last   int64 // in milliseconds
	source int32 // the connection or the producer id of that batch
	score  int32
}

// Three reversals within reversalScore batches exceed mostScore. Fewer can be steps of a clock, or pauses of a thread.
const (
	leastReversal = 1000 // milliseconds
	reversalScore = 100
	mostScore     = 2 * reversalScore
)

// add adds a batch, and reports whether the timestamps are event times.
func (s *stamps) add(b *record.Batch, source int32) bool {
	if b.BaseTimestamp <= 0 || b.Control {
		return false
	}
	if source == s.source && s.last-b.BaseTimestamp >= leastReversal {
		s.score = min(s.score, mostScore) + reversalScore
	} else if s.score > 0 {
		s.score--
	}
	s.last, s.source = b.BaseTimestamp, source
	return s.score > mostScore
}

// date adds the timestamp of a batch that has got an error code.
func (w *Writer) date(x *exchange, b *record.Batch, code int16) {
	switch {
	case code != noError:
		w.failed = x.Seen.At.UnixMilli()
	case b.BaseTimestamp <= w.failed: // it can be a retry, which later batches have overtaken
	case w.stamps.add(b, int32(x.Conn)):
		w.Client.SetsEventTimes, w.Partition.topic.hasEventTimes = true, true
	}
}

// date adds the timestamp of a fetched batch, if the traffic lacks the producers of the partition.
func (p *Partition) date(b *record.Batch) {
	if p.Written == 0 && p.stamps.add(b, int32(b.ProducerID)) {
		p.topic.hasEventTimes = true
	}
}

// HasEventTimes reports whether the traffic shows that timestamps in the topic are not the times at which the records were sent.
func (p *Partition) HasEventTimes() bool { return p.topic.hasEventTimes }

package journal

import "github.com/kscope/kscope/internal/traffic"

// Events returns what has happened to the records of a queue, if the options have KeepsEvents. They are complete from a time
// on, which is 0 if they begin with the queue.
func (r *Reader) Events(key QueueKey) (all []traffic.QueueEvent, complete int64) {
	q := r.queues[key]
	if q == nil {
		return nil, r.Complete
	}
	if len(q.events) > 0 && q.events[0].Kind == traffic.QueueBegan && q.events[0].At >= r.Complete {
		return q.events, 0
	}
	return q.events, r.Complete
}

func (q *queue) note(e traffic.QueueEvent) {
	if q.keepsEvents {
		q.events = append(q.events, e)
	}
}

// noteStart notes the first start offset in the records, if they have begun with the queue.
func (q *queue) noteStart(start, now int64) {
	if q.isNew && q.past == nil {
		q.note(traffic.QueueEvent{Kind: traffic.QueueBegan, At: now, From: traffic.NoOffset, To: start})
	}
}

// noteRun notes that some records have got the state of a run.
func (q *queue) noteRun(part run, now int64, isEarlier bool) {
	e := traffic.QueueEvent{At: now, IsEarlier: isEarlier, From: part.first, To: part.last + 1, Deliveries: part.deliveries}
	switch {
	case part.state == acknowledged:
		e.Kind = traffic.QueueAccepted
	case part.isFinished():
		e.Kind = traffic.QueueDropped
	case part.deliveries > 0:
		e.Kind = traffic.QueueReleased
	default:
		return
	}
	q.note(e)
}

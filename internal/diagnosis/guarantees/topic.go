package guarantees

import (
	"cmp"
	"encoding/binary"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/record"
)

// Topic is what the logs of a topic have in common.
type Topic struct {
	entry
	Name string
	// Replaced is the last exchange that showed that the topic was deleted or has another id.
	Replaced model.Seen
	// Advanced is when the last write with a new record was sent that was acknowledged, or needed no acknowledgement.
	Advanced time.Time
	Loop     *Loop // nil before a content comes again
	// DeletedAgain is the number of tombstones for a key that has had one.
	DeletedAgain int64
	Variety      Variety
	Keying       Keying

	ids          ids
	generation   int
	id, formerID [16]byte
	hasRestarted bool      // only its logs have shown the last generation
	identified   time.Time // when it first had an id
	missed       time.Time // when Metadata last reported that it does not exist
	confirmed    time.Time // when id was last seen
	sameUntil    time.Time // when the topic of the last generation was last seen
	calm         time.Time // troubleLasts after the last write that failed
	restarted    *Log      // the last one that has begun at offset 0 again with the same leader
	discarded    int64     // see Reading.Discarded
}

func (b *Book) topic(name string) *Topic {
	t, added := b.topics.At(name, len(name))
	if added {
		t.Name, t.Keying.Foreign = name, &b.noDamage
	}
	return t
}

// unknownTopic is the error code for a topic that does not exist.
const unknownTopic = 3

// identifyTopics reads the ids of topics in a response. It begins a generation for those that are new or deleted.
func (b *Book) identifyTopics(x *exchange) {
	response := x.Message(true)
	for i := range response.Topics {
		named := &response.Topics[i]
		if t := b.topics.Peek(x.TopicName(named)); t != nil && named.Error == unknownTopic {
			t.missed = x.end.At
		}
		if named.Error != 0 || len(named.Name) == 0 {
			continue
		}
		t := b.topic(x.TopicName(named))
		if x.API == "DeleteTopics" {
			t.replace([16]byte{}, x.end)
			t.sameUntil = x.end.At
		} else {
			t.identify(named.ID, x.end)
		}
	}
}

func (t *Topic) identify(id [16]byte, s model.Seen) {
	switch {
	case id == [16]byte{}, id == t.formerID: // another broker can still have the old one
		return
	case t.id != [16]byte{} && id != t.id:
		t.replace(id, s)
	}
	t.id, t.identified, t.confirmed = id, cmp.Or(t.identified, s.At), s.At
}

// IsBack reports whether the topic has a known id or a new log, after it was replaced.
func (t *Topic) IsBack() bool { return t.id != [16]byte{} || t.hasRestarted }

// Replacement returns the time in which the topic was last replaced. It has no length if the traffic has the DeleteTopics.
func (t *Topic) Replacement() model.Period { return model.Period{From: t.sameUntil, To: t.Replaced.At} }

func (t *Topic) replace(id [16]byte, s model.Seen) {
	t.generation++
	t.formerID, t.id, t.Replaced, t.sameUntil = t.id, id, s, t.confirmed
	t.hasRestarted = false
}

// renew begins the log of a topic with the same name.
func (l *Log) renew() {
	l.generation = l.Topic.generation
	if l.restart.at.After(l.Topic.sameUntil) {
		// Producers name topics, and so wrote to the new one before Metadata showed its id. Nothing was truncated.
		own := l.own()
		own.Lost, own.Unread = own.restart.lost, own.restart.unread
		return
	}
	l.own().Unread = l.unread(l.Topic.Replaced)
	l.cut(0, l.Topic.Replaced, Replaced)
}

// beginTopic begins the generation of a topic that only its logs show.
func (l *Log) beginTopic(s model.Seen, sameUntil time.Time) {
	t := l.Topic
	t.generation++
	t.Replaced, t.sameUntil, t.hasRestarted = s, sameUntil, true
	l.renew()
}

// checkEpoch reads the leader epoch of the batch that some delivered bytes begin with. If its log has begun again at the
// same broker, the first epoch shows a new topic, as in isOfNewTopic.
func (l *Log) checkEpoch(data []byte, x *exchange) {
	if !l.HasRestarted() || l.sites != nil || x.end.At.Before(l.restart.at) {
		return
	}
	// A truncated capture can end inside of the header.
	const current = 2
	if len(data) > record.MagicAt && data[record.MagicAt] == current && binary.BigEndian.Uint32(data[record.EpochAt:]) == 0 {
		l.beginTopic(model.Seen{At: l.restart.at, Exchange: x.Number}, l.restart.sameUntil)
	}
}

// isOfNewTopic reports whether a log that begins at offset 0 again belongs to a topic whose former id the traffic lacks.
// A leader that has lost its records would have a later epoch than the first one.
func (l *Log) isOfNewTopic() bool {
	p, t, last := l.Partition, l.Topic, l.lastKnown()
	isFirstEpoch := p.Epoch == 0 && !p.EpochSince.IsZero() && t.identified.After(last)
	return !last.IsZero() && (isFirstEpoch || t.missed.After(last))
}

// restartsWithin is the time in which the logs of a new topic get their first records.
const restartsWithin = time.Minute

// restartsAtTwoBrokers adds a log that begins at offset 0 again, and reports whether another one has just done so. If both have kept
// their leaders, and these are different, neither an election nor a lost disk explains that.
func (l *Log) restartsAtTwoBrokers(now time.Time) bool {
	if l.sites != nil || l.server == nil {
		return false
	}
	other := l.Topic.restarted
	l.Topic.restarted = l
	if other == nil || other.generation != l.generation || !other.restart.at.After(l.lastKnown()) {
		return false
	}
	return other.server.broker != l.server.broker && now.Sub(other.restart.at) < restartsWithin
}

// isFormer reports whether an exchange belongs to the former log, because it has waited behind a hole in the capture.
func (l *Log) isFormer(x *exchange) bool { return x.end.At.Before(l.Topic.Replaced.At) }

// lastKnown returns when a response first showed the last batch, or zero if there is none.
func (l *Log) lastKnown() time.Time {
	if len(l.batches) == 0 {
		return time.Time{}
	}
	return time.Unix(0, l.batches[len(l.batches)-1].known)
}

// restart is the state of a log before its offsets began at 0 again.
type restart struct {
	at, sameUntil time.Time // see Topic
	lost          Loss
	unread        Damage
}

// unread returns the records that a group has not received, although it reads the log.
func (l *Log) unread(s model.Seen) Damage {
	d, all := l.Unread.clone(), Ranges{}
	for _, r := range l.readings {
		mayHaveRead := r.IsAttached() && (l.book.WasLossy(s.At) || l.book.HasHoles(r.Client, model.Period{From: r.Position.At, To: s.At}))
		if r.Group != nil && r.Position.Known() && !mayHaveRead {
			all.add(Range{r.frontier, l.end()})
		}
	}
	d.add(all, nil, s)
	return d
}

// UnreadAtDeletion returns the records that a group had not received when the topic was deleted.
func (l *Log) UnreadAtDeletion() Damage {
	switch {
	case l.generation == l.Topic.generation:
		return l.Unread
	case l.restart.at.After(l.Topic.sameUntil):
		return l.restart.unread // see renew
	}
	return l.unread(l.Topic.Replaced) // it was not used since
}

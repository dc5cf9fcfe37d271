package audit

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Topic is what the logs of a topic have in common.
type Topic struct {
	entry
	Name string
	// Replaced is the last exchange that showed that the topic was deleted or has another id.
	Replaced model.Seen
	Loop     *Loop // nil before a content comes again

	generation   int
	id, formerID [16]byte
	identified   time.Time // when it first had an id
	confirmed    time.Time // when id was last seen
	sameUntil    time.Time // when the topic of the last generation was last seen
	calm         time.Time // troubleLasts after the last write that failed
	discarded    int64     // see Reading.Discarded
}

func (b *Book) topic(name string) *Topic {
	t, _ := b.topics.At(name, len(name))
	t.Name = name
	return t
}

// identifyTopics reads the ids of topics in a response. It begins a generation for those that are new or deleted.
func (b *Book) identifyTopics(x *exchange) {
	response := x.Message(true)
	for i := range response.Topics {
		named := &response.Topics[i]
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

// IsBack reports whether the topic has a known id, after it was replaced.
func (t *Topic) IsBack() bool { return t.id != [16]byte{} }

// Replacement returns the time in which the topic was last replaced. It has no length if the traffic has the DeleteTopics.
func (t *Topic) Replacement() model.Period { return model.Period{From: t.sameUntil, To: t.Replaced.At} }

func (t *Topic) replace(id [16]byte, s model.Seen) {
	t.generation++
	t.formerID, t.id, t.Replaced, t.sameUntil = t.id, id, s, t.confirmed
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

// isOfNewTopic reports whether a log that begins at offset 0 again belongs to a topic whose former id the traffic lacks.
// A leader that has lost its records would have a later epoch than the first one.
func (l *Log) isOfNewTopic() bool {
	p, n := l.Partition, len(l.batches)
	if p.Epoch > 0 || p.EpochSince.IsZero() {
		return false
	}
	return n > 0 && l.Topic.identified.After(time.Unix(0, l.batches[n-1].known))
}

// restart is the state of a log before its offsets began at 0 again.
type restart struct {
	at     time.Time
	lost   Loss
	unread Damage
}

// unread returns the records that a group has not received, although it reads the log.
func (l *Log) unread(s model.Seen) Damage {
	d, all := l.Unread.clone(), Ranges{}
	for _, r := range l.readings {
		if r.Group != nil && r.Position.Known() {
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

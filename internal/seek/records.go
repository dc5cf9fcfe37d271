package seek

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/source/topic"
	"github.com/kscope/kscope/internal/traffic/batch"
	"github.com/kscope/kscope/record"
)

// Limits on the reading that an exact number of records is worth.
const (
	mostCounted = 100_000 // offsets
	countBytes  = 32 << 20
)

// Passing returns the moves that skip records, or those that repeat some.
func (p *Plan) Passing(d Direction) []*Move {
	return lists.Where(p.Moves, func(m *Move) bool { return m.Direction() == d && m.Records > 0 })
}

// Query returns the query for the records of some moves in one topic, the oldest first.
func Query(moves []*Move, count int) topic.Query {
	q := topic.Query{Topic: moves[0].Topic, Partition: topic.All, Window: batch.Everything(), Ranges: map[int32]batch.Range{}, Count: count, Oldest: true}
	for _, m := range moves {
		q.Ranges[m.Partition] = m.between()
	}
	if len(moves) == 1 { // other partitions can be offline
		q.Partition = moves[0].Partition
	}
	return q
}

// Count reads the records that are skipped or repeated, because markers and compaction take offsets too. The numbers
// stay inexact if there are too many records, or if they cannot be read.
func (p *Plan) Count(ctx context.Context) {
	moves := lists.Where(p.Moves, func(m *Move) bool { return !m.IsExact })
	if total := lists.Total(moves, func(m *Move) int64 { return m.Records }); total == 0 || total > mostCounted {
		return
	}
	for _, same := range ByTopic(moves) {
		q := Query(same, topic.All)
		q.MaxBytes = countBytes
		found, err := p.read(ctx, q)
		if err != nil {
			continue
		}
		for _, m := range same {
			m.Records, m.IsExact = found[m.Partition].records, true
		}
	}
}

// shift sets the new offsets of some moves in a topic by the same number of records, or by as many as their logs have. It
// reads them, because a difference of offsets would include markers and compacted records.
func (p *Plan) shift(ctx context.Context, moves []*Move) error {
	by := moves[0].target.Shift
	q := Query(moves, max(by, -by))
	q.Oldest, q.CountsEach = by > 0, true
	for _, m := range moves {
		if !m.allows(m.Old) {
			return fmt.Errorf("cannot count records from the offset of the group: %w", m.outside(m.Old))
		}
		if q.Ranges[m.Partition] = (batch.Range{From: m.Old, To: m.Log.To}); by < 0 {
			q.Ranges[m.Partition] = batch.Range{From: m.Log.From, To: m.Old}
		}
	}
	found, err := p.read(ctx, q)
	if m := moves[0]; err != nil {
		return fmt.Errorf("the records of %s cannot be counted; name an offset instead, as in %s@%d: %w", names(moves), m.Name(), max(m.Old+int64(by), 0), err)
	}
	for _, m := range moves {
		passed := found[m.Partition]
		switch m.Records = passed.records; {
		case passed.records == 0:
		case by > 0:
			m.New = passed.offsets.To
		default:
			m.New = passed.offsets.From
		}
		m.planned = m.New
	}
	return nil
}

// read returns what each partition has of a query, or an error unless all of it was read.
func (p *Plan) read(ctx context.Context, q topic.Query) (map[int32]span, error) {
	c := &counter{record.NewWalker(&p.cluster.Codec.Records.Codecs), map[int32]span{}}
	switch r, err := p.cluster.Read(ctx, q, c); {
	case err != nil:
		return nil, err
	case r.Unread != nil:
		return nil, cmp.Or(r.Unread[0].Err, errors.New("the reading has not ended"))
	case r.Removed != nil:
		return nil, errors.New("some have just been removed")
	}
	return c.spans, nil
}

// span is some records of a partition.
type span struct {
	records int64
	offsets batch.Range
}

// counter is a batch.Sink that counts the records of each partition.
type counter struct {
	walker *record.Walker
	spans  map[int32]span
}

func (c *counter) Add(all []batch.Batch) error {
	return c.Find(all, func(p batch.Place) {
		s := c.spans[p.Partition]
		if s.records++; s.records == 1 {
			s.offsets.From = p.Offset
		}
		s.offsets.To = p.Offset + 1
		c.spans[p.Partition] = s
	})
}

func (c *counter) Find(all []batch.Batch, found func(batch.Place)) (err error) {
	for i := range all {
		b := &all[i]
		for c.walker.Start(&b.Batch); c.walker.Next(); {
			if r := &c.walker.Record; b.Window.Has(r) {
				found(batch.Place{Topic: b.Topic, Partition: b.Partition, Offset: r.Offset, Timestamp: r.Timestamp})
			}
		}
		err = errors.Join(err, c.walker.Err())
	}
	return err
}

func (c *counter) Flush() error { return nil }

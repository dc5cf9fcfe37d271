package guarantees

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Copy is a record that a log has twice.
type Copy struct{ Offset, Original int64 }

// duplicate adds the second copy of a content.
func (l *Log) duplicate(known *content, here Ranges, b *Batch, x *exchange) {
	o, c, writer := l.own(), Copy{here[0].From, known.offset}, b.Writer
	if known.log == l && known.copies == 0 && c.Offset < c.Original { // a consumer shows the original after the retry
		c, writer = Copy{c.Original, c.Offset}, cmp.Or(writer, known.author)
	}
	o.Duplicated.addSince(cmp.Or(known.began(), x.At.UnixNano()), Ranges{{c.Offset, c.Offset + 1}}, writer, x.end)
	if known.log != l {
		return
	}
	known.copies++
	if len(o.Copies) < maxExamples {
		o.Copies = append(o.Copies, c)
	}
}

// DuplicatedOutside returns Duplicated without the records that a relay has repeated. Two programs can write the same
// result in the same millisecond.
func (l *Log) DuplicatedOutside(relays []*Relay) Damage {
	d := l.Duplicated.clone()
	for _, r := range relays {
		repeated := r.Repeated[l]
		if repeated == nil {
			continue
		}
		var both Ranges
		for _, c := range l.Copies {
			if repeated.Offsets.Has(c.Offset) || repeated.Offsets.Has(c.Original) {
				both.add(Range{c.Offset, c.Offset + 1})
			}
		}
		d.remove(both)
	}
	return d
}

// retract removes the copies of a content from the duplicates.
func (c *content) retract() {
	if c.copies == 0 {
		return
	}
	o, offset := c.log.own(), c.offset
	o.Duplicated.Records -= int64(c.copies)
	o.Duplicated.spells.add(c.began(), -int64(c.copies))
	c.copies = 0
	for i, copied := range slices.Backward(o.Copies) {
		if copied.Offset == offset || copied.Original == offset {
			o.Duplicated.Offsets = o.Duplicated.Offsets.without(Ranges{{copied.Offset, copied.Offset + 1}})
			o.Copies, offset = slices.Delete(o.Copies, i, i+1), copied.Original
		}
	}
}

// HasSeen reports whether the traffic has had a record that the log has in a range.
func (l *Log) HasSeen(r Range) bool { return len(l.stored.Within(r)) > 0 }

// WasAcknowledged reports whether the traffic has the response with which a producer got an offset.
func (l *Log) WasAcknowledged(offset int64) bool { return l.acked.Has(offset) }

// removal is a range of offsets whose records have left a log, so that others can get these offsets.
type removal struct {
	Range
	at time.Time
}

// Tenure returns the period in which an offset belongs to the record that had it at some time. From is zero if no
// record had it before, and To if the log still has that one.
func (l *Log) Tenure(offset int64, at time.Time) (p model.Period) {
	for _, r := range l.removals {
		switch {
		case offset < r.From || offset >= r.To:
		case r.at.After(at):
			return model.Period{From: p.From, To: r.at}
		default:
			p.From = r.at
		}
	}
	return p
}

// isReused reports whether another record has had an offset before, so that an old commit can be about that one.
func (l *Log) isReused(offset int64, x *exchange) bool {
	return !l.Tenure(offset, x.end.At).From.IsZero()
}
